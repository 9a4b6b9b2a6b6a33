import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import type { Schedule } from '../../../src/sim/explore/schedules/schedule.ts'
import { readVariation } from '../../course/exercise/variations.ts'
import { quote } from '../../support/quote.ts'

const RETRYING_SOURCE = readVariation('retry-immediately').files.get('src/raft.ts') ?? ''

/** A follower misses 40 entries, and returns while messages are duplicated. */
const SCHEDULE: Schedule = {
  seed: 1,
  servers: 3,
  durationMs: 10_000,
  timeouts: 0,
  faults: [
    { kind: 'disconnect', server: 1, fromLeader: true, atMs: 500, forMs: 1_000 },
    { kind: 'duplication', chance: 0.5, atMs: 1_500, forMs: 3_000 },
  ],
  commandsAtMs: Array.from({ length: 40 }, (_, i) => 600 + i),
  file: null,
}

async function violationOf(text: string) {
  const code = await compilePart('part2', { path: 'part2/src/raft.ts', text })
  return (await runSchedule(await loadPart(code), SCHEDULE)).violation
}

test('immediate retries multiplied by duplicates are not a violation', async () => {
  expect(await violationOf(RETRYING_SOURCE)).toBeNull()
})

test('a leader that sends again after every reply violates Bounded Work', {
  tags: 'slow',
}, async () => {
  const loopingSource = RETRYING_SOURCE.replace(
    quote('part2', 'this.noteProgress(peer, matchIndex, matchIndex + 1)'),
    '$&; this.sendAppendEntries(peer)',
  )
  expect(await violationOf(loopingSource)).toMatchObject({ invariant: 'Bounded Work' })
})
