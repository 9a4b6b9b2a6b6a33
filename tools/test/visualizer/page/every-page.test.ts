// @module-tag slow
// @module-tag real-time
/** The first screen of every gallery bug, and of every scenario in part 7. */
import { createReadStream, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { writeTimeline } from '../../../src/sim/explore/timeline.ts'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { findConflict } from '../../../src/visualizer/narrative/conflict.ts'
import { pageTest as test } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { logBug } from '../bug-logs.ts'
import { readPage } from '../logs.ts'
import { open, pageDir, textOf, usePageFixture } from './page-fixture.ts'

usePageFixture()

const viewport = { width: 1280, height: 800 }
const SAMPLE = ['votes-kept', 'reads-beside-log', 'same-timeout', 'checksum-unchecked']

async function checkFirstScreen(page: Page): Promise<void> {
  const name = await page.title()
  const banners = page.locator('.banner :is(.failure, .findings)')
  expect.soft(await banners.count(), name).toBeLessThanOrEqual(1)
  for (const part of ['header', '.run-summary', '.table', '.logs'])
    expect.soft(await textOf(page.locator(part)), name).not.toMatch(/\{"\w+":.*"\w+":/)
  const clipped = await page
    .locator(
      'header, h1, .facts, .failure, .findings, .table .head .cell, .row[aria-selected=true][data-failure] :is(.sentence, .lines)',
    )
    .evaluateAll((all) =>
      all
        .filter(
          (box) =>
            box.scrollHeight > box.clientHeight + 1 ||
            box.scrollWidth > box.clientWidth + 1,
        )
        .map((box) => box.textContent),
    )
  expect.soft(clipped, name).toEqual([])
  const { rows, overflow } = await page.locator('.table').evaluate((table) => {
    const heightOf = (selector: string) =>
      table.querySelector(selector)?.getBoundingClientRect().height ?? 0
    const room = table.clientHeight - heightOf('.head')
    return {
      rows: room / heightOf('.row'),
      overflow: table.scrollWidth - table.clientWidth,
    }
  })
  expect.soft(rows, name).toBeGreaterThanOrEqual(8)
  expect.soft(overflow, name).toBeLessThanOrEqual(4)
}

for (const { name } of readGallery().bugs) {
  test(
    `the page of ${name} shows its evidence`,
    exhaustiveUnless(SAMPLE.includes(name)),
    async () => {
      const log = await logBug(name, join(pageDir, name))
      const url = await writeTimeline(log, join(pageDir, name))
      const { timeline } = await readPage(new URL(url))
      const { events, notes } = findConflict(timeline)
      const kinds = timeline.header.evidence?.citations.map(({ kind }) => kind) ?? []
      const hasNoEvent = kinds.includes('stall') || kinds.includes('file')
      expect((hasNoEvent ? notes : events).length).toBeGreaterThan(0)
      const page = await open(url, { viewport })
      await checkFirstScreen(page)
      expect(await page.locator('.conflict li').count()).toBe(events.length)
      expect(await textOf(page.locator('.facts'))).toContain(
        /seed \d+/.exec(await page.title())?.[0],
      )
    },
  )
}

const scenarioFiles = listFolder(join(ROOT, 'part7/test')).filter(
  (file) =>
    file.endsWith('.test.ts') &&
    /scenario\(|Harness\.create/i.test(
      readFileSync(join(ROOT, 'part7/test', file), 'utf8'),
    ),
)

test('the page of a scenario with 7 servers and 26 clients fits', async () => {
  await checkScenarios('membership.test.ts', 'grows to seven and back')
})

for (const file of scenarioFiles) {
  test(
    `the pages of part 7’s ${file} fit`,
    { tags: ['exhaustive'], timeout: 600_000 },
    () => checkScenarios(file, ''),
  )
}

async function checkScenarios(file: string, pattern: string): Promise<void> {
  const log = join(pageDir, `${file} ${pattern}`, 'run.log')
  await execa(
    'node',
    ['node_modules/vitest/vitest.mjs', 'run', `part7/test/${file}`, '-t', pattern],
    {
      cwd: ROOT,
      env: { RAFT_LOG: log, RAFT_SEED: '1', RAFT_TESTS: '' },
    },
  )
  // Our own code traces every change, so the simulator has nothing to add.
  const { stdout } = await execa('grep', ['-m1', '"untraced"', log], { reject: false })
  expect(stdout).toBe('')
  const inputs = [{ name: log, stream: createReadStream(log) }]
  const { pages } = await writeTimelines({ inputs, outDir: dirname(log) })
  // Some of these logs take hundreds of megabytes.
  rmSync(log)
  expect(pages.length).toBeGreaterThan(0)
  for (const { file } of pages) {
    const page = await open(pathToFileURL(file).href, { viewport })
    await checkFirstScreen(page)
    await page.close()
  }
}
