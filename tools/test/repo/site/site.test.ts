// @module-tag slow
// @module-tag real-time
/** Browser tests for the built site and its playground. */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, inject, onTestFinished, test, vi } from 'vitest'
import { CHAPTERS, GUIDES } from '../../../../docs/.vitepress/sidebar.ts'
import cases from '../../../../playground/src/explorer/cases.json' with { type: 'json' }
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFilesRecursively, listFolder } from '../../../src/base/parts/files.ts'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { blockStorage } from '../../support/block-storage.ts'
import { pageTest } from '../../support/page-test.ts'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { BASE, serveSite } from './site.ts'

/** Real time allowed for building the site and launching a browser. */
const BUILD_TIMEOUT_MS = 1_500_000
/** Shorter than the test timeout, so that a failure names the step. */
const STEP_TIMEOUT_MS = 90_000

const siteDir = mkdtempSync(join(tmpdir(), 'raft-site-'))
let browser: Browser
let server: Awaited<ReturnType<typeof serveSite>>

beforeAll(async () => {
  server = await serveSite(siteDir)
  if (inject('hasBrowser')) browser = await launchBrowser()
}, BUILD_TIMEOUT_MS)

afterAll(async () => {
  await browser?.close()
  await server?.close()
  rmSync(siteDir, { recursive: true })
})

const PHONE = { viewport: { width: 380, height: 760 }, hasTouch: true }
const DESKTOP = { viewport: { width: 1280, height: 900 } }

/** The phone is the hardest to fit, so CI runs the other screens only with --full. */
function onEachScreen(
  name: string,
  run: (options: BrowserContextOptions) => Promise<void>,
) {
  for (const [screen, options] of [
    ['a desktop', DESKTOP],
    ['a phone', PHONE],
    ['a desktop in dark mode', { ...DESKTOP, colorScheme: 'dark' }],
  ] as const)
    pageTest(`${name} on ${screen}`, exhaustiveUnless(options === PHONE), () =>
      run(options),
    )
}

/** Elements that appear once a page's script has run. */
const READY_SELECTORS: Readonly<Record<string, string>> = {
  index: '.election .node',
  playground: '.playground .node',
  puzzles: '.listing .line',
}

/** Opens a blank page that lasts until the test ends, and collects its errors. */
async function newPage(options: BrowserContextOptions = DESKTOP) {
  const page = await browser.newPage(options)
  onTestFinished(async () => {
    if (page !== reusablePage?.page) await page.close()
  })
  // A busy machine shouldn't fail the test.
  page.setDefaultTimeout(STEP_TIMEOUT_MS)
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(String(error)))
  return { page, errors }
}

/** Opens the playground at a link, and collects the page's errors. */
async function openPlayground(hash: string, options: BrowserContextOptions = DESKTOP) {
  const { page, errors } = await newPage(options)
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text())
  })
  await page.goto(`${server.address}/playground.html#${hash}`)
  await page.locator('.playground').waitFor()
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
  return { page, errors, press }
}

/** Opens the home page and waits for its script, without which input is ignored. */
async function openHome(options: BrowserContextOptions = DESKTOP) {
  const { page } = await newPage(options)
  await page.goto(`${server.address}/`)
  await page.locator('.election .node').first().waitFor()
  return page
}

/** Navigates by clicking a link. The site and axe stay loaded, which saves seconds. */
async function navigate(page: Page, name: string): Promise<void> {
  await page.evaluate(`{
    const link = document.createElement('a')
    link.href = '${BASE}${name}.html'
    document.body.append(link)
    link.click()
    link.remove()
  }`)
  const docSelector = `.vp-doc.${(BASE + name).replaceAll('/', '_')}`
  await page
    .locator(READY_SELECTORS[name] ?? docSelector)
    .first()
    .waitFor()
}

function clockTime(page: Page): Promise<number> {
  return page
    .locator('.clock')
    .textContent()
    .then((text) => Number.parseFloat(text ?? ''))
}

function readHtml(name: string): string {
  return readFileSync(join(siteDir, `${name}.html`), 'utf8')
}

function chapters(): string[] {
  return listFolder(join(ROOT, 'docs'))
    .filter((name) => /^part\d+\.md$/.test(name))
    .map((name) => name.replace('.md', ''))
    .sort()
}

test('Next and Previous lead through the whole sidebar', () => {
  const links = [...CHAPTERS, ...GUIDES.flatMap(({ items }) => items)]
  const names = links.flatMap(({ link }) => (link.includes('#') ? [] : link.slice(1)))
  for (const [i, name] of names.entries()) {
    const text = readHtml(name)
    const neighbors = ['prev', 'next'].map(
      (side) =>
        new RegExp(`pager-link ${side}" href="${BASE}(.*?).html"`).exec(text)?.[1],
    )
    expect(neighbors, name).toEqual([names[i - 1], names[i + 1]])
    expect(text).toContain('VPNavBarSearch')
    expect(text).toContain(`href="${BASE}playground.html"`)
  }
})

test('pages link to the repository, and show how to clone it before any command', () => {
  for (const name of ['index', 'playground', 'source/part1-src-raft-ts', ...chapters()])
    expect(readHtml(name), name).toContain('href="https://example.org/class/raft"')
  for (const name of ['index', 'part0', 'part1']) {
    const [firstBlock = ''] = /<pre.*?<\/pre>/s.exec(readHtml(name)) ?? []
    expect(firstBlock.replace(/<.*?>/g, ''), name).toBe(
      'git clone https://example.org/class/raft\ncd raft',
    )
  }
})

