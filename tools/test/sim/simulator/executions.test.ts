/**
 * At-Most-Once Execution and the "skipped" mark, against what generated operations really did.
 * The operations are a reader's: the simulator has never heard of them.
 */
import { afterEach, expect, test, vi } from 'vitest'
import { KeyValueStore as Store5 } from '../../../../part5/src/kv.ts'
import { KeyValueService as Service5 } from '../../../../part5/src/service.ts'
import { Sessions as Sessions5 } from '../../../../part5/src/sessions.ts'
import { part as part5 } from '../../../../part5/test/lab.ts'
import { ExecutionWatcher } from '../../../../part5/test/support/executions.ts'
import { KeyValueStore as Store7 } from '../../../../part7/src/kv.ts'
import { KeyValueService as Service7 } from '../../../../part7/src/service.ts'
import { Sessions as Sessions7 } from '../../../../part7/src/sessions.ts'
import { part as part7 } from '../../../../part7/test/lab.ts'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import {
  type Part,
  type Random,
  randomStreams,
  Simulation,
} from '../../../src/sim/simulator/index.ts'

const PARTS = {
  5: { part: part5, Store: Store5, Sessions: Sessions5, Service: Service5 },
  7: { part: part7, Store: Store7, Sessions: Sessions7, Service: Service7 },
}
type Classes = (typeof PARTS)[keyof typeof PARTS]

/** Sets and deletes keys, if the key `needs` exists. Its own `key` is only a decoy. */
interface Batch {
  readonly op: 'batch'
  readonly id: number
  readonly key?: string
  readonly needs?: string
  readonly sets: readonly string[]
  readonly deletes: readonly string[]
  /** How the store carries it out. */
  readonly style: 'in place' | 'on a copy' | 'in a new field'
  readonly session: readonly number[]
}

interface Store {
  stored: InstanceType<typeof Store5>['stored']
  count?: number
  apply(operation: object, index: number): object
  batch(operation: Batch, index: number): object
}

interface Machine {
  readonly store: Store
}

/** Where a batch gets to the store. Only the first two go through the session table. */
const WIRINGS = [
  'correct',
  'correct, with keys that expire',
  'executeEntry bypasses the table',
  'executeEntry calls a method of its own',
  'the service bypasses the table',
  'the service executes it, then asks the table',
] as const
type Wiring = (typeof WIRINGS)[number]

/** By index, each batch that was executed, and whether that changed the contents. */
type Truth = Map<number, { readonly id: number; readonly hasChanged: boolean }>

afterEach(() => {
  vi.restoreAllMocks()
  for (const { Store } of Object.values(PARTS))
    Reflect.deleteProperty(Store.prototype, 'batch')
})

function runBatch(store: Store, batch: Batch, index: number): void {
  if (batch.needs && !store.stored.has(batch.needs)) return
  if (batch.style === 'in a new field') {
    store.count = (store.count ?? 0) + 1
    return
  }
  const map = batch.style === 'on a copy' ? store.stored.clone() : store.stored
  for (const key of batch.deletes) map.delete(key)
  for (const key of batch.sets) map.set(key, { value: '', bytes: 0, version: index })
  if (batch.sets.length > 0 || map.size !== store.stored.size) store.stored = map
}

/** Replaces a method, whose original `around` gets as its first argument. */
function patch<This, Args extends unknown[]>(
  { prototype }: { prototype: object },
  name: string,
  around: (this: This, original: (...args: Args) => unknown, ...args: Args) => unknown,
): void {
  const methods = prototype as Record<string, (...args: Args) => unknown>
  const original = methods[name] as (...args: Args) => unknown
  vi.spyOn(methods, name).mockImplementation(function (this: This, ...args: Args) {
    return around.call(this, original.bind(this), ...args)
  } as never)
}

