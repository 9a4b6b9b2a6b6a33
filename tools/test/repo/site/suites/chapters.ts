/** Browser tests for the chapters' code blocks and links. */

import { expect } from 'vitest'
import { pageTest } from '../../../support/page-test.ts'
import { siteAddress } from '../built-site.ts'
import {
  DESKTOP,
  navigate,
  newPage,
  onEachScreen,
  openHome,
  PHONE,
  STEP_TIMEOUT_MS,
} from '../pages.ts'

/** Opens a chapter, follows one of its links, and collects errors along the way. */
async function followLink(chapter: string, name: string) {
  const { page, errors } = await newPage()
  page.on('response', (response) => {
    if (response.status() >= 400) errors.push(response.url())
  })
  await page.goto(`${siteAddress()}/${chapter}.html`)
  // Once the app is mounted, its router sees the click.
  await page.waitForFunction('document.querySelector("#app").__vue_app__')
  await page.getByRole('link', { name }).first().click()
  return { page, errors }
}

pageTest.each([
  ['pass', 'part1', 'Open the timeline of this run'],
  ['fail', 'part3', 'Open the timeline of this failing run'],
])('an example opens its timeline with status %s', async (status, chapter, link) => {
  const { page, errors } = await followLink(chapter, link)
  await page.locator(`body[data-status="${status}"] #app header`).first().waitFor()
  const back = page.locator('a', { hasText: 'Read the chapter' })
  expect(await back.getAttribute('href')).toBe(`../../${chapter}.html`)
  expect(await page.locator('script[src]').count()).toBe(1)
  expect(errors).toEqual([])
})

pageTest.each([
  ['a heading', 'problems', '.vp-doc h2 .header-anchor'],
  ['a chapter', 'problems', 'details[open] a[href*="part"]'],
  ['a timeline', 'part1', '.vp-doc li .timeline-link a'],
])('Back and Forward keep the place after a link to %s', async (_, name, selector) => {
  const { page } = await newPage()
  await page.goto(`${siteAddress()}/${name}.html`)
  await page.waitForFunction('history.state?.entry')
  for (const i of [0, 1]) await page.locator('.vp-doc summary').nth(i).click()
  // scrollY can differ between loads, because the page's height above the window can.
  const place = () =>
    page
      .evaluate(`{
        const block = [...document.querySelectorAll('.vp-doc > div > *')].find(
          (each) => each.getBoundingClientRect().bottom > 0,
        )
        const top = Math.round(block?.getBoundingClientRect().top ?? scrollY)
        ;[block?.textContent, top, document.querySelectorAll('details[open]').length]
      }`)
      .catch(() => 'loading')
  const link = page.locator(selector).last()
  await link.hover()
  const before = await place()
  expect(before).toEqual([expect.any(String), expect.any(Number), 2])
  const from = page.url()
  await link.click()
  await page.waitForURL(({ href }) => href !== from)
  const hasArrived = () =>
    page.evaluate('history.state?.entry || document.body.dataset.ready')
  await expect.poll(hasArrived, { timeout: STEP_TIMEOUT_MS }).toBeTruthy()
  await page.evaluate('new Promise(requestAnimationFrame).then(() => scrollBy(0, -200))')
  const after = await place()
  await page.goBack()
  await expect.poll(place, { timeout: STEP_TIMEOUT_MS }).toEqual(before)
  await page.goForward()
  await expect.poll(place, { timeout: STEP_TIMEOUT_MS }).toEqual(after)
})

pageTest('Back and Forward skip the search box, however it was closed', async () => {
  const page = await openHome()
  const box = page.locator('.VPLocalSearchBox')
  const result = box.locator('.result[href*="part0.html"]').first()
  const searchAnd = async (close: () => Promise<unknown>) => {
    await page.locator('#local-search button').click()
    await box.locator('input').fill('majority')
    await result.waitFor()
    await close()
    await box.waitFor({ state: 'detached' })
  }
  const shows = (name: string) => page.locator(`.vp-doc[class*="_${name}"]`).waitFor()
  await navigate(page, 'part1')
  const entries = await page.evaluate('history.length')
  await searchAnd(() => page.keyboard.press('Escape'))
  expect(await page.evaluate('history.length')).toBe(entries)
  await searchAnd(() => result.click())
  await shows('part0')
  await searchAnd(() => page.goBack())
  await shows('part1')
  await page.goForward()
  await shows('part0')
})

pageTest('Enter on a search result in the same page leaves answers open', async () => {
  const { page } = await newPage()
  await page.goto(`${siteAddress()}/part1.html`)
  await page.waitForFunction('history.state?.entry')
  await page.locator('.vp-doc summary').first().click()
  await page.locator('#local-search button').click()
  await page.locator('#localsearch-input').fill('roles and terms')
  await page.locator('.result[href$="part1.html#roles-and-terms"]').hover()
  await page.locator('.result.selected[href$="#roles-and-terms"]').waitFor()
  await page.keyboard.press('Enter')
  await page.waitForFunction('location.hash && history.state?.entry')
  expect(await page.locator('details[open]').count()).toBe(1)
})

