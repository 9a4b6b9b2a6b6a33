// @module-tag slow
/** Misbehaving parts, case files and systems that the explorer must handle. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { readCase, saveCase } from '../../../src/sim/explore/case.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import {
  Explorer,
  TERMINATION_INVARIANT,
} from '../../../src/sim/explore/workers/explorer.ts'
import { makePipe } from '../../support/pipe.ts'
import { run, toolCommand } from '../../support/start-command.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { defaultSchedule } from './helpers.ts'

const directory = sharedTempFolder()

const RAFT_FILE = 'part1/src/raft.ts'
const SOURCE = readFileSync(join(ROOT, RAFT_FILE), 'utf8')

/** Compiles part 1 with a snippet that runs whenever an election starts. */
function compileWithInjected(snippet: string): Promise<string> {
  const head = /private startElection\(\): void \{/
  const text = SOURCE.replace(head, (line) => `${line}\n${snippet}`)
  expect(text).not.toBe(SOURCE)
  return compilePart('part1', { path: RAFT_FILE, text })
}

interface SearchOptions {
  readonly seeds: number
  readonly keepGoing?: boolean
  readonly seconds?: number
}

async function exploreWithInjected(snippet: string, options: SearchOptions) {
  const { seeds, keepGoing = false, seconds = 60 } = options
  const code = await compileWithInjected(snippet)
  const generatorOptions = generatorOptionsFor(await loadPart(code), { duration: 1 })
  const explorer = await Explorer.create(2, { seconds, megabytes: 100 })
  try {
    return await explorer.search({
      code,
      from: 1,
      seeds,
      generatorOptions,
      keepGoing,
    })
  } finally {
    await explorer.close()
  }
}

describe('a part', () => {
  test('that hangs is reported with its seed', async () => {
    const { found, seeds } = await exploreWithInjected('for (;;) {}', {
      seeds: 40,
      seconds: 1.5,
    })
    // The second worker's failure, at seed 21, isn't counted.
    expect(seeds).toBe(1)
    expect(found.map(({ seed, violation }) => [seed, violation.invariant])).toEqual([
      [1, TERMINATION_INVARIANT],
    ])
    expect(found[0]?.violation.message).toContain('after 1.5 s of CPU time')
  })

  test('that hangs on some seeds still runs the others', async () => {
    const snippet = 'if (this.currentTerm > 4) for (;;) {}'
    const { found, seeds } = await exploreWithInjected(snippet, {
      seeds: 6,
      keepGoing: true,
      seconds: 1.5,
    })
    expect(seeds).toBe(6)
    expect(found.length).toBeGreaterThan(0)
    expect(found.length).toBeLessThan(6)
  })

  test('that runs out of memory is reported like a hang', async () => {
    // Node 24 cannot stop every loop that does nothing but fill an array.
    const snippet =
      'const all = new Map(); for (let i = 0; ; i += 1) all.set(i, new Array(100).fill(0.5))'
    const { found } = await exploreWithInjected(snippet, { seeds: 1 })
    expect(found[0]?.violation).toMatchObject({
      invariant: TERMINATION_INVARIANT,
      message: `${TERMINATION_INVARIANT}: the run used more than 100 MB of memory`,
    })
  })

  test('with an unhandled rejection causes a violation', async () => {
    const { found } = await exploreWithInjected(
      "void Promise.reject(new Error('alone'))",
      {
        seeds: 1,
      },
    )
    const { invariant, message } = found[0]?.violation ?? {}
    expect(invariant).toBe('No Exceptions')
    expect(message).toContain('Error: alone; in an unhandled promise')
  })

  test('that throws in a real timer causes a violation', async () => {
    const snippet = "setTimeout(() => { throw new Error('by itself') }, 0)"
    const { found } = await exploreWithInjected(snippet, { seeds: 40 })
    expect(found[0]?.violation.message).toContain('Error: by itself')
  })

  test('with a syntax error is reported by file, line and column', async () => {
    const text = SOURCE.replace('export class', 'export clas')
    const line = text.slice(0, text.indexOf('export clas')).split('\n').length
    await expect(compilePart('part1', { path: RAFT_FILE, text })).rejects.toThrow(
      `part1 cannot be compiled: ${RAFT_FILE}:${line}:8: Unexpected "clas"`,
    )
  })

  test('without its class is reported as a missing export', async () => {
    const text = SOURCE.replace('export class ConsensusModule', 'export class Module')
    await expect(compilePart('part1', { path: RAFT_FILE, text })).rejects.toThrow(
      /part1\/test\/lab\.ts:\d+:\d+: No matching export in "part1\/src\/raft\.ts"/,
    )
  })

  test('that throws while loading gets a clear error', async () => {
    const text = `${SOURCE}\nthrow new Error('not yet')\n`
    const code = await compilePart('part1', { path: RAFT_FILE, text })
    await expect(loadPart(code)).rejects.toThrow(
      'the part cannot be loaded: Error: not yet',
    )
  })
})

test('an unwritable temp directory is a system error, not a violation', async () => {
  const part = await loadPart(await compilePart('part3'))
  const schedules = Array.from({ length: 50 }, (_, seed) =>
    defaultSchedule(part, seed, 0.1),
  )
  const schedule = schedules.find(({ file }) => file !== null)
  expect(schedule).toBeDefined()
  vi.stubEnv('TMPDIR', join(directory, 'no such folder'))
  try {
    await expect(
      runSchedule(part, schedule ?? defaultSchedule(part, 1)),
    ).rejects.toThrow('ENOENT')
  } finally {
    vi.unstubAllEnvs()
  }
})

const SCHEDULE = {
  seed: 1,
  servers: 3,
  durationMs: 1000,
  timeouts: 0,
  faults: [],
  commandsAtMs: [],
  file: null,
}
const violation = { invariant: 'a', message: 'b', atMs: 1 }
const VALID_CASE = { part: 'part3', foundWithSeed: 1, violation, schedule: SCHEDULE }

const withSchedule = (fields: object) => ({
  ...VALID_CASE,
  schedule: { ...SCHEDULE, ...fields },
})
const withFault = (fault: object) => withSchedule({ faults: [{ atMs: 1, ...fault }] })

describe('a case', () => {
  const file = join(directory, 'case.json')

  test('that was generated can be saved and read back', async () => {
    for (const name of ['part1', 'part2', 'part3']) {
      const part = await loadPart(await compilePart(name))
      for (let seed = 1; seed <= 100; seed += 1) {
        const schedule = defaultSchedule(part, seed)
        const savedCase = { ...VALID_CASE, part: name, foundWithSeed: seed, schedule }
        if (seed === 1) await saveCase(file, savedCase)
        else writeFileSync(file, JSON.stringify(savedCase))
        expect(await readCase(file)).toEqual(JSON.parse(JSON.stringify(savedCase)))
      }
    }
  })

  test.each<[string, object, string]>([
    [
      'with an invalid part',
      { ...VALID_CASE, part: '../part3' },
      'part: expected a part name such as part3',
    ],
    ['with too many servers', withSchedule({ servers: 1e9 }), 'schedule.servers: '],
    ['without servers', withSchedule({ servers: 0 }), 'schedule.servers: '],
    [
      'with a huge duration',
      withSchedule({ durationMs: 1e12 }),
      'schedule.durationMs: ',
    ],
    ['with an out-of-range seed', withSchedule({ seed: 2 ** 32 }), 'schedule.seed: '],
    ['with huge commands', withSchedule({ commandLength: 1e9, commandsAtMs: [1] }), ''],
    ['with an unknown key', withSchedule({ quake: 1 }), 'schedule: Unrecognized key'],
    [
      'with an unknown fault kind',
      withFault({ kind: 'quake' }),
      'schedule.faults.0.kind: ',
    ],
    ['with server ID 99', withFault({ kind: 'pause', server: 99 }), 'faults.0.server: '],
    [
      'with a server outside the cluster',
      withFault({ kind: 'pause', server: 3 }),
      'faults.0',
    ],
    [
      'with a probability of −5',
      withFault({ kind: 'loss', chance: -5 }),
      'faults.0.chance: ',
    ],
    [
      'with a probability of 7',
      withFault({ kind: 'loss', chance: 7 }),
      'faults.0.chance: ',
    ],
    [
      'with a clock rate of 0',
      withFault({ kind: 'clock', server: 0, rate: 0 }),
      'faults.0.rate',
    ],
    [
      'with an unknown crash trigger',
      withFault({ kind: 'crash', server: 0, moment: { on: 'sunday' } }),
      'schedule.faults.0.moment: ',
    ],
    [
      'with a sync time of 0',
      withFault({ kind: 'slow-disk', server: 0, speed: { syncMs: 0 } }),
      'schedule.faults.0.speed.syncMs: ',
    ],
    [
      'with an unknown file fault',
      withSchedule({ file: { steps: [], trouble: { kind: 'rust' } } }),
      'schedule.file.trouble.kind: ',
    ],
  ])('%s is rejected, naming the field', async (_what, savedCase, fieldPath) => {
    writeFileSync(file, JSON.stringify(savedCase))
    const failure = await readCase(file).catch((error: Error) => error)
    expect(failure).toMatchObject({ name: 'UsageError' })
    const { message } = failure as Error
    expect(message).toContain(`${file} is not a valid explorer case: `)
    expect(message).toContain(fieldPath)
  })

  test.each<[string, string | Buffer | null]>([
    ['is empty', ''],
    ['is not JSON', '{"part":'],
    ['is nested too deeply', '['.repeat(200_000)],
    ['is a pipe', null],
  ])('that %s is rejected', async (_what, text) => {
    const path = join(directory, 'other')
    rmSync(path, { force: true })
    if (text === null) makePipe(path)
    else writeFileSync(path, text)
    await expect(readCase(path)).rejects.toThrow(/^cannot read .*other: /)
  })
})

test.each<[string, string | Buffer]>([
  ['with a byte-order mark', `\ufeff${JSON.stringify(VALID_CASE, null, 2)}`],
  ['in UTF-16', Buffer.from(`\ufeff${JSON.stringify(VALID_CASE)}`, 'utf16le')],
  [
    'with Windows line endings',
    JSON.stringify(VALID_CASE, null, 2).replace(/\n/g, '\r\n'),
  ],
])('a case re-saved %s reads the same', async (_encoding, text) => {
  const path = join(directory, 'saved again')
  writeFileSync(path, text)
  expect(await readCase(path)).toEqual(VALID_CASE)
})

test('a case in UTF-16 without a byte order mark is rejected with the remedy', async () => {
  const path = join(directory, 'saved again')
  writeFileSync(path, Buffer.from(JSON.stringify(VALID_CASE), 'utf16le'))
  await expect(readCase(path)).rejects.toThrow('save it as UTF-8')
})

test('a replay does not overwrite its case file', async () => {
  const file = join(directory, 'replay.log')
  writeFileSync(file, JSON.stringify(VALID_CASE))
  const args = ['--replay', file, '--out-dir', directory, '--no-open']
  await run(toolCommand('sim/explore', ...args), { reject: true })
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(VALID_CASE)
})
