/**
 * The console's history among other writers. Part 7's state machine runs generated
 * interleavings, and so provides the true responses.
 */
import { expect, test } from 'vitest'
import { MAX_VALUE_BYTES, type Operation } from '../../../../part7/src/kv.ts'
import {
  type Entry,
  type Result,
  Sessions,
  toCommand,
} from '../../../../part7/src/sessions.ts'
import {
  toRequestFields,
  toResponseFields,
} from '../../../../part7/test/support/recorder.ts'
import {
  checkHistory,
  type HistoryRow,
  historyFromRows,
} from '../../../src/linearizability/read/rows.ts'
import { OutsideWrites } from '../../../src/live/cluster/outside-writes.ts'
import { ClientHistory } from '../../../src/sim/simulator/history.ts'
import { pick, type Random, randomStreams } from '../../../src/sim/simulator/random.ts'

const SEEDS = Number(process.env.RAFT_SEEDS ?? 1) * 100
const STEPS = 40
const IDLE_MS = 600_000

type Write = Exclude<Operation, { op: 'get' | 'list' }>
/** A client's work. Other clients may run wherever it yields. */
type Task = Generator<void, void>

class Run {
  readonly machine = new Sessions()
  /** The kinds of result that entries have had. */
  readonly results = new Set<string>()
  private readonly log: (string | null)[] = [null]
  private readonly history = new ClientHistory()
  private readonly outside = new OutsideWrites()
  private readonly sessions = new Set<number>()
  private readonly random: Random
  /** Whether requests overlap, fail and are retried, and lines of the log get lost. */
  isRough: boolean
  private elapsed = 0

  constructor(random: Random, isRough: boolean) {
    this.random = random
    this.isRough = isRough
  }

  randomWrite(key = pick(this.random, ['color', 'color', 'size'])): Write {
    const op = pick(this.random, ['put', 'put', 'append', 'delete'] as const)
    if (op === 'delete') return { op, key }
    const value = pick(this.random, ['blue', 'red', ''])
    return { op, key, value: this.mishap(0.02) ? 'x'.repeat(MAX_VALUE_BYTES) : value }
  }

  *curl(write: Write): Task {
    yield
    this.commit(this.mishap(0.2) ? { ...write, if: { absent: true } } : write)
  }

  *cli(write: Write, sessions = new Set<number>()): Generator<void, Result> {
    for (;;) {
      this.commit({ op: 'register' })
      const session = [this.log.length, 1, 0] as const
      sessions.add(session[0])
      yield
      this.elapsed += this.mishap(0.1) ? IDLE_MS : 100
      const timestamp = this.isRough && this.random() < 0.5 && { elapsed: this.elapsed }
      const result = this.commit({ ...write, session, ...timestamp })
      yield
      if (this.mishap(0.2)) this.commit({ ...write, session })
      if (result.kind !== 'no session') return result
    }
  }

  /** @param forged the response of a server with a bug. */
  *console(operation: Operation, forged?: Result): Task {
    const lag = this.mishap(0.3) ? 3 : 0
    const bounds = { floor: Math.max(0, this.log.length - lag), ceiling: Infinity }
    yield
    this.outside.bounds.set(this.history.rows.length, bounds)
    const complete = this.history.invoke(100, 0, toRequestFields(operation))
    if (this.mishap(0.05)) return complete('fail', 0, {})
    const isUnknown = this.mishap(0.1)
    if (isUnknown) complete('info', 0, {})
    yield
    let result: Result
    if (operation.op === 'get') result = forged ?? this.machine.store.apply(operation, 0)
    // Part 4 has no sessions.
    else if (this.mishap(0.3)) result = this.commit(operation as Write)
    else result = yield* this.cli(operation as Write, this.sessions)
    yield
    if (!isUnknown) complete('ok', 0, toResponseFields(result))
    yield
    if (!this.mishap(0.1)) bounds.ceiling = this.log.length
  }

  interleave(): void {
    const { random } = this
    const tasks: Generator<void, unknown>[] = []
    const advance = (task: Generator<void, unknown>) => {
      if (task.next().done) tasks.splice(tasks.indexOf(task), 1)
    }
    for (let step = 0; step < STEPS; step += 1) {
      const write = this.randomWrite()
      const get = { op: 'get', key: write.key } as const
      const outside = [this.curl(write), this.cli(write)]
      const own = [this.console(get), this.console(get), this.console(write)]
      // The first steps stand for an earlier run.
      tasks.push(pick(random, step < 4 ? outside : [...outside, ...own]))
      while (tasks.length > 3 || (tasks.length > 0 && !this.mishap(0.15)))
        advance(pick(random, tasks))
    }
    while (tasks.length > 0) advance(pick(random, tasks))
  }

