import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pino } from 'pino'
import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import {
  FAULT_KINDS,
  type Schedule,
} from '../../../src/sim/explore/schedules/schedule.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import {
  inTempDirectory,
  reusingTempDirectories,
  runWalScenario,
  type WalScenario,
} from '../../../src/sim/explore/storage/wal-scenario.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'
import { defaultSchedule, findFailingSeed } from './helpers.ts'

const part1 = await loadPart(await compilePart('part1'))
const part3 = await loadPart(await compilePart('part3'))
/** Supports membership changes. */
const part7 = await loadPart(await compilePart('part7'))

/** An empty schedule for tests to extend. */
const NO_FAULTS: Schedule = {
  seed: 1,
  servers: 3,
  durationMs: 2000,
  timeouts: 0,
  faults: [],
  commandsAtMs: [],
  file: null,
}

async function logOf(part: Part, schedule: Schedule): Promise<string> {
  let text = ''
  const stream = {
    write(line: string) {
      text += line
    },
  }
  await runSchedule(part, schedule, (clock) => testLogger(stream, 'a test', clock))
  return text
}

function faultsIn(log: string): object[] {
  const lines = log.trimEnd().split('\n')
  return lines.map((line) => JSON.parse(line).fault).filter(Boolean)
}

test('a seed produces the same log byte for byte, even after a JSON round trip', async () => {
  for (let seed = 1; seed <= 2; seed += 1) {
    const schedule = defaultSchedule(part3, seed, 1)
    const log = await logOf(part3, schedule)
    expect(log.length).toBeGreaterThan(10_000)
    expect(await logOf(part3, defaultSchedule(part3, seed, 1))).toBe(log)
    expect(await logOf(part3, JSON.parse(JSON.stringify(schedule)))).toBe(log)
  }
})

test('different seeds produce different schedules', () => {
  expect(defaultSchedule(part3, 1)).not.toEqual(defaultSchedule(part3, 2))
})

test('logging does not change the outcome of a run', async () => {
  const schedule = defaultSchedule(part3, 3, 1)
  const silent = await runSchedule(part3, schedule)
  const logged = await runSchedule(part3, schedule, () =>
    pino({ level: 'info' }, { write() {} }),
  )
  expect(logged).toEqual(silent)
})

test('schedules use only the requested faults and cluster size', () => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const options = generatorOptionsFor(part3, {
      duration: 2,
      servers: 4,
      faults: ['loss', 'pause'],
    })
    const { servers, durationMs, faults, file } = generateSchedule(seed, options)
    expect({ servers, durationMs, file }).toEqual({
      servers: 4,
      durationMs: 2000,
      file: null,
    })
    for (const { kind } of faults) expect(['loss', 'pause']).toContain(kind)
  }
})

test('the seeds cover every fault kind and cluster size', () => {
  const kinds = new Set<string>()
  const sizes = new Set<number>()
  for (let seed = 1; seed <= 300; seed += 1) {
    const { servers, faults, file } = defaultSchedule(part3, seed)
    const membershipFaults = defaultSchedule(part7, seed).faults
    for (const { kind } of [...faults, ...membershipFaults]) kinds.add(kind)
    if (file) kinds.add('file')
    sizes.add(servers)
  }
  expect([...kinds].sort()).toEqual([...FAULT_KINDS].sort())
  expect([...sizes].sort()).toEqual([1, 2, 3, 4, 5, 6, 7])
})

test('a part without storage is never crashed', () => {
  expect(generatorOptionsFor(part1, { duration: 5 }).kinds).not.toContain('crash')
  expect(() => generatorOptionsFor(part1, { duration: 5, faults: ['crash'] })).toThrow(
    'cannot survive crash',
  )
})

test('a crash fires at its trigger write, and the server restarts', async () => {
  const log = await logOf(part3, {
    ...NO_FAULTS,
    faults: [
      {
        kind: 'crash',
        server: 1,
        atMs: 0,
        forMs: 70,
        moment: { on: 'write', count: 1 },
      },
    ],
  })
  const crash = expect.objectContaining({ kind: 'crash', peer: 1 })
  const restart = expect.objectContaining({ kind: 'restart', peer: 1 })
  expect(faultsIn(log)).toEqual([crash, restart])
})

test('fromLeader makes server IDs relative to the leader', async () => {
  const log = await logOf(part3, {
    ...NO_FAULTS,
    faults: [
      { kind: 'disconnect', server: 0, fromLeader: true, atMs: 1000, forMs: 100 },
    ],
  })
  const lines = log
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  const leader = lines.find(({ event, role }) => event === 'role' && role === 'Leader')
  const fault = lines.find(({ event }) => event === 'fault').fault
  expect(fault).toEqual({ kind: 'disconnect', peer: leader.server })
})