function addBatches({ Store, Sessions, Service }: Classes, wiring: Wiring): Truth {
  const truth: Truth = new Map()
  const contentsOf = ({ stored, count }: Store) =>
    JSON.stringify([stored.toArray(), count])
  Object(Store.prototype).batch = function (this: Store, batch: Batch, index: number) {
    const before = contentsOf(this)
    runBatch(this, batch, index)
    const hasChanged = truth.get(index)?.hasChanged || contentsOf(this) !== before
    truth.set(index, { id: batch.id, hasChanged })
    return { kind: 'batched' }
  }
  type Args = [Batch, number]
  let isApplied = false
  patch<Store, Args>(Store, 'apply', function (apply, batch, index) {
    if (batch.op !== 'batch') return apply(batch, index)
    return isApplied
      ? { kind: 'batched' }
      : Object(Store.prototype).batch.call(this, batch, index)
  })
  patch<Machine, Args>(Sessions, 'executeEntry', function (execute, batch, index) {
    if (batch.op !== 'batch' || !wiring.startsWith('executeEntry'))
      return execute(batch, index)
    const { session: _, ...bare } = batch
    const method = wiring.endsWith('its own') ? 'batch' : 'apply'
    return this.store[method](bare as Batch, index)
  })
  patch<Machine, [Batch, number, number]>(Sessions, 'apply', function (apply, ...args) {
    if (wiring.endsWith('expire')) this.store.apply({ op: 'delete', key: 'a' }, args[1])
    return apply(...args)
  })
  type Applied = [{ index: number; command: string | null }]
  patch<{ machine: Machine }, Applied>(Service, 'apply', function (apply, entry) {
    const { session, ...batch } = JSON.parse(entry.command ?? '{}')
    if (batch.op !== 'batch' || !wiring.startsWith('the service')) return apply(entry)
    const isBypass = wiring.includes('bypasses')
    this.machine.store.apply(isBypass ? batch : { ...batch, session }, entry.index)
    isApplied = true
    apply(isBypass ? { ...entry, command: null } : entry)
    isApplied = false
    return undefined
  })
  return truth
}

function pick<T>(random: Random, items: readonly T[]): T {
  return items[Math.floor(random() * items.length)] as T
}

function randomBatch(random: Random, id: number, session: number[]): Batch {
  const keys = ['a', 'b', 'c']
  const some = (chance: number) => keys.filter(() => random() < chance)
  return {
    op: 'batch',
    id,
    ...(random() < 0.4 && { key: pick(random, keys) }),
    ...(random() < 0.4 && { needs: pick(random, keys) }),
    sets: some(pick(random, [0, 0.6])),
    deletes: some(0.4),
    style: pick(random, ['in place', 'in place', 'on a copy', 'in a new field']),
    session,
  }
}

/** One server gets batches, their retries and reused sequence numbers, amid restarts. */
function run(part: Part, seed: number) {
  const random = randomStreams(seed)()
  const lines: { event: string; index: number; skippedRetryOf?: number }[] = []
  const write = (line: string) => lines.push(JSON.parse(line))
  const simulation = new Simulation({
    part,
    size: 1,
    seed,
    logger: (clock) => testLogger({ write }, 'batches', clock),
  })
  const sent = new Map<number, Batch>()
  const submit = (request: object) => {
    const fields = Object.entries(request)
    if (random() < 0.3) fields.reverse()
    return simulation.submit(0, JSON.stringify(Object.fromEntries(fields))) as number
  }
  try {
    simulation.startAll()
    simulation.advance(400)
    const client = submit({ op: 'register' })
    for (let id = 1; id <= 20; id += 1) {
      const earlier = pick(random, [...sent.values()])
      const action = earlier ? random() : 1
      const session = action < 0.4 ? [...earlier.session] : [client, id, 0]
      const batch = action < 0.3 ? earlier : randomBatch(random, id, session)
      sent.set(submit(batch), batch)
      // The leader's timestamp expires the session.
      if (random() < 0.02) submit({ op: 'register', elapsed: 10_000 })
      simulation.advance(10)
      if (random() > 0.1) continue
      simulation.machine(0).run(() => part.takeSnapshot?.(simulation.server(0)))
      simulation.advance(50)
      simulation.crash(0)
      simulation.reboot(0)
      simulation.run(0)
      simulation.advance(400)
    }
  } catch (error) {
    if (error !== simulation.violation) throw error
  }
  const applies = lines.filter(({ event }) => event === 'apply')
  return { sent, applies, violation: simulation.violation?.message }
}