test('the site loads no external resources', () => {
  for (const name of ['index', 'playground', ...chapters()]) {
    expect(readHtml(name)).not.toMatch(/<(script|link|img)[^>]+(src|href)="https?:/)
  }
})

test('the home page links to the licenses of packages, workers and fonts', () => {
  expect(readHtml('index')).toContain(`href="${BASE}licenses.txt"`)
  const sections = readFileSync(join(siteDir, 'licenses.txt'), 'utf8').split('\n## ')
  // Only a worker imports sucrase.
  for (const name of ['vue', '@codemirror/view', 'sucrase', 'DejaVu', 'Inter']) {
    const section = sections.find((text) => text.startsWith(`${name} `))
    expect(section, name).toMatch(/Copyright.*Permission is hereby granted/s)
  }
})

test('every image has its size, so that loading it moves no heading', () => {
  const images = ['index', 'problems', ...chapters()].flatMap(
    (name) => readHtml(name).match(/<img (?:[^>"]|"[^"]*")*>/g) ?? [],
  )
  expect(images.join()).toMatch(/\.png.*\.svg/s)
  expect(images.filter((tag) => !/ width="\d+" height="\d+"/.test(tag))).toEqual([])
})

test('every link leads to a page, and none to raw Markdown', () => {
  const pages = listFilesRecursively(siteDir).filter((file) => file.endsWith('.html'))
  const problems = pages.flatMap((file) => {
    const html = readFileSync(join(siteDir, file), 'utf8')
    const links = [...html.matchAll(/<a [^>]*?href="(?!https:)([^"#]+)/g)]
    const broken = links.flatMap(([, href = '']) => {
      const { pathname } = new URL(href, `http://localhost${BASE}${file}`)
      return existsSync(join(siteDir, pathname.slice(BASE.length))) ? [] : href
    })
    const isRaw = html.includes('language-md line-numbers-mode')
    return [...broken, ...(isRaw ? ['raw Markdown'] : [])].map(
      (text) => `${file}: ${text}`,
    )
  })
  expect(problems).toEqual([])
  expect(readHtml('source/part1-src-raft-ts')).toContain('part1/src/raft.ts')
  expect(readHtml('source/README-md')).toMatch(/<h2 id="start-here".*part0\.html/s)
})

test('every link and resource stays under the base path', () => {
  for (const name of ['index', 'playground', 'cli', ...chapters()]) {
    const urls = [...readHtml(name).matchAll(/ (?:href|src|srcset)="(\/[^"]*)"/g)]
    const outside = urls.map(([, url]) => url).filter((url) => !url?.startsWith(BASE))
    expect(outside, name).toEqual([])
  }
})

test('the gallery lists every bug, with its invariant and its run', () => {
  const rows = readHtml('gallery').split('<details').slice(1)
  for (const { name } of readGallery().bugs) {
    const row = rows.find((row) => row.includes(`id="${name}"`))
    expect(row, name).toMatch(/<small>\w.*Seen:.*@@/s)
    expect(row?.includes(`mistake=${name}&`), name).toBe(!(name in cases))
  }
})

test('every linked timeline and diff exists', () => {
  for (const chapter of chapters().slice(1)) {
    const links = readHtml(chapter).matchAll(/href="((?:timelines|diffs)\/[^"#]+)/g)
    const paths = [...links].map(([, path = '']) => path)
    expect(paths.length, chapter).toBeGreaterThan(1)
    expect(paths.includes(`diffs/${chapter}/index.html`)).toBe(chapter !== 'part1')
    expect(paths.filter((path) => !existsSync(join(siteDir, path)))).toEqual([])
  }
})

test('the home page’s Compare card opens a diff, past the router', () => {
  const cards = readHtml('index').split('<a ')
  const card = cards.find((card) => card.includes('>Compare<'))
  expect(card).toContain(`href="${BASE}diffs/part2/index.html"`)
  expect(card).toContain('target="_self"')
})

test('a chapter’s timeline link names the moment that its text discusses', () => {
  // The first is the last event that the block quotes, and the second is chosen.
  expect(readHtml('part6')).toContain('index.html#at=598.503"')
  expect(readHtml('part3')).toContain('index.html#at=700.000"')
})

/** Opens a chapter, follows one of its links, and collects errors along the way. */
async function followLink(chapter: string, name: string) {
  const { page, errors } = await newPage()
  page.on('response', (response) => {
    if (response.status() >= 400) errors.push(response.url())
  })
  await page.goto(`${server.address}/${chapter}.html`)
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
  await page.goto(`${server.address}/${name}.html`)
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

pageTest('search leads from every glossary term to its chapter and entry', async () => {
  const { page } = await newPage()
  await page.clock.install()
  await page.goto(`${server.address}/glossary.html`)
  await page.waitForFunction('document.querySelector("#app").__vue_app__')
  const entries = await page.evaluate<{ term: string; id: string; link: string }[]>(
    `[...document.querySelectorAll('.vp-doc p > strong:first-child > a')].map((a) => (
      { term: a.textContent, id: a.closest('p').id, link: a.pathname + a.hash }
    ))`,
  )
  expect(entries.length).toBeGreaterThan(80)
  await page.locator('#local-search button').click()
  const input = page.locator('#localsearch-input')
  await input.fill('election')
  await page.locator('.results .result').first().waitFor()
  const topThree = async (query: string) => {
    await input.fill(query)
    // Skips the search box's debounce.
    await page.clock.fastForward(1_000)
    return page.evaluate<string[]>(
      `[...document.querySelectorAll('.result')].slice(0, 3).map((a) => a.pathname + a.hash)`,
    )
  }
  for (const { term, id, link } of entries) {
    const results = await topThree(term)
    expect.soft(results, term).toContain(`${BASE}glossary.html#${id}`)
    if (/part\d\.html#/.test(link)) expect.soft(results, term).toContain(link)
  }
  for (const [query, first] of [
    ['log matching', 'part2.html#accepting-entries'],
    ['commit index', 'part2.html#committing'],
    ['retries', 'part4.html#client-retries'],
    ['terms', 'part1.html#roles-and-terms'],
    ['majority', 'part0.html#majorities-and-quorums'],
    ['commitUpTo', 'source/part2-src-raft-ts.html#L'],
  ] as const)
    expect.soft((await topThree(query))[0], query).toContain(BASE + first)
})

pageTest('search finds a definition in the code and links to its line', async () => {
  const page = await openHome()
  await page.locator('#local-search button').click()
  await page.locator('#localsearch-input').fill('becomeFollower')
  await page
    .locator('.results .result', { hasText: 'part3/src/raft.ts' })
    .first()
    .click()
  const line = page.locator('.linked-line')
  await line.waitFor()
  expect(await line.textContent()).toContain('private becomeFollower(')
})

pageTest('an excerpt in a chapter links to its source line', async () => {
  const { page } = await newPage()
  await page.goto(`${server.address}/part1.html`)
  const link = page.locator('p > sub a').first()
  const code = page.locator('div:has(+ p > sub) .line').first()
  const firstLine = (await code.textContent())?.trim()
  await link.click()
  await page.locator('.linked-line').waitFor()
  expect((await page.locator('.linked-line').textContent())?.trim()).toBe(firstLine)
  expect(page.url()).toMatch(/source\/part1-src-[\w-]+\.html#L\d+$/)
})

pageTest(
  'the home page shows an election, and one click crashes the leader',
  async () => {
    const page = await openHome()
    await page.locator('.election .node.role-leader').waitFor()
    await page.getByRole('button', { name: 'Crash the leader' }).click()
    await page.locator('.election .node.crashed').waitFor()
    await page.locator('.election .node.role-leader').waitFor()
    await page.getByRole('button', { name: /^Restart server/ }).click()
    await page.locator('.election .node.crashed').waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Pause' }).click()
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    const terms = () => page.locator('.stage .term').allTextContents()
    const before = await terms()
    await page.getByRole('link', { name: 'Continue in the playground' }).click()
    await page.locator('.transport').waitFor()
    await page.locator('.node.role-leader', { hasNotText: 'term 1' }).waitFor()
    expect(await terms()).toEqual(before)
  },
)

// Color and layout problems are independent, so two combinations cover both.
for (const [colorScheme, device] of [
  ['light', 'desk'],
  ['dark', 'phone'],
] as const)
  pageTest(
    `every page is accessible in ${colorScheme} mode on a ${device}`,
    { timeout: BUILD_TIMEOUT_MS, ...exhaustiveUnless(device === 'phone') },
    async () => {
      const options = device === 'desk' ? DESKTOP : PHONE
      const page = await openHome({ ...options, colorScheme })
      const mainPages = ['index', 'exploring', 'architecture', 'playground', 'puzzles']
      const reference = ['algorithm', 'glossary', 'http', 'cli', 'gallery']
      const pages = [
        ...mainPages,
        'exercises',
        ...chapters(),
        'own-machine',
        'extend',
        'production',
        ...reference,
      ]
      const allProblems: string[] = []
      for (const name of [...pages, 'source/part1-src-server-ts']) {
        await navigate(page, name)
        const problems = await seriousAccessibilityProblems(page)
        allProblems.push(...problems.map((problem) => `${name}: ${problem}`))
      }
      expect(allProblems).toEqual([])
    },
  )

pageTest('code and the home page’s election fit in half of a screen', async () => {
  const page = await openHome({ viewport: { width: 960, height: 900 } })
  expect((await page.locator('.stage').boundingBox())?.width).toBeGreaterThan(340)
  for (const chapter of ['part1', 'part2']) {
    await navigate(page, chapter)
    const cutOff = await page
      .locator('.vp-doc pre')
      .evaluateAll((blocks) =>
        blocks
          .filter((pre) => pre.scrollWidth > pre.clientWidth)
          .map((pre) => pre.textContent),
      )
    expect(cutOff).toEqual([])
  }
})

pageTest('the search dialog is accessible', async () => {
  const page = await openHome()
  await page.keyboard.press('Control+k')
  await page.locator('#localsearch-input').fill('election')
  await page.locator('.results .result').first().waitFor()
  expect(await seriousAccessibilityProblems(page, '.VPLocalSearchBox')).toEqual([])
})

pageTest('a first visit can crash the leader and commit a command', async () => {
  const { page, errors, press } = await openPlayground('')
  const restartKey = page.locator('.keys span', { hasText: 'restart leader' })
  await restartKey.waitFor()
  await press('Crash the leader')
  await restartKey.waitFor({ state: 'hidden' })
  for (let i = 0; i < 3; i += 1) await press('Faster')
  await page.locator('.node.role-leader').waitFor()
  await press('Restart server 0')
  await page.getByRole('button', { name: /^Submit/ }).click()
  await page.locator('.entry.committed', { hasText: 'x=1' }).nth(4).waitFor()
  await press('Why?')
  await page
    .locator('.explanation .what', { hasText: 'commits up to entry 3' })
    .waitFor()
  await page.getByRole('combobox', { name: 'Code' }).selectOption('1')
  await page.getByRole('button', { name: 'Disconnect the leader' }).waitFor()
  await press('Keys')
  expect(await page.locator('.key-help').textContent()).not.toMatch(/crash|command/)
  expect(errors).toEqual([])
})

pageTest('Figure 8 can be built by hand, by dropping messages', async () => {
  const { page, errors, press } = await openPlayground('part=3&servers=5&seed=1')
  const onServer = async (id: number, ...buttons: string[]) => {
    await page.locator('.node').nth(id).click()
    for (const name of buttons) await press(name)
  }
  const message = (name: string) => page.locator(`.stage [aria-label^="${name}"]`)
  const row = (id: number) => `.logs tbody tr:nth-child(${id + 1})`
  /** Steps until a selector matches, and drops what `from` sends to `blocked`. */
  const stepUntil = async (selector: string, from = 0, blocked: number[] = []) => {
    for (let steps = 0; steps < 100; steps += 1) {
      for (const to of blocked) {
        const doomed = message(`AppendEntries from server ${from} to server ${to}`)
        while ((await doomed.count()) > 0) {
          await doomed.first().press('Enter')
          await page.keyboard.press('Tab')
          await page.keyboard.press('Enter')
        }
      }
      if ((await page.locator(selector).count()) > 0) return
      await page.keyboard.press('ArrowRight')
    }
    throw new Error(`never reached ${selector}`)
  }
  const leads = (id: number) => `.node[aria-label^="Server ${id}, Leader"]`
  const logs = () =>
    page.locator('.logs tbody tr td:nth-child(2) .entry').allTextContents()

  // (a) Server 0 wins despite a slow vote, and its entry reaches only server 1.
  await onServer(0, 'Time out now')
  await stepUntil('.stage .vote.reply')
  await message('RequestVoteReply').click()
  expect(await page.locator('.message dl').textContent()).toBe('term1voteGrantedtrue')
  await press('Delay 100 ms')
  await stepUntil(leads(0))
  await press('Submit to server 0')
  await message('AppendEntries from server 0 to server 1, 1').press('Enter')
  expect(await page.locator('.message dl').textContent()).toContain('[x=1 t1]')
  expect(await seriousAccessibilityProblems(page, '.playground')).toEqual([])
  await stepUntil(`${row(1)} .entry`, 0, [2, 3, 4])
  await press('Crash the leader')
  // (b) Server 4 wins, and puts another entry at the same index.
  await onServer(4, 'Time out now')
  await stepUntil(leads(4))
  await press('Submit to server 4')
  await stepUntil(`${row(4)} .entry`, 4, [1, 2, 3])
  await press('Crash the leader')
  // (c) Server 0 returns, and knows that a majority has its entry, but can't commit it.
  await onServer(0, 'Restart', 'Time out now', 'Time out now')
  for (const id of [1, 2]) await stepUntil(`${row(id)} [title$="matchIndex: 1"]`, 0, [3])
  expect(await logs()).toEqual([
    ...Array(3).fill('x=1 t1, not committed'),
    'x=2 t2, not committed, not in the newest leader’s log',
  ])
  await press('Crash the leader')
  // (d) Server 4 returns, and overwrites it.
  await onServer(4, 'Restart', 'Time out now', 'Time out now')
  for (const id of [1, 2, 3]) await stepUntil(`${row(id)} .term-2`)
  const ending = await logs()
  expect(ending.slice(1)).toEqual(Array(4).fill('x=2 t2, not committed'))
  expect(await page.locator('.lamps.broken').count()).toBe(0)
  // After so many steps, the address bar lags behind, but a copied link must not.
  await page.evaluate(
    'void (navigator.clipboard.writeText = (text) => (self.copied = text))',
  )
  await press('Copy link')
  const link = await page.evaluate('copied')
  await expect.poll(() => page.url(), { timeout: STEP_TIMEOUT_MS }).toBe(link)
  expect(link).toMatch(/,delay,\d,0,RequestVoteReply,1,100;.*,drop,0,2,Append/)
  await page.reload()
  await expect.poll(logs, { timeout: STEP_TIMEOUT_MS }).toEqual(ending)
  expect(errors).toEqual([])
})

pageTest('a scene moves by caption, and can be taken over and resumed', async () => {
  const { page, errors, press } = await openPlayground('')
  await press('Start the tour')
  const atStep = (count: string) => page.locator('.count', { hasText: count }).waitFor()
  const crash = page.getByRole('button', { name: 'Disconnect the leader' })
  await atStep('1 of 5')
  expect(await crash.isVisible()).toBe(false)
  await press('Next')
  await page.locator('.words', { hasText: 'Server 1 was the first' }).waitFor()
  await page
    .locator('[aria-label="Server 1, Candidate, term 1, 1 of 5 votes, from 1"]')
    .waitFor()
  // A shortcut for free play doesn't leave the scene.
  for (const key of ['a', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowLeft'])
    await page.keyboard.press(key)
  await expect.poll(() => clockTime(page)).toBe(366.5)
  await atStep('4 of 5')
  expect(page.url()).toMatch(/#scene=first-election&step=4$/)
  await page.reload()
  await atStep('4 of 5')
  await press('Take over')
  await crash.click()
  await expect.poll(() => page.url()).toMatch(/t=366.5&do=366.5,disconnect,1$/)
  await press('Back to the scene')
  await atStep('4 of 5')
  expect(await page.locator('.node.disconnected').count()).toBe(0)
  await press('Next')
  await press('Next scene')
  await expect.poll(() => page.url()).toMatch(/#scene=split-vote$/)
  // The keys work after following a link, and a failed download changes nothing.
  await page.getByRole('link', { name: 'A first election' }).click()
  await atStep('1 of 5')
  await page.keyboard.press('ArrowRight')
  await atStep('2 of 5')
  expect(errors).toEqual([])
  await page.route('**/*.js', (route) => route.abort())
  const menu = page.getByRole('combobox', { name: 'Scene' })
  await menu.selectOption('snapshot')
  await page.locator('.problem', { hasText: 'Could not load' }).waitFor()
  expect(await menu.inputValue()).toBe('first-election')
})

pageTest('user actions are recorded in the URL', async () => {
  const { page, errors, press } = await openPlayground('part=3&servers=5&seed=1')
  await press('Time out now')
  for (let i = 0; i < 12; i += 1) await press('Step')
  await page.locator('.node.role-leader').waitFor()
  await page.getByLabel('Command').fill('colour=blue; all')
  await press('Submit to server 0')
  await press('Cut the link to server 3')
  await page.locator('.node').nth(4).click()
  await press('Crash')
  for (let i = 0; i < 6; i += 1) await press('Step')
  const visibleText = () => page.locator('.stage, .logs').allTextContents()
  const before = await visibleText()
  expect(before.join()).toContain('colour=blue; all')
  expect(before.join()).toContain('crashed')
  const hash = page.url().split('#')[1] ?? ''
  expect(hash).toMatch(/do=0,timeout,0;.*submit,0,colour%3Dblue%3B%20all;.*crash,4$/)
  const shared = await openPlayground(hash)
  await press('Back')
  expect(await shared.page.locator('.logs').textContent()).toContain('colour=blue; all')
  expect(await shared.page.locator('.stage').textContent()).toContain('crashed')
  // The browser's Back returns to a run that another replaced, at the time it had reached.
  const leftAt = await clockTime(page)
  await page.getByLabel('Time', { exact: true }).press('Space')
  await expect.poll(() => clockTime(page)).toBeGreaterThan(leftAt + 20)
  await press('New seed')
  await page.locator('.crashed').waitFor({ state: 'detached' })
  await page.goBack()
  await page.locator('.crashed').waitFor()
  expect(await clockTime(page)).toBeGreaterThan(leftAt + 20)
  expect(errors).toEqual([])
})

pageTest('a violation shows in the invariant status', async () => {
  const { page, press } = await openPlayground('scene=a-crash-forgets&step=4')
  expect(await page.locator('.lamps.broken').count()).toBe(0)
  const slider = page.getByLabel('Time', { exact: true })
  await press('Next')
  await page.locator('.alarm').waitFor()
  await press('Take over')
  await slider.waitFor()
  expect(await page.locator('.lamps li.broken').textContent()).toContain(
    'Election Safety',
  )
  expect(await page.locator('.alarm').textContent()).toContain('servers 0 and 2')
  expect(await slider.getAttribute('aria-valuetext')).toBe('599.9 ms')
})

pageTest('the playground works by keyboard alone', async () => {
  const { page } = await openPlayground('part=3&servers=3&seed=1')
  await page.locator('.node').nth(2).focus()
  await page.keyboard.press('Enter')
  expect(await page.locator('.server h3').textContent()).toBe(
    'Server 2: Follower in term 0',
  )
  await page.keyboard.press('ArrowRight')
  const firstStepTime = await clockTime(page)
  expect(firstStepTime).toBeGreaterThan(0)
  await page.keyboard.press('ArrowRight')
  await page.keyboard.press('ArrowLeft')
  expect(await clockTime(page)).toBe(firstStepTime)
  await page.keyboard.press('+')
  expect(await page.locator('.speed').textContent()).toBe('5× slower')
  await page.getByRole('button', { name: 'Disconnect', exact: true }).focus()
  await page.keyboard.press('Enter')
  expect(await page.locator('.node').nth(2).getAttribute('class')).toContain(
    'disconnected',
  )
  const announcements = page.locator('.playground .unseen[aria-live]')
  await announcements.filter({ hasText: 'Server 2 is disconnected, at' }).waitFor({
    state: 'attached',
  })
})

pageTest('the keyboard shortcuts match RaftScope’s', async () => {
  const { page, errors } = await openPlayground('part=3&servers=3&seed=1')
  const press = (key: string) => page.keyboard.press(key)
  const stageText = () => page.locator('.stage').first().textContent()
  await press('t')
  for (let i = 0; i < 14; i += 1) await press('ArrowRight')
  await page.locator('.node.role-leader').waitFor()
  await press('c')
  expect(page.url()).toMatch(/spread;[\d.]+,submit,0,x%3D1$/)
  await press('r')
  await page.locator('.node.role-leader').waitFor({ state: 'detached' })
  expect(page.url()).toMatch(/crash,0;[\d.]+,restart,0$/)
  await page.locator('.node').nth(1).click()
  await page.getByRole('button', { name: 'Disconnect', exact: true }).click()
  expect(await stageText()).toContain('disconnected')
  await press('b')
  expect(await stageText()).not.toContain('disconnected')
  await press('?')
  await page.locator('.key-help[open]').waitFor()
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await press('Escape')
  await press('l')
  await page.locator('.words', { hasText: 'Server 0 will lead' }).waitFor()
  expect(errors).toEqual([])
})

pageTest('the playground fits one laptop screen or three phone screens', async () => {
  const laptop = { viewport: { width: 1280, height: 720 } }
  const { page, press } = await openPlayground('', laptop)
  for (const part of ['7', '3', '4']) {
    await page.getByRole('combobox', { name: 'Code' }).selectOption(part)
    await page.locator('.explanation .where', { hasText: `part${part}/` }).waitFor()
    await page.locator('.node.role-leader').waitFor()
    await press('Why?')
    await page.getByRole('button', { name: 'Play' }).waitFor()
    const barBox = await page.locator('.bar').boundingBox()
    for (const selector of ['.stage', '.logs', '.console', '.server', '.marked']) {
      const { y = -1, height = 0 } = (await page.locator(selector).boundingBox()) ?? {}
      expect(y, selector).toBeGreaterThan(0)
      expect(y + height, selector).toBeLessThanOrEqual(barBox?.y ?? 0)
    }
  }
  const codeOverflow = await page
    .locator('.explanation pre')
    .evaluate((code) => code.scrollWidth - code.clientWidth)
  expect(codeOverflow).toBe(0)
  await page.setViewportSize({ width: 390, height: 844 })
  const eventsBox = await page.locator('.events').boundingBox()
  expect((eventsBox?.y ?? 0) + (eventsBox?.height ?? 9999)).toBeLessThanOrEqual(3 * 844)
  // Long operation names must leave room for the input fields.
  const { page: phonePage } = await openPlayground('part=7', PHONE)
  for (const field of ['Key', 'Value']) {
    const box = await phonePage.getByLabel(field, { exact: true }).boundingBox()
    expect(box?.width, field).toBeGreaterThanOrEqual(40)
  }
})

pageTest('a client request shows its outcome', async () => {
  const { page, errors, press } = await openPlayground('part=4&servers=3&seed=1')
  await press('Time out now')
  await page.getByLabel('Value').fill('blue; "1"')
  await press('Send')
  for (let i = 0; i < 4; i += 1) await press('Faster')
  await press('Play')
  await page.locator('.responses .outcome.done').waitFor()
  await page.getByLabel('Operation', { exact: true }).selectOption('get')
  expect(await page.getByLabel('Value').isVisible()).toBe(false)
  await press('Send')
  await page.locator('.responses', { hasText: 'found "blue; \\"1\\""' }).waitFor()
  await press('Pause')
  const answers = await page.locator('.responses').textContent()
  const shared = await openPlayground(page.url().split('#')[1] ?? '')
  await shared.page.locator('.responses li:nth-child(2)').waitFor()
  expect(await shared.page.locator('.responses').textContent()).toBe(answers)
  await shared.page.keyboard.press('c')
  await shared.page
    .locator('.responses .request-text', { hasText: 'put x "1"' })
    .waitFor()
  expect(errors).toEqual([])
})

pageTest('a bug runs beside the original until it violates an invariant', async () => {
  const { page, errors, press } = await openPlayground('part=1')
  const loaded = await loadedResources(page)
  expect(loaded.filter((name) => /gallery|chooser/.test(name))).toEqual([])
  await press('Break it …')
  await page.getByLabel('Filter bugs').fill('majority')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await page.locator('.chooser li button', { hasText: 'Half of an even' }).click()
  await page.locator('figcaption', { hasText: 'With the bug' }).waitFor()
  await press('Run until it breaks')
  await page.locator('.alarm', { hasText: 'both elected leader of term 1' }).waitFor()
  expect(await page.locator('.node.role-leader').count()).toBeGreaterThanOrEqual(2)
  expect(await page.locator('.explanation').isVisible()).toBe(false)
  // The panels follow the cluster that was clicked.
  const titles = () => page.locator('.server h3, .events h3').allTextContents()
  const serverIn = (cluster: number) =>
    page.locator('.stage').nth(cluster).locator('.node').first()
  await serverIn(0).click()
  await expect
    .poll(titles)
    .toEqual(['Server 0 (original): Candidate in term 1', 'Events (original)'])
  await serverIn(1).click()
  await expect
    .poll(titles)
    .toEqual(['Server 0 (with the bug): Leader in term 1', 'Events (with the bug)'])
  expect(await page.locator('.server').innerText()).toContain('has stopped')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  const halfScreen = { viewport: { width: 720, height: 800 } }
  const shared = await openPlayground(page.url().split('#')[1] ?? '', halfScreen)
  await shared.page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  const boxOf = (selector: string) => shared.page.locator(selector).last().boundingBox()
  const { y = 800, height = 0 } = (await boxOf('.stage')) ?? {}
  expect(y + height).toBeLessThan((await boxOf('.bar'))?.y ?? 0)
  await shared.press('Exit')
  await shared.page.locator('figcaption').waitFor({ state: 'detached' })
  expect(errors).toEqual([])
})

for (const [name, { part, violation }] of Object.entries(cases)) {
  const options = exhaustiveUnless(name === 'torn-tail-left')
  pageTest(`the explorer runs ${name} in the page`, options, async () => {
    const hash = `part=${part.slice('part'.length)}&mistake=${name}`
    const { page, errors, press } = await openPlayground(hash)
    await page.locator('.variant-card .steps').waitFor()
    await press('Run until it breaks')
    const outcomes = page.locator('.variant-card .ends p')
    await outcomes.last().waitFor()
    expect(await outcomes.allTextContents()).toEqual([
      `With the bug: ${violation.message.split('\n')[0]}.`,
      'Original: no violation.',
    ])
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    await press('Exit')
    await outcomes.last().waitFor({ state: 'detached' })
    expect(errors).toEqual([])
  })
}

const MAJORITY_EXPR = quote('part1', 'Math.floor(servers / 2) + 1')

/** Fills the editor with part 1's source, with one replacement. */
async function editCode(page: Page, from: string, to: string): Promise<void> {
  const text = readFileSync(join(ROOT, 'part1/src/raft.ts'), 'utf8')
  expect(text).toContain(from)
  const changed = text.replace(from, to)
  const editor = page.locator('.cm-content')
  await editor.click()
  await page.keyboard.press('Control+a')
  // Paste all but the end, since typing everything takes ten times as long.
  await editor.evaluate(paste, changed.slice(0, -TYPED_CHARS))
  await page.keyboard.insertText(changed.slice(-TYPED_CHARS))
}

const TYPED_CHARS = 2

/** Simulates a paste without touching the real clipboard. */
const paste = new Function(
  'element',
  'text',
  `const clipboardData = new DataTransfer()
  clipboardData.setData('text/plain', text)
  const options = { clipboardData, bubbles: true, cancelable: true }
  element.dispatchEvent(new ClipboardEvent('paste', options))`,
) as (element: unknown, text: string) => void

/** The URLs of the resources that the page has loaded. */
function loadedResources(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(
    'performance.getEntriesByType("resource").map(({ name }) => name)',
  )
}

for (const colorScheme of ['light', 'dark'] as const)
  pageTest(
    `editing the code shows the violation and the diff in ${colorScheme} mode`,
    exhaustiveUnless(colorScheme === 'light'),
    async () => {
      const options = { ...DESKTOP, colorScheme }
      const { page, errors, press } = await openPlayground(
        'part=1&servers=4&seed=7',
        options,
      )
      expect(
        (await loadedResources(page)).filter((name) => /own|worker/.test(name)),
      ).toEqual([])
      await press('Edit …')
      await editCode(page, MAJORITY_EXPR, 'Math.ceil(servers / 2)')
      expect(await seriousAccessibilityProblems(page)).toEqual([])
      await page.keyboard.press('Control+Enter')
      await page
        .locator('.alarm', { hasText: 'both elected leader of term 1' })
        .waitFor()
      expect(await page.locator('.caption').textContent()).toMatch(
        /Your run \(4 servers, seed 7.* switched to another run/,
      )
      const difference = page.locator('.variant-card .difference')
      expect(await difference.locator('.removed').textContent()).toContain(MAJORITY_EXPR)
      expect(await difference.locator('.added').textContent()).toContain('Math.ceil')
      expect(await page.locator('figcaption').allTextContents()).toEqual([
        'Original',
        'With your change',
      ])
      expect(await seriousAccessibilityProblems(page)).toEqual([])
      // The editor keeps the edit until it is reset.
      await press('Edit code')
      expect(await page.locator('.editor').textContent()).toContain('part1/src/raft.ts')
      await press('Reset')
      await press('Run')
      await page.locator('figcaption').waitFor({ state: 'detached' })
      expect(errors).toEqual([])
    },
  )

pageTest('an edit is model checked, and its shortest counterexample plays', async () => {
  const { page, errors, press } = await openPlayground('part=1&servers=5&seed=1')
  await press('Edit …')
  await editCode(page, MAJORITY_EXPR, 'Math.floor(servers / 2)')
  await press('Run')
  await press('Play the shortest run')
  await page.locator('.alarm', { hasText: /at 155\.0 ms\..* servers 0 and 1/ }).waitFor()
  expect(await page.locator('.every li').allTextContents()).toEqual([
    'at 150 ms server 0 times out and starts an election',
    'at 155 ms server 1 times out and starts an election',
  ])
  expect(page.url()).toContain(
    'servers=3&seed=1&story=150,0,election,0;155,1,election,0',
  )
  expect(await seriousAccessibilityProblems(page, '.variant-card')).toEqual([])
  // Correct code takes longer to check. Exiting cancels the search.
  await press('Edit code')
  await editCode(page, MAJORITY_EXPR, '1 + Math.floor(servers / 2)')
  await press('Run')
  await page.locator('.every', { hasText: /search [2-4] of/ }).waitFor()
  await press('Exit')
  await expect.poll(() => page.workers(), { timeout: STEP_TIMEOUT_MS }).toEqual([])
  expect(errors).toEqual([])
})

pageTest('“No violation” gives way to a counterexample, or has a warning', async () => {
  const { page, press } = await openPlayground('part=1&servers=3&seed=1')
  await press('Edit …')
  await editCode(page, quote('part1', '[150, 300]'), '[3, 6]')
  await press('Run')
  await page.locator('.variant-card .problem', { hasText: 'DEFAULT_TIMING' }).waitFor()
  await press('Edit code')
  // Only the model checker uses the tests' heartbeat interval, so only it meets this bug.
  const quorum = 'this.timing.heartbeatInterval === 50 ? 1 : Math.floor(servers / 2) + 1'
  await editCode(page, MAJORITY_EXPR, quorum)
  await press('Run')
  const pointer = page.locator('.caption', { hasText: 'The model checker found' })
  await pointer.waitFor()
  await press('Run until it breaks')
  await expect.poll(() => clockTime(page), { timeout: STEP_TIMEOUT_MS }).toBe(30_000)
  await pointer.waitFor()
  expect(await page.locator('.playground').innerText()).not.toMatch(
    /No violation|has no effect/,
  )
})

pageTest('a link’s code change does not run without consent', async () => {
  const { page, press } = await openPlayground('part=1&servers=4&seed=7')
  await press('Edit …')
  await editCode(page, MAJORITY_EXPR, 'Math.ceil(servers / 2)')
  await press('Run')
  await page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  const hash = page.url().split('#')[1] ?? ''
  expect(hash).toMatch(/&change=[\w-]{50,400}$/)
  const shared = await openPlayground(hash)
  const consent = shared.page.locator('.consent[open]')
  await consent.waitFor()
  expect(await consent.locator('.added').textContent()).toContain('Math.ceil')
  expect(await seriousAccessibilityProblems(shared.page)).toEqual([])
  await shared.page.waitForTimeout(200)
  expect(shared.page.workers()).toEqual([])
  expect(await shared.page.locator('figcaption').count()).toBe(0)
  await shared.press('Cancel')
  await shared.page.locator('.caption', { hasText: 'was not applied' }).waitFor()
  expect(shared.page.workers()).toEqual([])
  expect(shared.page.url()).not.toContain('change=')
  await shared.page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
  await consent.waitFor()
  await shared.press('Run')
  await shared.page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  // The model checker has its own worker until it finds a counterexample.
  await shared.page
    .getByRole('button', { name: /Play the (shortest|counter)/ })
    .waitFor()
  await expect
    .poll(() => shared.page.workers(), { timeout: STEP_TIMEOUT_MS })
    .toHaveLength(1)
  await shared.press('Exit')
  await shared.page.locator('figcaption').waitFor({ state: 'detached' })
  await vi.waitFor(() => expect(shared.page.workers()).toEqual([]))
  await shared.page.evaluate(`location.hash = ${JSON.stringify(`${hash}AAAA`)}`)
  await shared.page.locator('.problem', { hasText: 'cannot be read' }).waitFor()
  expect(shared.errors).toEqual([])
})

pageTest('Escape leaves the editor, and a syntax error shows its line', async () => {
  const { page, errors, press } = await openPlayground('part=1&servers=3&seed=1')
  await page.getByRole('button', { name: 'Edit …' }).focus()
  await page.keyboard.press('Enter')
  await page.locator('.cm-content:focus').waitFor()
  await page.keyboard.press('Tab')
  expect(await page.locator('.cm-line').first().textContent()).toMatch(/^ {2}\/\*\*/)
  await page.keyboard.press('Escape')
  const focused = () => page.evaluate<string>('document.activeElement.textContent')
  expect(await focused()).toBe('Run')
  await page.keyboard.press('Tab')
  expect(await focused()).toBe('Reset')
  await editCode(
    page,
    quote('part1', 'private majority(): number {'),
    'private majority(: number {',
  )
  await press('Run')
  await page
    .locator('.said', { hasText: /^Cannot run this code\. Line \d+: / })
    .waitFor()
  await page.locator('.cm-activeLine', { hasText: 'majority(' }).waitFor()
  await page.route('**/worker-*.js', (route) => route.abort())
  await press('Run')
  await page.locator('.said', { hasText: /^Could not load .* downloaded/ }).waitFor()
  await page.keyboard.press('Escape')
  await page.keyboard.press('Escape')
  await page.locator('.editor').waitFor({ state: 'hidden' })
  // Code that never ran survives both closing the editor and a reload.
  await page.reload()
  await press('Edit …')
  await page.locator('.said', { hasText: 'your draft' }).waitFor()
  await page.unrouteAll()
  await press('Run')
  await page.locator('.cm-activeLine', { hasText: 'majority(: number' }).waitFor()
  // Reset also stops an edit that is running, which would otherwise come back.
  await editCode(page, '/**', '/** Mine.')
  await press('Run')
  await page.locator('figcaption', { hasText: 'With your change' }).waitFor()
  await press('Edit …')
  await press('Reset')
  expect(await page.getByLabel('Other drafts').isVisible()).toBe(false)
  await press('Close')
  await press('Edit …')
  expect(await page.locator('.editor .said').textContent()).toBe('')
  expect(await page.locator('.cm-content').textContent()).not.toContain('Mine.')
  await page.locator('figcaption').first().waitFor({ state: 'detached' })
  expect(errors).toEqual([])
})

pageTest('an infinite loop is stopped', async () => {
  const { page, press } = await openPlayground('part=1&servers=3&seed=1')
  await press('Edit …')
  await editCode(
    page,
    quote('part1', 'private countVotes(): void {'),
    'private countVotes(): void { for (;;);',
  )
  await press('Run')
  await page.locator('.alarm', { hasText: 'still running after 5 s' }).waitFor()
  await press('Exit')
  await page.locator('figcaption').waitFor({ state: 'detached' })
})

/** A page left clean by a passing test, which the next test can reuse. */
let reusablePage: Awaited<ReturnType<typeof openPlayground>> | null = null

pageTest.each([
  "fetch('/away')",
  "new XMLHttpRequest().open('GET', '/away')",
  "new WebSocket('ws://127.0.0.1:1/away')",
  "importScripts('/away')",
  "import('/away')",
  'eval(\'import("/away")\')',
  '(() => {}).constructor(\'return import("/away")\')()',
  '(async () => {}).constructor(\'return import("/away")\')()',
  'setTimeout(\'import("/away")\', 0)',
  "new Worker('/away')",
  "self.constructor.prototype.fetch('/away')",
])('the sandbox blocks %s', async (code) => {
  const opened = reusablePage ?? (await openPlayground('part=1&servers=3&seed=1'))
  reusablePage = null
  const { page, press } = opened
  const requestedUrls: string[] = []
  page.context().on('request', (request) => requestedUrls.push(request.url()))
  page.on('websocket', (socket) => requestedUrls.push(socket.url()))
  await press('Edit …')
  const probe = `(this as unknown as { tries: unknown }).tries = ${code} as unknown`
  const methodHeader = quote('part1', 'private startElection(): void {')
  await editCode(
    page,
    methodHeader,
    `${methodHeader} ${probe.replaceAll('self.', '(self as any).')}\n`,
  )
  await press('Run')
  // The call fails either with an exception or in a promise that nobody awaits.
  await page.locator('figcaption', { hasText: 'With your change' }).waitFor()
  await page.locator('.alarm:visible, .caption:visible').first().waitFor()
  await press('Exit')
  await page.locator('figcaption').waitFor({ state: 'detached' })
  expect(requestedUrls.filter((url) => url.includes('away'))).toEqual([])
  reusablePage = opened
})

/** Opens the puzzle page and collects its errors. */
async function openPuzzles(hash: string, options: BrowserContextOptions = DESKTOP) {
  const { page, errors } = await newPage(options)
  await page.goto(`${server.address}/puzzles.html${hash}`)
  await page.locator('.listing li').first().waitFor()
  const press = (name: string | RegExp) => {
    return page.getByRole('button', { name }).click()
  }
  return { page, errors, press }
}

onEachScreen('a puzzle can be solved', async (options) => {
  const { page, errors, press } = await openPuzzles('', options)
  const status = page.locator('.said')
  const first = await page.getByLabel('Puzzle', { exact: true }).inputValue()
  await page.locator('.alarm', { hasText: 'both elected leader of term 1' }).waitFor()
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
  await page.locator('.listing li').nth(20).click()
  await page.getByRole('button', { name: 'Is it line 21?' }).dblclick()
  await press('Is it line 21?')
  expect(await status.textContent()).toMatch(/^No: /)
  // A double click and a held key each reveal one hint.
  await page.getByRole('button', { name: 'Hint (3 left)' }).dblclick()
  await page.getByRole('button', { name: 'Hint (2 left)' }).focus()
  for (let i = 0; i < 3; i += 1) await page.keyboard.down('Enter')
  await page.keyboard.up('Enter')
  await press('Hint (1 left)')
  expect(await page.locator('.hints > li').count()).toBe(3)
  expect(await page.getByRole('button', { name: 'No more hints' }).isDisabled()).toBe(
    true,
  )
  const code = await page.locator('.listing li').allTextContents()
  const line = code.findIndex((text) => text.includes('Math.ceil(servers / 2)'))
  // The listing is a single tab stop, and the arrow keys move between lines.
  await page
    .locator('.listing li')
    .nth(line - 2)
    .click()
  await page.keyboard.press('ArrowDown')
  await press(`Is it line ${line}?`)
  expect(await status.textContent()).toMatch(/^Close: /)
  await page.locator('.listing').focus()
  await page.keyboard.press('ArrowDown')
  await press(`Is it line ${line + 1}?`)
  expect(await status.textContent()).toMatch(/^Right: .* with 3 tries and 3 hints\.$/)
  const solution = page.locator('.variant-card')
  expect(await solution.textContent()).toContain('Half of an even cluster')
  expect(await solution.locator('.removed').textContent()).toContain('Math.ceil')
  expect(await solution.locator('.added').textContent()).toContain('Math.floor')
  expect(await solution.textContent()).toContain('Violates section 5.2')
  expect(await solution.textContent()).toContain('Seen: ')
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
  const overflowScript = 'document.documentElement.scrollWidth - window.innerWidth'
  expect(await page.evaluate<number>(overflowScript)).toBeLessThanOrEqual(0)
  // Progress survives a reload, and the next puzzle is a different one.
  await page.reload()
  await status.filter({ hasText: 'Solved.' }).waitFor()
  await press('Next puzzle')
  await status.filter({ hasText: 'Solved.' }).waitFor({ state: 'detached' })
  expect(await page.getByLabel('Puzzle', { exact: true }).inputValue()).not.toBe(first)
  expect(await page.locator('.setup').textContent()).toMatch(/1 of \d+ solved/)
  expect(errors).toEqual([])
})

pageTest(
  'a puzzle’s run can be replayed, and giving up shows the solution',
  async () => {
    const { page, errors, press } = await openPuzzles('#puzzle=17')
    const buttonsBox = () => page.locator('.transport').boundingBox()
    const [box, endTime] = [await buttonsBox(), await clockTime(page)]
    await page.keyboard.press('ArrowLeft')
    await expect.poll(() => clockTime(page)).toBeLessThan(endTime)
    await press('Rewind')
    await expect.poll(() => clockTime(page)).toBe(0)
    expect(await buttonsBox()).toEqual(box)
    for (let i = 0; i < 4; i += 1) await press('Faster')
    await press('Play')
    await page.locator('.events', { hasText: 'both elected leader of term 1' }).waitFor()
    // This bug isn't in raft.ts.
    await page.getByLabel('Puzzle', { exact: true }).selectOption('65')
    await page.waitForURL(/puzzle=65/)
    await page.getByRole('button', { name: 'Give up' }).dblclick()
    await press(/^Hint/)
    await press('Give up')
    expect(await page.locator('.variant-card').isVisible()).toBe(false)
    await press('Give up')
    expect(await page.locator('.said').textContent()).toBe('Given up.')
    await page.reload()
    await page.locator('.listing .answer', { hasText: 'new NotDone(reason)' }).waitFor()
    expect(await page.locator('.variant-card').isVisible()).toBe(true)
    expect(errors).toEqual([])
  },
)

pageTest('an unavailable puzzle shows a notice and opens another', async () => {
  const { page } = await openPuzzles('#puzzle=999')
  expect(await page.locator('.problem').textContent()).toContain('no puzzle 999')
})

pageTest('an invalid link shows the reason', async () => {
  const { page } = await openPlayground('part=9')
  await page.locator('.problem').waitFor()
  expect(await page.locator('.problem').textContent()).toContain('got "9"')
})

pageTest('a run survives anchors and invalid links', async () => {
  const { page, press } = await openPlayground('part=3&servers=3&seed=1')
  await press('Time out now')
  await press('Step')
  const time = await clockTime(page)
  expect(time).toBeGreaterThan(0)
  for (const hash of [
    'VPContent',
    'reading-the-display',
    'part=9',
    'scene=no',
    'part=1&do=%',
    'part=1&mistake=no-such',
    'part=3&mistake=half-is-enough',
  ]) {
    await page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
    await page.waitForTimeout(50)
    expect(await clockTime(page), hash).toBe(time)
    const isLink = hash.includes('=')
    expect(await page.locator('.problem').isVisible(), hash).toBe(isLink)
  }
})

onEachScreen('the playground is accessible', async (options) => {
  const { page, press } = await openPlayground('scene=stale-read', options)
  for (let i = 0; i < 4; i += 1) await press('Next')
  await page.locator('.alarm').waitFor()
  const overflowScript = 'document.documentElement.scrollWidth - window.innerWidth'
  expect(await page.evaluate<number>(overflowScript)).toBeLessThanOrEqual(0)
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
})

/** Directed links between five servers. */
const LINK_COUNT = 5 * 4

pageTest('messages stay still with reduced motion', async () => {
  const { page, press } = await openPlayground('part=1', {
    ...DESKTOP,
    reducedMotion: 'reduce',
  })
  await press('Time out now')
  await press('Play')
  // Messages sit at the midpoints of their links, so few positions are possible.
  const positionCount = await page.evaluate<number>(`new Promise((resolve) => {
    const places = new Set()
    let frames = 0
    requestAnimationFrame(function look() {
      for (const mark of document.querySelectorAll('.stage .messages .at')) {
        places.add(mark.getAttribute('transform'))
      }
      frames += 1
      if (frames < 120) requestAnimationFrame(look)
      else resolve(places.size)
    })
  })`)
  expect(positionCount).toBeGreaterThan(0)
  expect(positionCount).toBeLessThanOrEqual(LINK_COUNT)
})

pageTest('search, puzzles and diffs work with site data blocked', async () => {
  const { page, errors } = await newPage()
  await blockStorage(page)
  await page.goto(`${server.address}/puzzles.html`)
  await page.locator('.listing .line').first().waitFor()
  await page.locator('#local-search button').click()
  await page.locator('#localsearch-input').waitFor()
  await page.goto(`${server.address}/diffs/part2/index.html`)
  await page.locator('#all-lines').check()
  expect(await page.locator('.fold:visible').count()).toBe(0)
  expect(errors).toEqual([])
})
