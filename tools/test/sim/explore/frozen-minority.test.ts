// @module-tag slow
import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { caseSchema } from '../../../src/sim/explore/case-schema.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { describeSchedule } from '../../../src/sim/explore/schedules/describe.ts'
import type { Schedule } from '../../../src/sim/explore/schedules/schedule.ts'
import { loadEditedPart } from './helpers.ts'

const NO_FAULTS: Schedule = {
  seed: 1,
  servers: 5,
  durationMs: 500,
  timeouts: 0,
  faults: [],
  commandsAtMs: [],
  file: null,
}

test.each(['part4', 'part5', 'part7'])(
  'a client that waits for a frozen server is a violation in %s',
  async (name) => {
    const part = await loadPart(await compilePart(name))
    const hedgeDelay = /(?<=const HEDGE_AFTER_MS = ).*/
    const unhedgedPart = await loadEditedPart(name, 'kv/hedger.ts', hedgeDelay, '1e6')
    for (const freezes of ['leader', 'followers'] as const) {
      const schedule = { ...NO_FAULTS, freezes }
      expect((await runSchedule(part, schedule)).violation).toBeNull()
      const { violation } = await runSchedule(unhedgedPart, schedule)
      expect(violation?.message).toMatch(/^Availability: only a minority is frozen/)
    }
  },
)

test('a schedule with a frozen minority can be described and saved', () => {
  const schedule = { ...NO_FAULTS, freezes: 'leader' } as const
  expect(describeSchedule(schedule).at(-1)).toContain('with the leader freezes')
  const violation = { invariant: 'an invariant', message: 'it broke', atMs: 1 }
  const savedCase = { part: 'part5', foundWithSeed: 1, violation, schedule }
  expect(caseSchema.parse(savedCase)).toEqual(savedCase)
})
