// @module-tag slow
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { beforeEach, expect, test, vi } from 'vitest'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { saveCase } from '../../../src/sim/explore/case.ts'
import { type ExploreOptions, shardSeedRange } from '../../../src/sim/explore/options.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { runHere } from '../../support/run-here.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { findFailingSeed } from './helpers.ts'

const directory = sharedTempFolder()

const EMPTY_SCHEDULE = {
  seed: 1,
  servers: 3,
  durationMs: 1000,
  timeouts: 0,
  faults: [],
  commandsAtMs: [],
  file: null,
}

// Both commands replace the console, and remove their temporary files only on exit.
const { console } = globalThis
beforeEach(() => {
  vi.stubEnv('TMPDIR', directory)
  return () => {
    vi.unstubAllEnvs()
    globalThis.console = console
  }
})

function run(program: 'explore' | 'gallery', ...args: string[]) {
  return runHere(`tools/src/sim/${program}/cli.ts`, ...args)
}

test('explore runs the seeds and reports its throughput', async () => {
  const { exitCode, stdout, stderr } = await run('explore', 'part1', '--seeds', '50')
  expect(stderr).toBe('')
  expect(exitCode).toBe(0)
  expect(stdout).toMatch(/^part1: 50 seeds, no violations\n/)
  expect(stdout).toMatch(/per CPU second: [\d,]+ s simulated, [\d,]+ events/)
})

test('explore --json prints a single object', async () => {
  const args = ['part2', '--seeds', '30', '--from', '7', '--servers', '3', '--json']
  const { exitCode, stdout } = await run('explore', ...args)
  expect(exitCode).toBe(0)
  expect(JSON.parse(stdout)).toMatchObject({ part: 'part2', seeds: 30, violations: [] })
})

test.each([
  [['part9'], 'there is no part9/test/lab.ts'],
  [[], 'name the part to explore'],
  [
    ['part1', '--faults', 'earthquake'],
    'It must be a comma-separated subset of crash,pause,',
  ],
  [['part1', '--shard', '4/3'], 'It must have the form i/n'],
  [['part1', '--merge', 'a.json'], 'shard files already name the part'],
  [['--merge', 'package.json'], 'package.json was not written by explore --out'],
  [['--replay', 'no-such-file.json'], 'cannot read no-such-file.json'],
])('explore %j fails with a clear error', async (args, message) => {
  const { exitCode, stdout, stderr } = await run('explore', ...args)
  expect(exitCode).toBe(2)
  expect(stdout).toBe('')
  expect(stderr).toContain(message)
  expect(stderr).not.toMatch(/\n\s+at /)
})

test('a saved case replays with the same violation', async () => {
  const { schedule, seed, violation } = await findFailingSeed('half-is-enough', 100)
  const file = join(directory, 'case.json')
  const bugName = 'half-is-enough'
  await saveCase(file, {
    part: 'part1',
    mistake: bugName,
    foundWithSeed: seed,
    violation,
    schedule,
  })
  const args = ['--replay', file, '--no-open', '--out-dir', directory]
  const { exitCode, stdout } = await run('explore', ...args)
  expect(stdout).toContain(violation.message)
  expect(exitCode).toBe(1)
})

test.each([
  ['is missing most fields', { part: 'part1', schedule: { seed: 1 } }],
  ['would never end', { part: 'part1', schedule: { ...EMPTY_SCHEDULE, servers: 1e9 } }],
  [
    'has an unknown fault kind',
    {
      part: 'part1',
      schedule: { ...EMPTY_SCHEDULE, faults: [{ atMs: 1, kind: 'quake' }] },
    },
  ],
])('a case that %s is rejected', async (_what, savedCase) => {
  const file = join(directory, 'other.json')
  writeFileSync(file, JSON.stringify(savedCase))
  const { exitCode, stderr } = await run('explore', '--replay', file)
  expect(exitCode).toBe(2)
  expect(stderr).toContain(`error: ${file} is not a valid explorer case: `)
})

test('gallery run finds a bug, shrinks it and writes its timeline', async () => {
  const args = ['run', 'second-vote', '--no-open', '--out-dir', directory]
  const { exitCode, stdout } = await run('gallery', ...args)
  expect(exitCode).toBe(0)
  expect(stdout).toContain('One Vote per Term: server ')
  expect(stdout).toMatch(/Timeline: file:\S+second-vote\S*\.html/)
})

