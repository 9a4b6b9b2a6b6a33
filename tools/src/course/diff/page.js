// Expands folded lines. page.ts supplies tryStorage.

// On the site, follow its theme switch.
if (document.querySelector('nav.site')) {
  const theme = tryStorage('localStorage')?.getItem('vitepress-theme-appearance')
  if (theme === 'light' || theme === 'dark')
    document.documentElement.style.colorScheme = theme
}

function setExpanded(fold, isExpanded) {
  fold.hidden = isExpanded
  fold.nextElementSibling.hidden = !isExpanded
}

addEventListener('click', ({ target }) => {
  if (target.matches('.fold button')) setExpanded(target.closest('.fold'), true)
})

document.querySelector('#all-lines').addEventListener('change', ({ target }) => {
  for (const fold of document.querySelectorAll('.fold'))
    setExpanded(fold, target.checked)
})
