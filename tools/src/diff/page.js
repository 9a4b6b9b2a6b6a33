// Navigates between changes, and expands folded lines.
const all = [...document.querySelectorAll('.change')]
const steps = document.querySelector('.steps')
const count = steps.querySelector('output')
let current = null

// On the site, follow its theme switch.
if (document.querySelector('nav.site')) {
  const theme = localStorage.getItem('vitepress-theme-appearance')
  if (theme === 'light' || theme === 'dark')
    document.documentElement.style.colorScheme = theme
}

/** A file's changes count only while it is expanded. */
function visibleChanges() {
  return all.filter((change) => !change.closest('details:not([open])'))
}

function updateCount() {
  const changes = visibleChanges()
  const at = changes.indexOf(current)
  count.textContent = `${at < 0 ? '' : `${at + 1} of `}${changes.length} changes`
}

function step(by) {
  const changes = visibleChanges()
  const at = changes.indexOf(current)
  const next = changes[at < 0 && by < 0 ? changes.length - 1 : at + by]
  if (!next) return
  current = next
  current.focus({ preventScroll: true })
  current.scrollIntoView({ block: 'center' })
  updateCount()
}

/** Both sides at once, so that their lines stay side by side. */
function unfold(id, isOpen) {
  for (const rows of document.querySelectorAll(`[data-folded="${id}"]`)) {
    rows.hidden = !isOpen
  }
  for (const button of document.querySelectorAll(`[data-fold="${id}"]`)) {
    button.closest('tbody').hidden = isOpen
  }
}

addEventListener('click', ({ target }) => {
  const button = target.closest('button')
  if (!button) return
  const { step: by, fold } = button.dataset
  if (by) step(Number(by))
  if (fold) unfold(fold, true)
  if ('foldAll' in button.dataset) {
    const isOpen = button.getAttribute('aria-pressed') !== 'true'
    button.setAttribute('aria-pressed', String(isOpen))
    for (const { dataset } of document.querySelectorAll('[data-fold]')) {
      unfold(dataset.fold, isOpen)
    }
  }
})

addEventListener('keydown', (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey) return
  if (event.key === 'n' || event.key === 'j') step(1)
  if (event.key === 'p' || event.key === 'k') step(-1)
})

// This event does not bubble.
addEventListener('toggle', updateCount, true)

steps.hidden = all.length === 0
updateCount()
