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

afterEach(() => vi.restoreAllMocks())

for (const part of [4, 5, 6, 7]) {
  test(
    `part ${part}: rows and struck-out entries are true`,
    async () => {
      const seen = new Set<string>()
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

async function checkCase(part: number, seed: number, seen: Set<string>) {
  const random = randomStreams(seed)()
  const { calls, executed } = await spyOn(part)
  const state = new TrueState(loadedPart(part), 3, seed)
  const { run } = state
  const asked = []
  const context = () => `part ${part}, seed ${seed}`
  const ask = (what: string, key: string, value: string) => {
    const exists = run.ids.map(String).includes(value)
    asked.push({ what, key, value, exists })
    state.perform({ do: 'ask', what, key, value })
  }
  const askAtRandom = (key: string) => {
    const what = pick(random, Object.keys(run.part.adapter.clients.asks))
    if (!what.endsWith('at server')) return ask(what, key, `v${asked.length}`)
    // Several at once, so that they look alike and may finish in any order.
    for (const _ of run.ids)
      ask(what, key, `${pick(random, random() < 0.15 ? NEVER_A_SERVER : run.ids)}`)
  }

  await state.wait(900)
  ask('put', 'x', 'first')
  if (part === 7 && random() < 0.5 && (await replaceMembers(state, random))) {
    seen.add('replaced')
    ask('put', 'x', 'replaced')
    await state.wait(SETTLE_MS)
    expect(describeRequest(run.requests.at(-1)).status, context()).toBe('done')
  }
  for (let left = 20; left > 0; left -= 1) {
    if (random() < 0.8) askAtRandom(pick(random, ['x', 'x', 'y']))
    else state.perform(state.pickStep(random))
    // A fault step can be a request too.
    while (asked.length < calls.length) asked.push(state.steps.at(-1))
    await state.wait(left === 1 ? SETTLE_MS : pick(random, WAITS_MS))
    expect(run.violation, context()).toBeNull()
    expect(run.requests.length, context()).toBe(calls.length)
    for (const [i, call] of calls.entries())
      checkRow(run.requests[i], asked[i], call, `${context()}, request ${i}`, seen)
    checkLogs(run, executed, context(), seen)
  }
  const ends = calls.filter(({ read }) => read).map(({ endedAs }) => endedAs)
  if (ends.some((end, i) => end < ends[i - 1])) seen.add('overtaken')
}

/** Watches the part's own client and store, below anything that the playground records. */
async function spyOn(part: number) {
  vi.restoreAllMocks()
  const { KeyValueClient, NotDone } = await import(`../../part${part}/src/client.ts`)
  const { KeyValueStore } = await import(`../../part${part}/src/kv.ts`)
  const calls = []
  /** The log indexes at which a store executed an operation. */
  const executed = new Set<number>()
  let ended = 0
  const { execute } = KeyValueClient.prototype
  vi.spyOn(KeyValueClient.prototype, 'execute').mockImplementation(function (...args) {
    const call = { status: 'pending', read: args[0].op === 'get', to: this.servers[0] }
    calls.push(call)
    const end = (fields) => Object.assign(call, fields, { endedAs: ended++ })
    const promise = execute.apply(this, args)
    promise.then(
      (result) => end({ status: 'done', result, by: this.transport.sourceOf(result) }),
      (error) => end({ status: error instanceof NotDone ? 'not done' : 'unknown' }),
    )
    return promise
  })
  const { apply } = KeyValueStore.prototype
  vi.spyOn(KeyValueStore.prototype, 'apply').mockImplementation(function (...args) {
    executed.add(args[1])
    return apply.apply(this, args)
  })
  return { calls, executed }
}

function checkRow(request, { what, value, exists }, call, context, seen) {
  const row = describeRequest(request)
  const result = call.status === 'done' ? trueResult(what, call.result) : ''
  if (!what.endsWith('at server')) {
    expect([row.status, row.result], context).toEqual([call.status, result])
    return
  }
  const by = call.by?.server ?? Number(call.to)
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

function trueResult(what: string, { kind, value, previous, pairs }) {
  const quote = (text) => (typeof text === 'string' ? `"${text}"` : 'nothing')
  if (kind === 'mismatch') return 'the condition failed'
  if (what.includes('get')) return `found ${quote(value)}`
  if (kind !== 'listed') return `before: ${quote(previous)}`
  const found = pairs.map((pair) => `${pair.key} ${quote(pair.value)}`)
  return `found ${found.join(', ') || 'nothing'}`
}

/** An applied write is struck out exactly if no store executed it. */
function checkLogs(run, executed: Set<number>, context: string, seen: Set<string>) {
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
