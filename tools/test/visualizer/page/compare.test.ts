// @module-tag slow
// @module-tag real-time
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect } from 'vitest'
import { compareRuns } from '../../../src/visualizer/command/compare.ts'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest as test } from '../../support/page-test.ts'
import { currentLeader, realLog } from '../real-logs.ts'
import { browser, pageDir, textOf, usePageFixture } from './page-fixture.ts'

usePageFixture()

/** Submits two commands. With seed 8 the second one differs and the test fails. */
function logForSeed(seed: number, name = 'two commands'): string {
  const error = seed === 8 ? new Error('server 2 lacks <b>') : undefined
  return realLog({ test: name, seed, ...(error && { error }) }, (simulation) => {
    simulation.advance(500)
    simulation.submit(currentLeader(simulation), 'a')
    simulation.advance(100)
    simulation.submit(currentLeader(simulation), seed === 7 ? 'b' : '<b>')
    simulation.advance(300)
  })
}

function writeLog(name: string, log: string): string {
  const file = join(pageDir, name)
  writeFileSync(file, log)
  return file
}

describe('comparing two runs', () => {
  test('shows them side by side at the first difference', async () => {
    const logs = [
      writeLog('a.log', logForSeed(7)),
      writeLog('b.log', logForSeed(8)),
    ] as const
    const { file, differences } = await compareRuns({
      logs,
      outDir: join(pageDir, 'ab'),
    })
    expect(differences.map(({ what, a, b }) => [what, a.text, b.text])).toEqual([
      [
        'First differing event',
        expect.stringMatching(/^Server 1: times out after \d+ ms with no leader$/),
        expect.stringMatching(/^Server 0: times out after \d+ ms with no leader$/),
      ],
      ['Leaders', 'Server 1 leads term 1', 'Server 0 leads term 1'],
      ['Applied entries', 'entry 2: b', 'entry 2: <b>'],
      ['Result', 'pass', 'fail: server 2 lacks <b>'],
    ])
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } })
    const errors: string[] = []
    page.on('console', (line) => line.type() === 'error' && errors.push(line.text()))
    await page.goto(pathToFileURL(file).href)
    const [a, b] = ['Run A', 'Run B'].map((title) =>
      page.frameLocator(`[title="${title}"]`),
    )
    const selectedText = async (frame: typeof a) => {
      const row = frame?.locator('.row[aria-selected=true]')
      await row?.waitFor()
      return row ? textOf(row) : ''
    }
    expect(await selectedText(a)).toContain('Server 1 times out')
    expect(await selectedText(b)).toContain('Server 0 times out')
    expect(await textOf(page.locator('thead'))).toContain('b.log')
    await page.getByRole('button', { name: 'Applied entries' }).click()
    await a?.locator('.row[aria-selected=true]', { hasText: 'entry 2: b' }).waitFor()
    await b?.locator('.row[aria-selected=true]', { hasText: 'entry 2: <b>' }).waitFor()
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    expect(errors).toEqual([])
    await page.close()
  })

  test('finds no difference in identical runs, and finds where a log is truncated', async () => {
    const complete = writeLog('whole.log', logForSeed(7))
    const lines = logForSeed(7).split('\n')
    const truncated = writeLog('cut.log', lines.slice(0, 60).join('\n'))
    const outDir = join(pageDir, 'same')
    const same = await compareRuns({ logs: [complete, complete], outDir })
    expect(same.differences).toEqual([])
    const slower = writeLog(
      'slower.log',
      logForSeed(7).replace(/after \d+ ms/, 'after 9 ms'),
    )
    const timingOnly = await compareRuns({ logs: [complete, slower], outDir })
    expect(timingOnly.differences).toEqual([])
    const { differences } = await compareRuns({ logs: [complete, truncated], outDir })
    const [first] = differences
    expect(first?.a.row).toBe(60)
    expect(first?.b).toEqual({ text: 'no more events', row: 59 })
    expect(differences.at(-1)?.b.text).toBe('unfinished')
  })

  test('requires exactly one test that both logs share', async () => {
    const [a, b] = [
      writeLog('x.log', logForSeed(7, 'x')),
      writeLog('y.log', logForSeed(7, 'y')),
    ]
    const outDir = join(pageDir, 'none')
    await expect(compareRuns({ logs: [a, b], outDir })).rejects.toThrow(
      /x\.log and .*y\.log have no matching test in common/,
    )
    const both = writeLog('both.log', logForSeed(7, 'x') + logForSeed(7, 'y'))
    await expect(compareRuns({ logs: [both, both], outDir })).rejects.toThrow(
      /Pick one with --test:\n {2}x\n {2}y/,
    )
    const chosen = await compareRuns({ logs: [both, b], outDir, testPattern: 'y' })
    expect(chosen.pages[0].test).toBe('y')
  })
})
