// @module-tag slow
/** The page's facts agree with the simulator, in the gallery's bugs and the parts' scenarios. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import type { Citation } from '../../../src/base/testlog/evidence.ts'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { evidenceOf } from '../../../src/sim/simulator/evidence.ts'
import { citedRow, type EventCitation } from '../../../src/visualizer/facts/citations.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { findBug } from '../bug-logs.ts'
import { Oracle } from './oracle.ts'

/** The bugs that run by default, and a situation that each one must bring about. */
const SAMPLE: Record<string, string> = {
  'votes-per-reply': 'election',
  'half-is-enough': 'election',
  'log-by-length': 'candidate behind',
  'prev-term-unchecked': 'consistency conflict',
  'truncate-always': 'holders',
  'log-not-restored': 'loss crashAfterSync',
  'reply-before-sync': 'loss crashBeforeSync',
  'state-not-replaced': 'restart',
}

/** What the line must have that a citation refers to; null if it cites no single line. */
function citedLine(citation: Citation): object | null {
  const { server, index, term } = Object(citation)
  const fields = {
    election: { event: 'role', role: 'Leader', term },
    vote: { term, state: { votedFor: expect.any(Number) } },
    append: {
      entries: expect.arrayContaining([expect.objectContaining({ index, term })]),
    },
    commit: {
      event: expect.toBeOneOf(['commit', 'snapshot']),
      state: { commitIndex: expect.toSatisfy((commit) => commit >= index) },
    },
    apply: { event: 'apply', index },
    truncate: { state: { lastLogIndex: expect.toSatisfy((last) => last < index) } },
    snapshot: { event: 'snapshot' },
  }[citation.kind as string]
  return fields ? { ...fields, ...(server !== undefined && { server }) } : null
}

for (const { name } of readGallery().bugs) {
  test(`the facts of ${name}`, exhaustiveUnless(name in SAMPLE), async () => {
    const { part, found } = await findBug(name)
    const oracle = new Oracle(false)
    const { error } = await runSchedule(part, found.schedule, (clock) =>
      testLogger(oracle, name, clock),
    )
    const timeline = await oracle.check()
    expect(oracle.seen).toContain(SAMPLE[name] ?? 'start')
    for (const citation of evidenceOf(error)) {
      const expected = citedLine(citation)
      if (!expected) continue
      const row = citedRow(timeline, citation as EventCitation, timeline.rows - 1) ?? -1
      expect(
        JSON.parse(`${oracle.lines[row] ?? null}`),
        JSON.stringify(citation),
      ).toMatchObject(expected)
    }
  })
}

async function checkScenarios(...filters: string[]): Promise<string> {
  const config = join(import.meta.dirname, 'vitest.config.ts')
  const args = ['node_modules/vitest/vitest.mjs', 'run', '--config', config, ...filters]
  return (await execa('node', args, { cwd: ROOT })).stdout
}

test('the facts of a sample of scenarios', async () => {
  const checked = await checkScenarios(
    'part3/test/persistence',
    'part7/test/exactly-once',
    '-t',
    'despite leader crashes|waits for a lagging',
  )
  for (const fact of ['election', 'holders', 'restart', 'applied first'])
    expect(checked).toContain(fact)
})

for (const part of listFolder(ROOT).filter((name) => /^part\d+$/.test(name))) {
  test(`the facts of ${part}’s scenarios`, {
    tags: ['exhaustive'],
    timeout: 1_800_000,
  }, async () => {
    const files = listFolder(join(ROOT, part, 'test'))
      .map((file) => `${part}/test/${file}`)
      .filter(
        (file) =>
          file.endsWith('.test.ts') &&
          /scenario\(|Harness\.create/i.test(readFileSync(join(ROOT, file), 'utf8')),
      )
    expect(await checkScenarios(...files)).toContain('election')
  })
}