pageTest('on a phone, Back only closes the search box', async () => {
  const page = await openHome(PHONE)
  const box = page.locator('.VPLocalSearchBox')
  const result = box.locator('.result[href*="part0.html"]').first()
  const searchAnd = async (close: () => Promise<unknown>) => {
    await page.locator('#local-search button').click()
    await box.locator('input').fill('majority')
    await result.waitFor()
    await close()
    await box.waitFor({ state: 'detached' })
    await page.waitForFunction('!history.state.isSearch')
  }
  const shows = (name: string) => page.locator(`.vp-doc[class*="_${name}"]`).waitFor()
  await navigate(page, 'part1')
  await searchAnd(() => page.goBack())
  expect(page.url()).toMatch(/part1\.html$/)
  await searchAnd(() => box.locator('.back-button').click())
  await searchAnd(() => result.click())
  await shows('part0')
  await page.goBack()
  await shows('part1')
  await page.goBack()
  await page.locator('.election .node').first().waitFor()
})

pageTest('Copy takes a block’s commands, or an experiment’s new code', async () => {
  const permissions = ['clipboard-read', 'clipboard-write']
  const page = await openHome({ ...DESKTOP, permissions })
  const copy = async (language: string, hasText: string) => {
    const block = page.locator(`.language-${language}`, { hasText }).first()
    await block.locator('button.copy').click()
    await block.locator('button.copied').waitFor()
    return page.evaluate('navigator.clipboard.readText()')
  }
  await navigate(page, 'part1')
  expect(await copy('console', 'comes back')).toBe("./dotest.sh part1 'comes back'")
  expect(await copy('diff', 'timeoutMs = max')).toBe('    const timeoutMs = max')
  expect(await copy('diff', 'isStill')).toMatch(/^ {4}this\.observeTerm.*\n {4}if .*$/)
  await navigate(page, 'production')
  expect(await copy('console', 'start()')).toMatch(
    /^start\(\) \{\n.*\n {2}\}\nctl\(\).* hello\nctl .* table$/s,
  )
})

onEachScreen('output wraps, and options stay whole', async (options) => {
  const page = await openHome(options)
  await navigate(page, 'part2')
  const measure = (selector: string, expression: string) =>
    page.evaluate<number[]>(
      `[...document.querySelectorAll('${selector}')].map((element) => {
        const range = new Range()
        range.selectNodeContents(element)
        return ${expression}
      })`,
    )
  const overhangs = await measure(
    '.command, .output:not(.row, .event), .output.event > span',
    "range.getBoundingClientRect().right - element.closest('pre').getBoundingClientRect().right",
  )
  expect(overhangs.length).toBeGreaterThan(50)
  expect(Math.max(...overhangs)).toBeLessThan(0)
  const rowCounts = await measure('code .option', 'range.getClientRects().length')
  expect(new Set(rowCounts)).toEqual(new Set([1]))
})

pageTest('an experiment links to its bug’s run in the playground', async () => {
  const { page, errors } = await followLink('part3', 'watch this bug lose a command')
  await page.getByRole('button', { name: 'Run until it breaks' }).click()
  await page.locator('.alarm', { hasText: 'Leader Completeness' }).waitFor()
  expect(errors).toEqual([])
})

pageTest('a chapter opens its diff, which links back to the chapter', async () => {
  const { page, errors } = await followLink('part2', 'See the code changes')
  await page.getByRole('heading', { name: 'From part1 to part2' }).waitFor()
  await page.getByRole('link', { name: 'Next diff' }).first().click()
  await page.getByRole('heading', { name: 'From part2 to part3' }).waitFor()
  await page.locator('a[href="../../part3.html"]').first().waitFor()
  await page.getByRole('link', { name: 'Previous diff' }).first().click()
  await page.locator('a[href^="../../part2.html#"]:visible').first().click()
  await page.locator('.diff-link').waitFor()
  expect(errors).toEqual([])
})

pageTest('an excerpt in a chapter links to its source line', async () => {
  const { page } = await newPage()
  await page.goto(`${siteAddress()}/part1.html`)
  const link = page.locator('p > sub a').first()
  const code = page.locator('div:has(+ p > sub) .line').first()
  const firstLine = (await code.textContent())?.trim()
  await link.click()
  await page.locator('.linked-line').waitFor()
  expect((await page.locator('.linked-line').textContent())?.trim()).toBe(firstLine)
  expect(page.url()).toMatch(/source\/part1-src-[\w-]+\.html#L\d+$/)
})