test('a majority must make progress without the permanently isolated servers', async () => {
  const isolate = (server: number) =>
    ({ kind: 'disconnect', server, atMs: 100 }) as const
  const log = await logOf(part3, {
    ...NO_FAULTS,
    servers: 5,
    faults: [isolate(0), isolate(3), isolate(4)],
  })
  const faults = faultsIn(log)
  // A majority is reconnected first, and the rest once it has made progress.
  expect(
    faults.filter((fault) => 'kind' in fault && fault.kind === 'reconnect'),
  ).toEqual([
    { kind: 'reconnect', peer: 4 },
    { kind: 'reconnect', peer: 0 },
    { kind: 'reconnect', peer: 3 },
  ])
})

test('an exception in a server is a violation that includes the error', async () => {
  const { violation } = await findFailingSeed('commit-beyond-log', 100)
  expect(violation.invariant).toBe('No Exceptions')
  expect(violation.message).toContain('TypeError')
})

test('servers that send messages endlessly are stopped', { tags: 'slow' }, async () => {
  const { violation } = await findFailingSeed('endless-retransmission', 100)
  expect(violation.invariant).toBe('Bounded Work')
})

test('failing to recover is a violation that lists each server’s state', async () => {
  const { violation } = await findFailingSeed('next-not-moved', 100)
  expect(violation.invariant).toBe('Availability')
  expect(violation.message).toMatch(
    /server 0 is (Leader|Follower) in term \d+, committed/,
  )
})

test('an unstable leader is a violation', async () => {
  const { violation } = await findFailingSeed('heartbeats-once', 100)
  expect(violation.message).toMatch(/within 400 ms it is|did not last for 150 ms/)
})

test('the write-ahead log handles every file fault', { tags: 'slow' }, () => {
  const { openFile } = part3.storage as NonNullable<Part['storage']>
  const steps: WalScenario['steps'] = [
    { kind: 'vote', term: 1, votedFor: 0 },
    { kind: 'entry', index: 1, term: 1 },
    { kind: 'sync' },
    { kind: 'entry', index: 2, term: 1 },
    { kind: 'entry', index: 1, term: 1 },
  ]
  for (let fraction = 0; fraction < 1; fraction += 0.01) {
    runWalScenario(openFile, { steps, trouble: { kind: 'torn', share: fraction } })
    runWalScenario(openFile, { steps, trouble: { kind: 'sectors', shares: [fraction] } })
    runWalScenario(openFile, { steps, trouble: { kind: 'damage', share: fraction } })
    runWalScenario(openFile, { steps, trouble: { kind: 'zeros', share: fraction } })
  }
  for (const kind of ['power', 'killed', 'failure', 'second'] as const) {
    runWalScenario(openFile, { steps, trouble: { kind } })
  }
})

test('a reused temp directory starts empty and is removed at the end', async () => {
  const useDirectory = () =>
    inTempDirectory((directory) => {
      expect(readdirSync(directory)).toEqual([])
      mkdirSync(join(directory, 'server'))
      writeFileSync(join(directory, 'server/log'), 'x')
      return directory
    })
  const directories = await reusingTempDirectories(async () => [
    useDirectory(),
    useDirectory(),
  ])
  expect(new Set(directories).size).toBe(1)
  expect(
    [...directories, useDirectory()].some((directory) => existsSync(directory)),
  ).toBe(false)
})

test('a follower that loses its last entry must not cause a request storm', {
  tags: 'slow',
}, async () => {
  const schedule = { ...NO_FAULTS, commandsAtMs: [500], forgets: true }
  expect((await runSchedule(part3, schedule)).violation).toBeNull()
  expect(faultsIn(await logOf(part3, schedule))).toContainEqual(
    expect.objectContaining({ kind: 'forget' }),
  )
  const { violation } = await findFailingSeed('hurries-who-forgot', 100)
  expect(violation.message).toMatch(/^Bounded Work: server \d has lost its last entry/)
})

test('leadership transfers overlap with membership changes', () => {
  const overlapping = Array.from(
    { length: 100 },
    (_, seed) => defaultSchedule(part7, seed).faults,
  )
    .map((faults) => faults.map(({ kind, atMs }) => ({ kind, atMs })))
    .filter((faults) =>
      faults.some(
        (fault) =>
          fault.kind === 'transfer' &&
          faults.some(
            ({ kind, atMs }) =>
              kind.endsWith('-server') && fault.atMs >= atMs && fault.atMs - atMs <= 50,
          ),
      ),
    )
  expect(overlapping.length).toBeGreaterThan(5)
})
