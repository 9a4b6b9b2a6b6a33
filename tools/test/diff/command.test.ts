// @module-tag slow
/** End-to-end tests of parts-diff, from the command line to the page in a browser. */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { execa } from 'execa'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest'
import { sourcePages } from '../../../docs/.vitepress/source-pages.ts'
import { writeDiff } from '../../../scripts/site/diffs.ts'
import { launchBrowser } from '../../src/browser/launch.ts'
import { ROOT } from '../../src/cli/root.ts'
import { compareParts } from '../../src/diff/compare.ts'
import { splitLesson } from '../../src/diff/lesson.ts'
import { renderDiffPage } from '../../src/diff/page.ts'
import { seriousAccessibilityProblems } from '../accessibility.ts'
import { pageTest } from '../browser/page-test.ts'
import { runHere } from '../run-here.ts'

const CLI_PATH = fileURLToPath(new URL('../../bin/parts-diff.js', import.meta.url))

/** Enough to start processes on a busy machine. */
const TIMEOUT_MS = 120_000

const folder = mkdtempSync(join(tmpdir(), 'parts-diff '))
let browser: Browser

beforeAll(async () => {
  // Keeps pages from opening automatically.
  vi.stubEnv('CI', '1')
  if (inject('hasBrowser')) browser = await launchBrowser()
}, TIMEOUT_MS)

afterAll(async () => {
  vi.unstubAllEnvs()
  await browser?.close()
  rmSync(folder, { recursive: true })
})

/** Runs the command in this process. @param out the page's file name. */
async function partsDiff(out: string, ...args: string[]) {
  const outArgs = ['--out', join(folder, out)]
  const run = await runHere('tools/src/diff/cli.ts', ...outArgs, ...args)
  return { exitCode: run.exitCode, output: run.stdout + run.stderr }
}

pageTest('a page shows what part 2 changes', { timeout: TIMEOUT_MS }, async () => {
  const args = [CLI_PATH, 'part1', 'part2', '--out', 'page.html']
  const { stdout: output } = await execa(process.execPath, args, { cwd: folder })
  expect(output).toMatch(/changed {4}src\/raft\.ts {2}\+\d+ −\d+/)
  expect(output).toMatch(/the rest {3}\d+ files changed, \d+ new/)
  expect(output).not.toMatch(/test\/|^ {2}unchanged/m)
  const address = pathToFileURL(join(folder, 'page.html')).href
  expect(output).toContain(`page  ${address}`)

  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  await page.goto(address)
  const clipped = await page
    .locator('.side:visible')
    .evaluateAll((all) => all.map((side) => side.scrollWidth - side.clientWidth))
  expect(clipped).toEqual([0, 0, 0, 0])
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme })
    expect(await page.locator('.file h3').first().textContent()).toMatch(/raft/)
    // The two sides must line up row by row.
    const sides = page.locator('#file-src-raft-ts .side')
    const heights = await sides.evaluateAll((all) =>
      all.map((side) => side.scrollHeight),
    )
    expect(heights[0]).toBe(heights[1])
    const overflowScript = 'document.documentElement.scrollWidth - window.innerWidth'
    expect(await page.evaluate<number>(overflowScript)).toBeLessThanOrEqual(0)
  }
  await page.close()
})

pageTest(
  'keys step through the changes, and a click expands folded lines',
  {
    timeout: TIMEOUT_MS,
  },
  async () => {
    const args = ['part1', 'part2', '--file', 'raft.ts']
    expect((await partsDiff('raft.html', ...args)).exitCode).toBe(0)
    const page = await browser.newPage()
    await page.goto(pathToFileURL(join(folder, 'raft.html')).href)
    const changeCounter = page.locator('output')
    const focusedId = () => page.evaluate<string>('document.activeElement.id')
    await page.keyboard.press('n')
    const first = await focusedId()
    expect(await changeCounter.textContent()).toMatch(/^1 of \d+ changes$/)
    await page.keyboard.press('n')
    expect(await focusedId()).not.toBe(first)
    await page.keyboard.press('p')
    expect(await focusedId()).toBe(first)

    const foldedLines = page.locator('[data-folded]:visible')
    expect(await foldedLines.count()).toBe(0)
    await page.locator('[data-fold]:visible').first().click()
    expect(await foldedLines.count()).toBe(2)
    await page.close()
  },
)