/** The first execution that changed the store although its number had been executed. */
function firstRepeat(sent: ReadonlyMap<number, Batch>, truth: Truth) {
  const executedAt = new Map<string, number>()
  for (const [index, { hasChanged }] of truth) {
    const [client, sequence] = sent.get(index)?.session ?? []
    const name = `operation ${sequence} of client ${client}`
    const original = executedAt.get(name)
    if (original === undefined) executedAt.set(name, index)
    else if (hasChanged)
      return `${name} at entry ${index}, but it was already executed at entry ${original}`
  }
  return null
}

function check(number: 5 | 7, wiring: Wiring, seeds: number): void {
  const truth = addBatches(PARTS[number], wiring)
  const seen = { marks: 0, violations: 0 }
  for (let seed = 1; seed <= seeds; seed += 1) {
    truth.clear()
    const { sent, applies, violation } = run(PARTS[number].part as Part, seed)
    const repeat = firstRepeat(sent, truth)
    expect(violation, `seed ${seed}`).toBe(
      repeat ? `At-Most-Once Execution: server 0 executed ${repeat}` : undefined,
    )
    if (violation) seen.violations += 1
    for (const { index, skippedRetryOf } of applies) {
      const [original] =
        [...truth].find(([, { id }]) => id === sent.get(index)?.id) ?? []
      const expected = truth.has(index) ? undefined : original
      expect(skippedRetryOf, `seed ${seed}, entry ${index}`).toBe(expected)
      if (expected) seen.marks += 1
    }
  }
  const isCorrect = wiring.startsWith('correct')
  expect([seen.marks > 0, seen.violations > 0]).toEqual([isCorrect, !isCorrect])
}

const CASES = ([5, 7] as const).flatMap((part) =>
  WIRINGS.map((wiring) => [part, wiring] as const),
)

test.for(CASES)('part %i: %s', ([part, wiring]) => check(part, wiring, 5))

test.for(CASES)(
  'part %i, many seeds: %s',
  { tags: ['slow', 'exhaustive'] },
  ([part, wiring]) => check(part, wiring, 300),
)

const VALUE = { value: '', bytes: 0, version: 1 }

test.for<[string, string, (stored: Store['stored']) => unknown]>([
  ['overwrites a key', 'changed', (stored) => stored.set('a', VALUE)],
  ['only deletes', 'changed', (stored) => stored.deleteRange('a', 'z', true)],
  ['only says so', 'changed', () => ({ kind: 'changed' })],
  ['deletes nothing', 'unchanged', (stored) => stored.delete('b')],
])('an operation that %s leaves the store %s', ([, effect, work]) => {
  const sessions = new Sessions5()
  Object(sessions.store).stored.set('a', VALUE)
  patch<Store, []>(Store5, 'apply', function () {
    return work(this.stored)
  })
  const request = { op: 'delete', key: 'decoy' } as const
  const watcher = new ExecutionWatcher()
  watcher.observe({ sessions }, request, () => sessions.apply(request, 2, 1))
  expect(watcher.last?.effect).toBe(effect)
})

test('the invariant counts as checked only once an operation has a session', () => {
  let checked: readonly string[] = []
  const simulation = new Simulation({
    part: part5,
    size: 1,
    seed: 1,
    logger(clock, names) {
      checked = names
      return testLogger({ write() {} }, 'checked', clock)
    },
  })
  simulation.startAll()
  simulation.advance(400)
  const isCheckedAfter = (fields: object) => {
    simulation.submit(0, JSON.stringify({ op: 'delete', key: 'a', ...fields }))
    simulation.advance(10)
    return checked.includes('At-Most-Once Execution')
  }
  expect([{}, { session: [2, 1, 0] }].map(isCheckedAfter)).toEqual([false, true])
})
