import { expect, test } from 'vitest'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import {
  describeSchedule,
  describeScheduleSize,
} from '../../../src/sim/explore/schedules/describe.ts'
import type { Schedule } from '../../../src/sim/explore/schedules/schedule.ts'
import { shrink } from '../../../src/sim/explore/shrink.ts'
import { findFailingSeed } from './helpers.ts'

/** A small budget keeps the tests fast. */
const MAX_EVENTS = 300_000

test('a shrunk schedule is smaller and violates the same invariant', {
  tags: 'slow',
}, async () => {
  for (const bug of ['half-is-enough', 'vote-not-saved', 'damage-skipped']) {
    const { part, schedule, violation } = await findFailingSeed(bug, 100)
    const shrunk = await shrink(part, schedule, violation, MAX_EVENTS)
    expect(shrunk.violation.invariant).toBe(violation.invariant)
    expect((await runSchedule(part, shrunk.schedule)).violation).toEqual(
      shrunk.violation,
    )
    expect(shrunk.schedule.servers).toBeLessThanOrEqual(schedule.servers)
    expect(shrunk.schedule.faults.length).toBeLessThanOrEqual(2)
    expect(shrunk.schedule.commandsAtMs.length).toBeLessThanOrEqual(1)
    expect(shrunk.schedule.durationMs).toBeLessThan(schedule.durationMs)
    // With nothing left to remove, it stops long before the budget runs out.
    const again = await shrink(part, shrunk.schedule, shrunk.violation, MAX_EVENTS)
    expect(again.tries, bug).toBeLessThan(100)
  }
})

test('the half-is-enough bug shrinks to two servers and no faults', async () => {
  const { part, schedule, violation } = await findFailingSeed('half-is-enough', 100)
  const shrunk = (await shrink(part, schedule, violation, MAX_EVENTS)).schedule
  expect({ servers: shrunk.servers, faults: shrunk.faults }).toEqual({
    servers: 2,
    faults: [],
  })
})

test('shrinking a minimal schedule changes nothing', async () => {
  const { part, schedule, violation } = await findFailingSeed('half-is-enough', 100)
  const shrunk = await shrink(part, schedule, violation, MAX_EVENTS)
  const reshrunk = await shrink(part, shrunk.schedule, shrunk.violation, MAX_EVENTS)
  expect(reshrunk.schedule.faults).toEqual(shrunk.schedule.faults)
  expect(reshrunk.schedule.servers).toBe(shrunk.schedule.servers)
})

test('a schedule is described with one line per fault', () => {
  const schedule = {
    seed: 1,
    servers: 3,
    durationMs: 900,
    timeouts: 0,
    faults: [
      {
        kind: 'crash',
        server: 0,
        fromLeader: true,
        atMs: 300,
        forMs: 20,
        moment: { on: 'vote' },
      },
      { kind: 'loss', atMs: 400, forMs: 100, chance: 0.25 },
    ],
    commandsAtMs: [350],
    file: null,
  } as const
  expect(describeScheduleSize(schedule)).toBe('3 servers, 2 faults, 1 command, 900 ms')
  expect(describeSchedule(schedule)).toEqual([
    'at 300 ms the leader crashes after its next vote, and restarts 20 ms later',
    'at 400 ms 25% of messages are dropped, for 100 ms',
    'at 900 ms the faults stop',
  ])
})

test('slowdown faults are described with their rates', () => {
  const machineSpeed = { bytesPerSecond: 90_000, entriesPerSecond: 1_000 }
  const slowMachine = { kind: 'slow-machine', speed: machineSpeed }
  const slowDisk = { kind: 'slow-disk', speed: { bytesPerSecond: 50_000, syncMs: 9 } }
  const schedule = {
    seed: 1,
    servers: 3,
    durationMs: 900,
    timeouts: 0,
    faults: [
      {
        kind: 'slow-link',
        from: 0,
        to: 1,
        bytesPerSecond: 40_000,
        fromLeader: true,
        atMs: 10,
      },
      { ...slowMachine, server: 1, atMs: 20, forMs: 300 },
      { ...slowDisk, server: 2, atMs: 30 },
    ],
    commandsAtMs: [350],
    commandLength: 2000,
    file: null,
  } as Schedule
  expect(describeSchedule(schedule)).toEqual([
    'each command has 2000 characters',
    'at 10 ms the link from the leader to server (leader + 1) slows to 40,000 bytes/s, indefinitely',
    'at 20 ms server 1 slows to 90,000 bytes/s and 1,000 entries/s, for 300 ms',
    'at 30 ms the disk on server 2 slows to 50,000 bytes/s and 9 ms per fsync, indefinitely',
    'at 900 ms the faults stop',
  ])
})