pageTest(
  'keys reach a collapsed file once it is expanded',
  {
    timeout: TIMEOUT_MS,
  },
  async () => {
    for (const part of ['part1', 'part2']) {
      mkdirSync(join(folder, part, 'src/operation'), { recursive: true })
      writeFileSync(join(folder, part, 'src/raft.ts'), `'${part}'\n`)
      writeFileSync(join(folder, part, 'src/operation/gate.ts'), `'${part}'\n`)
    }
    const file = join(folder, 'operation.html')
    writeFileSync(file, renderDiffPage(compareParts(folder, 'part1', 'part2'), []))
    const page = await browser.newPage({ viewport: { width: 390, height: 844 } })
    await page.goto(pathToFileURL(file).href)
    const changeCounter = page.locator('output')
    await page.keyboard.press('n')
    await page.keyboard.press('n')
    expect(await changeCounter.textContent()).toBe('1 of 1 changes')
    await page.getByRole('link', { name: 'Everything else' }).click()
    await page.getByRole('heading', { name: 'gate.ts' }).click()
    await page.getByText('1 of 2 changes').waitFor()
    await page.keyboard.press('n')
    expect(await page.evaluate<string>('document.activeElement.id')).toContain('gate')
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    await page.close()
  },
)

pageTest.each([
  ['a changed file', 'part1', 'part2', 'raft.ts'],
  ['a new file', 'part2', 'part3', 'storage.ts'],
])(
  '%s is accessible in both color schemes, with everything expanded',
  { timeout: TIMEOUT_MS },
  async (_, from, to, file) => {
    const out = `${file}.html`
    expect((await partsDiff(out, from, to, '--file', file)).exitCode).toBe(0)
    const page = await browser.newPage()
    await page.goto(pathToFileURL(join(folder, out)).href)
    await page.evaluate(
      "for (const one of document.querySelectorAll('details')) one.open = true",
    )
    if (file === 'raft.ts') await page.getByRole('button', { name: 'All lines' }).click()
    await page.keyboard.press('n')
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.emulateMedia({ colorScheme })
      expect(await seriousAccessibilityProblems(page), colorScheme).toEqual([])
    }
    await page.close()
  },
)

test.each([2, 3, 4, 5, 6, 7])(
  'part %i opens on at most 1,200 changed lines, and its links on the site resolve',
  { timeout: TIMEOUT_MS },
  (n) => {
    const [from, to] = [`part${n - 1}`, `part${n}`]
    const [{ changed, added }] = splitLesson(compareParts(ROOT, from, to))
    const lines = [
      ...changed.map(({ diff }) => diff.addedLines + diff.deletedLines),
      ...added.map((file) => file.lines),
    ]
    expect(lines.length).toBeGreaterThan(1)
    expect(lines.reduce((a, b) => a + b)).toBeLessThanOrEqual(1200)

    writeDiff({ path: '', from, to }, folder)
    const html = readFileSync(join(folder, 'index.html'), 'utf8')
    const sitePages = [
      ...readdirSync(join(ROOT, 'docs')).map((file) => file.replace(/\.md$/, '')),
      ...sourcePages().map(({ slug }) => `source/${slug}`),
      ...[2, 3, 4, 5, 6, 7].map((part) => `diffs/part${part}/index`),
    ].map((name) => `../../${name}.html`)
    const links = [...html.matchAll(/<a href="(?!https:)([^"#]*)#?([^"]*)"/g)]
    const broken = links.filter(([, page, id]) =>
      page ? !sitePages.includes(page) : !html.includes(` id="${id}"`),
    )
    expect(links.length).toBeGreaterThan(1)
    expect(broken.map(([link]) => link)).toEqual([])
  },
)

test('--file limits the page to one file', { timeout: TIMEOUT_MS }, async () => {
  const args = ['part2', 'part3', '--no-open', '--file', 'raft.ts']
  const { exitCode, output } = await partsDiff('one.html', ...args)
  expect(exitCode).toBe(0)
  expect(output).toContain('part2 → part3: 1 file changed, 0 new, 0 unchanged')
})

test('bad arguments give a one-line error', { timeout: TIMEOUT_MS }, async () => {
  const cases: [args: string[], message: string][] = [
    [['part1', 'part99'], 'error: there is no part "part99"; there are part1, part2'],
    [['part1', 'part1'], 'error: part1 and part1 are the same part; name another'],
    [['part1'], "error: missing required argument 'partB' (see npm run diff"],
    [['part1', 'part2', '--nope'], "error: unknown option '--nope'"],
    [['part1', 'part2', '--file', 'x.ts'], 'error: there is no file "x.ts"; there are'],
    [['part1', 'part2', '--out', '/dev/null/x'], 'error: the page cannot be written'],
  ]
  for (const [args, message] of cases) {
    const { exitCode, output } = await partsDiff('x', ...args)
    expect(output).toContain(message)
    expect(output).not.toMatch(/^\s+at /m)
    expect(exitCode).toBe(2)
  }
  expect(existsSync(join(folder, 'x'))).toBe(false)
})