  /** Reports the entries as the servers' logs do, except the lost ones. */
  report(): void {
    const snapshotIndex = this.mishap(0.4) ? Math.floor(this.random() * 12) : 0
    const lossRate = pick(this.random, [0, 0, 0.1])
    for (const [i, command] of this.log.entries())
      if (i >= snapshotIndex && !this.mishap(lossRate))
        this.outside.noteApplied({ index: i + 1, command })
  }

  /** Runs a task by itself, and reports all its entries. */
  finish(task: Iterable<void>): void {
    const from = this.log.length
    Array.from(task)
    for (const [i, command] of this.log.entries())
      if (i >= from) this.outside.noteApplied({ index: i + 1, command })
  }

  get rows() {
    return this.outside.addTo(this.history.rows, this.sessions)
  }

  get verdict(): string {
    return checkHistory(historyFromRows(this.rows)).verdict
  }

  private commit(entry: Entry): Result {
    const result = this.machine.apply(entry, this.log.push(toCommand(entry)), 1)
    this.results.add(result.kind)
    return result
  }

  private mishap(chance: number): boolean {
    return this.isRough && this.random() < chance
  }
}

function generate(seed: number) {
  const random = randomStreams(seed)()
  const isRough = seed % 4 !== 0
  const run = new Run(random, isRough)
  run.interleave()
  run.report()
  return { run, random, isRough }
}

const seeds = Array.from({ length: SEEDS }, (_, i) => i + 1)

test('a correct history is linearizable, whatever else wrote', { tags: 'slow' }, () => {
  const seen = new Set<string>()
  const condemned = seeds.filter((seed) => {
    const { run } = generate(seed)
    for (const kind of run.results) seen.add(kind)
    for (const { process } of run.rows) seen.add(`${process}`.replace(/\d+/, 'N'))
    return run.verdict !== 'linearizable'
  })
  expect(condemned).toEqual([])
  const situations = ['no session', 'mismatch', 'too long', 'log', 'log N', 'gap N']
  expect([...seen]).toEqual(expect.arrayContaining(situations))
})

test('a read that misses the last write is condemned', { tags: 'slow' }, () => {
  const seen = new Set<string>()
  const missed = seeds.filter((seed) => {
    const { run, random, isRough } = generate(seed)
    run.isRough = false
    const get = { op: 'get', key: 'color' } as const
    const old = run.machine.store.apply(get, 0)
    const write = run.randomWrite('color')
    if (old.kind === 'absent' && write.op === 'delete') return false
    // Some uncertain delete may explain an absence, and the value may have been too long.
    if (isRough && (old.kind === 'absent' || write.op === 'append')) return false
    const writer = pick(random, ['curl', 'cli', 'console'] as const)
    run.finish(run[writer](write))
    run.finish(run.console(get, old))
    seen.add(`${old.kind} before ${writer}'s ${write.op}`)
    return run.verdict !== 'not linearizable'
  })
  expect(missed).toEqual([])
  expect(seen.size).toBeGreaterThanOrEqual(12)
})

test("the console's own writes are not added again", () => {
  const run = new Run(randomStreams(1)(), false)
  run.report()
  run.finish(run.console({ op: 'delete', key: 'color' }))
  run.finish(run.console({ op: 'put', key: 'color', value: 'blue' }))
  run.finish(run.console({ op: 'get', key: 'color' }))
  expect(run.rows.map(({ process }) => process)).toEqual([0, 0, 0, 0, 0, 0])
})

const invoke = (process: number) => ({ type: 'invoke', process, f: 'get', key: 'k' })
const found = (process: number, value: string | null, version?: number) => ({
  ...invoke(process),
  type: 'ok',
  value,
  version,
})
const PUT = { op: 'put', key: 'k', value: 'new' }

/** These arise too rarely, or never, in the runs above. */
test.each<[string, Record<number, object>, number, object[]]>([
  [
    "an operation of a reader's own",
    { 1: { op: 'increment', key: 'k' } },
    1,
    [invoke(0), found(0, '1', 1)],
  ],
  [
    'a write whose new session had expired',
    { 1: { op: 'register' }, 2: { ...PUT, session: [1, 1, 0], elapsed: IDLE_MS } },
    2,
    [invoke(0), found(0, null)],
  ],
  [
    'an unseen entry that only the later of two overlapping reads saw',
    { 2: PUT },
    1,
    [invoke(0), invoke(1), found(1, 'old', 1), found(0, 'new', 2)],
  ],
])('%s condemns nobody', (_name, entries, floor, rows) => {
  const outside = new OutsideWrites()
  for (const [index, entry] of Object.entries(entries))
    outside.noteApplied({ index: Number(index), command: JSON.stringify(entry) })
  for (const [position, { type }] of (rows as HistoryRow[]).entries())
    if (type === 'invoke') outside.bounds.set(position, { floor, ceiling: 2 })
  const history = historyFromRows(outside.addTo(rows as HistoryRow[], new Set()))
  expect(checkHistory(history).verdict).toBe('linearizable')
})