test('gallery run fails if the bug is not found', async () => {
  const args = ['run', 'figure-8', '--seeds', '1', '--json']
  const { exitCode, stdout } = await run('gallery', ...args)
  expect(exitCode).toBe(1)
  expect(JSON.parse(stdout)).toEqual({
    name: 'figure-8',
    found: false,
    seeds: 1,
    invariant: null,
  })
})

test('gallery run --all reports every bug, and fails if it misses one', async () => {
  const searchArgs = [
    '--seeds',
    '1',
    '--duration',
    '0.1',
    '--faults',
    'pause',
    '--jobs',
    '1',
  ]
  const { exitCode, stdout } = await run('gallery', 'run', '--all', ...searchArgs)
  const { bugs } = readGallery()
  expect(exitCode).toBe(1)
  for (const { name } of bugs) expect(stdout).toContain(`\n${name} `)
  expect(stdout).toMatch(/^heartbeats-once +1 {2}Availability$/m)
  expect(stdout).toMatch(/^figure-8 +1 {2}NOT FOUND$/m)
  expect(stdout).toContain(` of ${bugs.length} bugs found`)
})

test('gallery rejects an unknown bug name', async () => {
  const { exitCode, stderr } = await run('gallery', 'show', 'no-such-thing')
  expect(exitCode).toBe(2)
  expect(stderr).toBe(
    'error: the gallery has no "no-such-thing"; see npm run gallery -- list\n',
  )
})

test('merged shards report the same results as a single run', async () => {
  const searchArgs = ['part2', '--seeds', '31', '--from', '7', '--servers', '3']
  const shards = [1, 2, 3].map((i) => ({ i, file: join(directory, `share-${i}.json`) }))
  for (const { i, file } of shards) {
    await run(
      'explore',
      ...searchArgs,
      '--jobs',
      '1',
      '--shard',
      `${i}/3`,
      '--out',
      file,
    )
  }
  const files = shards.map(({ file }) => file)
  const merged = await run('explore', '--json', '--merge', ...files.toReversed())
  const unsharded = await run('explore', ...searchArgs, '--json')
  const summary = ({ stdout }: { stdout: string }) => {
    const { part, seeds, events, simulatedSeconds, reached, violations } =
      JSON.parse(stdout)
    return { part, seeds, events, simulatedSeconds, reached, violations }
  }
  expect(summary(merged)).toEqual(summary(unsharded))
  expect(merged.exitCode).toBe(0)
})

test('merging shards reports the lowest failing seed', async () => {
  const searchOptions = {
    part: 'part1',
    seeds: 40,
    from: 1,
    duration: 5,
    keepGoing: false,
    servers: null,
    faults: null,
  }
  const shardResult = (seed: number) => {
    const violation = { invariant: 'Comes to an End', message: 'a loop', atMs: 1 }
    const tally = { seeds: 20, simulatedMs: 1000, events: 10, reached: {} }
    const times = { beganAt: 1000 * seed, seconds: 1, coreSeconds: 1 }
    return { tally: { ...tally, found: [{ seed, violation }] }, times }
  }
  const files = [9, 33].map((seed, i) => {
    const file = join(directory, `found-${seed}.json`)
    const shard = { index: i + 1, count: 2 }
    writeFileSync(
      file,
      JSON.stringify({
        of: 'explore',
        asked: searchOptions,
        shard,
        found: shardResult(seed),
      }),
    )
    return file
  })
  const { exitCode, stdout } = await run('explore', '--json', '--merge', ...files)
  expect(exitCode).toBe(1)
  const replay = 'npm run explore -- part1 --seeds 1 --from 9'
  expect(JSON.parse(stdout)).toMatchObject({
    seeds: 40,
    // From the start of the first shard to the end of the second.
    seconds: 25,
    // An earlier release wrote these shards.
    violations: [{ seed: 9, replay, invariant: 'Termination' }],
  })
})

test('shards cover every seed exactly once', () => {
  const arbitraries = {
    from: fc.nat(1000),
    seeds: fc.nat(500),
    count: fc.integer({ min: 1, max: 20 }),
  }
  fc.assert(
    fc.property(fc.record(arbitraries), ({ from, seeds, count }) => {
      fc.pre(seeds >= count)
      let next = from
      for (let index = 1; index <= count; index += 1) {
        const options = { from, seeds, shard: { index, count } }
        const range = shardSeedRange(options as ExploreOptions)
        expect(range.from).toBe(next)
        next += range.seeds
      }
      expect(next).toBe(from + seeds)
    }),
    seeded(100),
  )
})
