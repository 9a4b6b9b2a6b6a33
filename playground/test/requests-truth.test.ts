/**
 * Compares the client's rows and the logs' struck-out entries with what each request's
 * client and each store really got, after generated requests and faults.
 */
// @module-tag slow
import { seeded } from 'tools/harness'
import { type Random, randomStreams } from 'tools/simulator/random'
import { parseOperation } from 'tools/testlog/command'
import { afterEach, expect, test, vi } from 'vitest'
import { fc } from '../../tools/test/support/fuzz.ts'
import { loadedPart } from '../src/sim/part.ts'
import type { ClientRequest } from '../src/sim/simulation/client.ts'
import type { Run } from '../src/sim/simulation/simulation.ts'
import { describeRequest } from '../src/view/panels/client.ts'
import './parts.ts'
import { TrueState } from './true-state.ts'

/** Per part. */
const CASES = Number(process.env.RAFT_SEEDS ?? 1) * 6
/** Requests overlap after the short waits, and sessions expire during the longest. */
const WAITS_MS = [0, 0, 0, 20, 100, 400, 2_200]
/** Longer than any request's deadline. */
const SETTLE_MS = 4_000
const NEVER_A_SERVER = ['12', '-1', 'blue']

interface Result {
  readonly kind: string
  readonly value?: string
  readonly previous?: string | null
  readonly pairs?: readonly { key: string; value: string }[]
}

/** What the user asked for, and what the part's client did about it. */
interface Call {
  what: string
  value: string
  exists: boolean
  /** The server that it tried first, and the one whose result it returned. */
  readonly to: string
  by?: number
  status: string
  result?: Result
  /** How many calls ended before it. */
  endedAs: number
}

afterEach(() => vi.restoreAllMocks())

for (const part of [4, 5, 6, 7]) {
  test(
    `part ${part}: rows and struck-out entries are true`,
    async () => {
      const seen = new Set<unknown>()
      const seeds = fc.noShrink(fc.noBias(fc.nat()))
      const isTrue = fc.asyncProperty(seeds, (seed) => checkCase(part, seed, seen))
      await fc.assert(isTrue, seeded(part === 7 ? 2 * CASES : CASES))
      const situations = ['overtaken', 'no such server']
      if (part >= 5) situations.push('session expired')
      if (part === 7) situations.push('added server', 'replaced')
      expect([...seen]).toEqual(expect.arrayContaining(situations))
    },
    CASES * 10_000,
  )
}

async function checkCase(part: number, seed: number, seen: Set<unknown>) {
  const random = randomStreams(seed)()
  const { calls, executed } = await spyOn(part)
  const state = new TrueState(loadedPart(part), 3, seed)
  const { run } = state
  const context = `part ${part}, seed ${seed}`
  const ask = (what: string, key: string, value: string) => {
    const exists = run.ids.map(String).includes(value)
    state.perform({ do: 'ask', what, key, value })
    Object.assign(calls.at(-1) as Call, { what, value, exists })
  }
  const askAtRandom = (key: string) => {
    const what = pick(random, Object.keys(run.part.adapter.clients?.asks ?? {}))
    if (!what.endsWith('at server')) return ask(what, key, `v${calls.length}`)
    // Several at once, so that they look alike and may finish in any order.
    for (const _ of run.ids)
      ask(
        what,
        key,
        pick(random, random() < 0.15 ? NEVER_A_SERVER : run.ids.map(String)),
      )
  }

  await state.wait(900)
  ask('put', 'x', 'first')
  if (part === 7 && random() < 0.5 && (await replaceMembers(state, random))) {
    seen.add('replaced')
    ask('put', 'x', 'replaced')
    await state.wait(SETTLE_MS)
    expect(calls.at(-1)?.status, context).toBe('done')
  }
  for (let left = 20; left > 0; left -= 1) {
    if (random() < 0.8) askAtRandom(pick(random, ['x', 'x', 'y']))
    else state.perform(state.pickStep(random))
    await state.wait(left === 1 ? SETTLE_MS : pick(random, WAITS_MS))
    expect(run.violation, context).toBeNull()
    expect(run.requests.length, context).toBe(calls.length)
    for (const [i, request] of run.requests.entries())
      checkRow(request, calls[i] as Call, `${context}, request ${i}`, seen)
    checkLogs(run, executed, context, seen)
  }
  const ends = calls
    .filter(({ what }) => what.includes('get'))
    .map(({ endedAs }) => endedAs)
  if (ends.some((end, i) => end < (ends[i - 1] ?? 0))) seen.add('overtaken')
}

