// @module-tag slow
/** End-to-end tests of `npm run diff`, from the command line to the page in a browser. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, inject, test, vi } from 'vitest'
import { sourcePages } from '../../../../docs/.vitepress/source-pages.ts'
import { writeDiff } from '../../../../scripts/site/diffs.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { git } from '../../../src/base/parts/edited.ts'
import { listFolder } from '../../../src/base/parts/files.ts'
import { findFile, readParts } from '../../../src/course/diff/arguments.ts'
import { compareParts } from '../../../src/course/diff/compare.ts'
import { splitLesson } from '../../../src/course/diff/lesson.ts'
import { fileAnchor } from '../../../src/course/diff/links.ts'
import { GROUPED_FILES } from '../../../src/course/diff/outline.ts'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest } from '../../support/page-test.ts'
import { runHere } from '../../support/run-here.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { boxesOf, expectAllChanges } from './read-page.ts'

const COMMAND = [join(ROOT, 'scripts/run.cjs'), 'tools/src/course/diff/cli.ts']

const folder = sharedTempFolder()
let browser: Browser

beforeAll(async () => {
  // Keeps pages from opening automatically.
  vi.stubEnv('CI', '1')
  if (inject('hasBrowser')) browser = await launchBrowser()
})

afterAll(async () => {
  vi.unstubAllEnvs()
  await browser?.close()
})

/** Runs the command in this process. @param out the page's file name. */
async function partsDiff(out: string, ...args: string[]) {
  const outArgs = ['--out', join(folder, out)]
  const run = await runHere('tools/src/course/diff/cli.ts', ...outArgs, ...args)
  return { exitCode: run.exitCode, output: run.stdout + run.stderr }
}

pageTest('a page shows what part 2 changes', async () => {
  const args = [...COMMAND, 'part1', 'part2', '--out', 'page.html']
  const { stdout: output } = await execa(process.execPath, args, { cwd: folder })
  expect(output).toMatch(/changed {4}src\/raft\.ts {2}\+\d+ −\d+/)
  expect(output).toMatch(/the rest {3}\d+ files changed, \d+ new/)
  expect(output).not.toMatch(/test\/|^ {2}unchanged/m)
  const address = pathToFileURL(join(folder, 'page.html')).href
  expect(output).toContain(`page  ${address}`)

  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  await page.goto(address)
  for (const width of [1280, 640, 380]) {
    await page.setViewportSize({ width, height: 400 })
    const overflowing = await page
      .locator('html, figure td')
      .evaluateAll(
        (all) => all.filter((one) => one.scrollWidth > one.clientWidth).length,
      )
    expect(overflowing, `at ${width} px`).toBe(0)
  }

  const caption = page.locator('figcaption', { hasText: 'adds submit' })
  await caption.evaluate((element) => element.scrollIntoView())
  await page.evaluate('scrollBy(0, 200)')
  expect((await caption.boundingBox())?.y).toBe(0)
  await page.emulateMedia({ media: 'print' })
  expect(
    await page.evaluate(
      "getComputedStyle(document.querySelector('figcaption')).position",
    ),
  ).toBe('static')
  await page.emulateMedia({ media: 'screen' })

  const expanded = page.locator('figure .fold + tbody:visible')
  expect(await expanded.count()).toBe(0)
  await page.locator('.fold button').first().click()
  expect(await expanded.count()).toBe(1)
  await page.locator('#all-lines').check()
  expect(await expanded.count()).toBe(await page.locator('figure .fold').count())
  await page.close()
})

pageTest('steps and new files are accessible in both color schemes', async () => {
  expect((await partsDiff('3.html', '3')).exitCode).toBe(0)
  const page = await browser.newPage()
  await page.goto(pathToFileURL(join(folder, '3.html')).href)
  // The collapsed files have the same markup, and would only slow the check down.
  await page.evaluate("document.querySelector('#rest').replaceChildren()")
  for (const colorScheme of ['light', 'dark'] as const) {
    await page.emulateMedia({ colorScheme })
    expect(await seriousAccessibilityProblems(page), colorScheme).toEqual([])
  }
  await page.close()
})

