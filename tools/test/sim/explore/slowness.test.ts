import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { CatchUpChecker } from '../../../src/sim/explore/run/catch-up.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import {
  type Schedule,
  SLOW_KINDS,
} from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import type { Simulation } from '../../../src/sim/simulator/simulation.ts'
import { defaultSchedule } from './helpers.ts'

const part2 = await loadPart(await compilePart('part2'))
const part3 = await loadPart(await compilePart('part3'))

const isSlow = ({ kind }: { kind: string }) => SLOW_KINDS.some((slow) => slow === kind)
const seeds = Array.from({ length: 300 }, (_, i) => i + 1)

test('enabling slowdown faults does not change the schedules that get none', () => {
  const { kinds } = generatorOptionsFor(part3, { duration: 5 })
  const faults = kinds.filter((kind) => !isSlow({ kind }))
  const options = generatorOptionsFor(part3, { duration: 5, faults })
  const unchangedSeeds = seeds.filter((seed) => {
    const { commandLength, ...schedule } = defaultSchedule(part3, seed)
    if (commandLength !== undefined) return false
    expect(schedule).toEqual(generateSchedule(seed, options))
    return true
  })
  expect(unchangedSeeds.length).toBeGreaterThan(200)
})

test('slowdowns can be permanent in part 3, but always end in part 2', () => {
  const permanentFaults = (part: typeof part2) =>
    seeds
      .flatMap((seed) => defaultSchedule(part, seed).faults)
      .filter((fault) => isSlow(fault) && fault.forMs === undefined)
  expect(permanentFaults(part3).length).toBeGreaterThan(10)
  expect(permanentFaults(part2)).toEqual([])
})

test('every seed gets a slow link if that is the only fault allowed', () => {
  const options = generatorOptionsFor(part3, {
    duration: 5,
    servers: 3,
    faults: ['slow-link'],
  })
  for (const seed of seeds) {
    const { faults } = generateSchedule(seed, options)
    expect(faults.length).toBeGreaterThan(0)
    expect(faults.every(({ kind }) => kind === 'slow-link')).toBe(true)
  }
})

test('the run waits for a follower to catch up over a permanently slow link', async () => {
  const schedule: Schedule = {
    seed: 1,
    servers: 3,
    durationMs: 2000,
    timeouts: 0,
    faults: [0, 1, 2].flatMap((from) =>
      [0, 1, 2]
        .filter((to) => to !== from)
        .map((to) => {
          return {
            kind: 'slow-link',
            from,
            to,
            bytesPerSecond: 20_000,
            atMs: 0,
          } as const
        }),
    ),
    commandsAtMs: Array.from({ length: 50 }, () => 1500),
    commandLength: 2000,
    file: null,
  }
  const { violation, simulatedMs } = await runSchedule(part3, schedule)
  expect(violation).toBe(null)
  // 100,000 bytes take 5 s.
  expect(simulatedMs).toBeGreaterThan(6500)
})

/** A leader with ten 100-byte entries, an empty follower, and a 1000 bytes/s link. */
function newCatchUp() {
  const entry = { term: 1, command: 'x'.repeat(77) }
  const log = Array.from({ length: 10 }, () => entry)
  const time = { ms: 0 }
  const simulation = {
    clock: { now: () => time.ms },
    view: (id: number) => ({
      firstIndex: 1,
      lastIndex: id === 0 ? log.length : 0,
      entryAt: (index: number) => log[index - 1],
    }),
    history: { appliedBy: () => [] },
    network: {
      slowLink: () => ({ bytesPerSecond: 1000, bytesWaiting: 500, bytesOf: () => 500 }),
    },
    costsOf: () => ({ ofHandling: () => 0, ofWriting: () => 0, ofSync: () => 100 }),
  } as unknown as Simulation
  const catchUp = new CatchUpChecker(simulation, 0, [0, 1])
  const send = (entries: object[]) => {
    const rpc = { id: '1', method: 'AppendEntries', kind: 'request' } as const
    catchUp.noteSent({ ...rpc, from: 0, to: 1, args: { entries } })
  }
  return { catchUp, log, send, time }
}

test('a lagging follower must catch up within twice the transfer time plus 2 s', () => {
  const { catchUp, time } = newCatchUp()
  // 500 + 1010 bytes on the link, and eleven syncs on each of the two servers.
  time.ms = 2000 + 2 * (1500 + 2200)
  expect(catchUp.endsAt).toBeGreaterThanOrEqual(time.ms)
  expect(catchUp.endsAt).toBeLessThan(time.ms + 100)
  catchUp.check()
  time.ms = catchUp.endsAt + 1
  expect(() => catchUp.check()).toThrow('Catching Up: after 9.')
})

test('a lagging follower may be sent at most three times what it is missing', () => {
  const { catchUp, log, send } = newCatchUp()
  // The limit also allows for overhead and for one copy that was already queued.
  // Heartbeats don't count.
  for (let i = 0; i < 5; i += 1) send(log)
  for (let i = 0; i < 100; i += 1) send([])
  catchUp.check()
  send(log)
  expect(() => catchUp.check()).toThrow('Bounded Bytes: server 1 was missing 10')
})

test('entries that the leader appends later raise the limit', () => {
  const { catchUp, log, send } = newCatchUp()
  for (let i = 0; i < 6; i += 1) send(log)
  expect(() => catchUp.check()).toThrow('Bounded Bytes')
  log.push(...log)
  catchUp.check()
})

test('bytes that a reelected leader sent in an earlier term do not count', async () => {
  const part5 = await loadPart(await compilePart('part5'))
  // The leader is deposed while sending a large entry, which is then overwritten.
  const schedule: Schedule = {
    seed: 1260234773,
    servers: 3,
    durationMs: 2676,
    timeouts: 0,
    faults: [
      {
        kind: 'slow-link',
        from: 0,
        to: 1,
        bytesPerSecond: 20_000,
        atMs: 596,
        forMs: 1031,
      },
      { kind: 'slow-link', from: 0, to: 2, bytesPerSecond: 20_000, atMs: 640 },
      { kind: 'disconnect', server: 0, atMs: 1151, forMs: 101 },
      { kind: 'disconnect', server: 1, atMs: 2556, forMs: 146 },
    ],
    commandsAtMs: [747],
    commandLength: 49_812,
    file: null,
  }
  expect((await runSchedule(part5, schedule)).violation).toBe(null)
})