/** Watches the part's own client and store, below anything that the playground records. */
async function spyOn(part: number) {
  vi.restoreAllMocks()
  const { KeyValueClient, NotDone } = await import(`../../part${part}/src/client.ts`)
  const { KeyValueStore } = await import(`../../part${part}/src/kv.ts`)
  const calls: Call[] = []
  /** The log indexes at which a store executed an operation. */
  const executed = new Set<unknown>()
  let ended = 0
  const { execute } = KeyValueClient.prototype
  vi.spyOn(KeyValueClient.prototype, 'execute').mockImplementation(function (
    this: unknown,
    ...args
  ) {
    const { servers, transport } = Object(this)
    const call = {
      what: 'put',
      value: '',
      exists: false,
      to: servers[0],
      status: 'pending',
      endedAs: Infinity,
    }
    calls.push(call)
    const end = (fields: Partial<Call>) =>
      Object.assign(call, fields, { endedAs: ended++ })
    const promise: Promise<Result> = execute.apply(this, args)
    promise.then(
      (result) => end({ status: 'done', result, by: transport.sourceOf(result).server }),
      (error) => end({ status: error instanceof NotDone ? 'not done' : 'unknown' }),
    )
    return promise
  })
  const { apply } = KeyValueStore.prototype
  vi.spyOn(KeyValueStore.prototype, 'apply').mockImplementation(function (
    this: unknown,
    ...args
  ) {
    executed.add(args[1])
    return apply.apply(this, args)
  })
  return { calls, executed }
}

function checkRow(
  request: ClientRequest,
  call: Call,
  context: string,
  seen: Set<unknown>,
) {
  const { what, value, exists } = call
  const row = describeRequest(request)
  const result = call.result ? trueResult(what, call.result) : ''
  if (!what.endsWith('at server')) {
    expect([row.status, row.result], context).toEqual([call.status, result])
    return
  }
  const by = call.by ?? Number(call.to)
  if (exists) expect(call.to, context).toBe(value)
  if (exists && Number(value) >= 3) seen.add('added server')
  if (!exists) seen.add('no such server')
  const isAsAsked = exists && by === Number(value)
  expect([row.status, row.result], context).toEqual([
    exists ? call.status : 'no such server',
    isAsAsked ? result : `server ${by}: ${result || call.status}`,
  ])
  expect(row.text, context).toMatch(new RegExp(` at server ${value}$`))
  expect(row.text.startsWith('stale'), context).toBe(what.startsWith('stale'))
}

function trueResult(what: string, { kind, value, previous, pairs = [] }: Result) {
  const quote = (text: unknown) => (typeof text === 'string' ? `"${text}"` : 'nothing')
  if (kind === 'mismatch') return 'the condition failed'
  if (what.includes('get')) return `found ${quote(value)}`
  if (kind !== 'listed') return `before: ${quote(previous)}`
  const found = pairs.map((pair) => `${pair.key} ${quote(pair.value)}`)
  return `found ${found.join(', ') || 'nothing'}`
}

/** An applied write is struck out exactly if no store executed it. */
function checkLogs(
  run: Run,
  executed: Set<unknown>,
  context: string,
  seen: Set<unknown>,
) {
  for (const id of run.ids) {
    const { firstIndex, lastApplied } = run.view(id)
    const { skipped } = run.condition(id)
    for (let index = firstIndex; index <= lastApplied; index += 1) {
      if (!parseOperation(run.view(id).entryAt(index)?.command)?.session) continue
      const reason = skipped[index]
      seen.add(reason)
      expect(reason === undefined, `${context}, server ${id}, entry ${index}`).toBe(
        executed.has(index),
      )
    }
  }
}

/** Swaps every member for a new one, and may shut the old ones down. */
async function replaceMembers(state: TrueState, random: Random): Promise<boolean> {
  for (const server of [0, 1, 2]) {
    for (const change of [{ do: 'add' }, { do: 'remove', server }] as const) {
      state.perform(change)
      await state.wait(pick(random, [600, 1_200]))
    }
  }
  await state.wait(1_500)
  for (const server of [0, 1, 2].slice(pick(random, [0, 1, 3, 3])))
    state.perform({ do: 'crash', server })
  return state.removed.length === 3
}

function pick<T>(random: Random, items: readonly T[]): T {
  return items[Math.floor(random() * items.length)] as T
}