test.each([2, 3, 4, 5, 6, 7])(
  'part %i shows every changed line, opens on at most 1,200, and has no broken link',
  (n) => {
    const [from, to] = [`part${n - 1}`, `part${n}`]
    const comparison = compareParts(ROOT, from, to)
    const tracked = [from, to].flatMap(
      (part) => git(ROOT, ['-C', part, 'ls-files'])?.match(/.+/g) ?? [],
    )
    expect(comparison.paths).toEqual(expect.arrayContaining(tracked))
    const [{ changed, added }] = splitLesson(comparison)
    const lines = [
      ...changed.map(({ diff }) => diff.addedLines + diff.deletedLines),
      ...added.map((file) => file.lines),
    ]
    expect(lines.length).toBeGreaterThan(1)
    expect(lines.reduce((a, b) => a + b)).toBeLessThanOrEqual(1200)

    writeDiff({ path: '', from, to }, folder)
    const html = readFileSync(join(folder, 'index.html'), 'utf8')
    for (const { path, before, after } of [
      ...comparison.changed,
      ...comparison.added.map(({ path, text }) => ({ path, before: '', after: text })),
      ...comparison.removed.map(({ path, text }) => ({ path, before: text, after: '' })),
    ]) {
      const start = html.indexOf(`<div id="${fileAnchor(path)}">`)
      expectAllChanges(html.slice(start, html.indexOf('</div>', start)), before, after)
      if (GROUPED_FILES.includes(path))
        expectAllChanges(boxesOf(html, path), before, after)
    }

    const steps = html.match(/<section class="step" id="step-.*?<\/section>/gs) ?? []
    expect(steps.length).toBeGreaterThan(1)
    for (const step of steps) expect(step).toMatch(/"sentence".*<figure>.*"ins"/s)
    const [notes = ''] =
      /<section class="notes".*?(<details|<\/section)/s.exec(html) ?? []
    for (const note of notes.split('<p>').slice(1))
      expect(note).toMatch(/href="(#|\.\.\/\.\.\/source\/)/)

    const sitePages = [
      ...listFolder(join(ROOT, 'docs')).map((file) => file.replace(/\.md$/, '')),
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

test('--file limits the page to one file', async () => {
  const args = ['part2', 'part3', '--no-open', '--file', 'raft.ts']
  const { exitCode, output } = await partsDiff('one.html', ...args)
  expect(exitCode).toBe(0)
  expect(output).toContain('part2 → part3: 1 file changed, 0 new, 0 unchanged')
})

test('parts and files can be named in several ways', () => {
  for (const args of [['2', '3'], ['part3'], ['3'], ['./part2/', '3'], []])
    expect(readParts(args, 'part3/src/raft.ts')).toEqual(['part2', 'part3'])
  const comparison = compareParts(ROOT, 'part2', 'part3', GROUPED_FILES)
  for (const part of ['part3', './part2', join(ROOT, 'part3')])
    expect(findFile(comparison, `${part}/src/raft.ts`)).toBe('src/raft.ts')
})

test('bad arguments give a one-line error', async () => {
  const cases: [args: string[], message: string][] = [
    [['part1', 'part99'], 'error: there is no part "part99"; there are part1, part2'],
    [['part1', 'part1'], 'error: part1 and part1 are the same part; name another'],
    [['part1'], 'error: no part comes before part1; try npm run diff'],
    [[], 'error: name one or two parts'],
    [['2', '--file', 'part5/src/raft.ts'], 'to compare in part1 or part2'],
    [['part1', 'part2', '--nope'], "error: unknown option '--nope'"],
    [['part1', 'part2', '--file', 'x.ts'], 'error: there is no file "x.ts"'],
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
