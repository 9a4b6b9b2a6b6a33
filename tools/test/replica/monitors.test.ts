/** The state check, the replay's safeguards and `watch`, around stores that share a log. */
import { EventEmitter, once } from 'node:events'
import { PassThrough, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { pino } from 'pino'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Operation } from '../../../part7/src/kv.ts'
import { realClock } from '../../../part7/src/operation/transport.ts'
import { encode } from '../../src/replica/encoding.ts'
import {
  MachineStore,
  STORE_LABELS,
  type StoreEvents,
  toCheckOperation,
  toOperation,
} from '../../src/replica/machine-store.ts'
import { watchCommands } from '../../src/replica/replay.ts'
import { StateCheck } from '../../src/replica/state-check.ts'
import { Warnings } from '../../src/replica/warnings.ts'
import { watch } from '../../src/replica/watch.ts'

type List = { items: unknown[] }
const push = (state: List, item: unknown) => void state.items.push(item)
const double = (state: List, item: unknown) => void state.items.push(item, item)

let emitted: string[]
beforeEach(() => {
  emitted = []
  const spy = vi.spyOn(process, 'emitWarning')
  spy.mockImplementation((text) => void emitted.push(String(text)))
  return () => spy.mockRestore()
})

function createServer(id = 0, apply = push) {
  const events: StoreEvents = new EventEmitter()
  const machine = { name: 'list', initial: { items: [] }, apply }
  const store = new MachineStore(machine, encode(machine.initial, ''), events)
  const lines: string[] = []
  const logger = pino({}, { write: (line) => lines.push(JSON.parse(line).msg) })
  const { items } = store.state as List
  return { id, events, store, items, lines, logger, warnings: new Warnings(id, logger) }
}

test('a wrong address explains a missing leader, and another cluster does for a while', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { warnings } = createServer()
  warnings.emit('unstorable state', 'a function')
  expect(warnings.whyIsolated()).toBeUndefined()
  warnings.emit('wrong address', 'moved')
  warnings.emit('two clusters', 'split')
  expect(warnings.whyIsolated()).toBe('split')
  vi.advanceTimersByTime(60_000)
  expect(warnings.whyIsolated()).toBe('moved')
})

describe('the state check', () => {
  async function createCluster(...applies: (typeof push)[]) {
    vi.useFakeTimers()
    onTestFinished(() => void vi.useRealTimers())
    const log: Operation[] = []
    const handovers: string[] = []
    const unheard = new Set<number>()
    const servers: (ReturnType<typeof createServer> & { check: StateCheck })[] = []
    const commit = (operation: Operation) => {
      const index = log.push(operation)
      for (const server of servers) server?.store.apply(operation, index)
    }
    const start = (id: number, apply: typeof push, budgetMs = 50) => {
      servers[id]?.check.stop()
      const server = createServer(id, apply)
      const check = new StateCheck({
        ...server,
        budgetMs,
        clock: { ...realClock, setTimeout, clearTimeout: clearTimeout as never },
        state: () => server.store.state,
        memberIds: () => [...new Set([0, 1, 2, ...applies.keys()])],
        async propose(entry) {
          if (unheard.has(id)) return false
          return !!setTimeout(() => commit(toCheckOperation(entry)), 1)
        },
        handOver: (to) => handovers.push(`${id} to ${to}`),
      })
      for (const [i, operation] of log.entries()) server.store.apply(operation, i + 1)
      servers[id] = { ...server, check }
      check.start()
    }
    const settle = () => vi.advanceTimersByTimeAsync(10_000)
    const submit = (item: unknown) => {
      commit(toOperation(encode(item, '')))
      return settle()
    }
    for (const [id, apply] of applies.entries()) start(id, apply)
    await settle()
    const at = (id: number) => servers[id] as (typeof servers)[0]
    return { log, handovers, unheard, at, start, settle, submit }
  }

  test('is silent while the states match, and logs nothing while they rest', async () => {
    const { log, submit, settle } = await createCluster(push, push, push)
    const before = log.length
    await submit('milk')
    expect(
      log.slice(before + 1).map((each) => STORE_LABELS.command({ ...each })),
    ).toEqual([
      'state check',
      ...[0, 1, 2].map((id) => `state check: the hash of server ${id}`),
    ])
    await settle()
    expect(log.length).toBe(before + 5)
    expect(emitted).toEqual([])
  })

  test('warns everyone once per mismatch, and the outvoted hand over', async () => {
    const { at, submit, start, settle, handovers } = await createCluster(
      double,
      push,
      push,
    )
    await submit('milk')
    await submit('eggs')
    expect(emitted).toEqual(
      Array(3).fill(expect.stringContaining('(servers 1, 2 versus server 0)')),
    )
    expect(new Set(handovers)).toEqual(new Set(['0 to 1']))
    expect(at(1).check.trustedSize).toBeNull()

    // Its replay passes the old hashes.
    start(0, push)
    await settle()
    expect(emitted).toHaveLength(3)
    expect(at(1).check.trustedSize).toBeGreaterThan(0)
    start(2, double)
    await settle()
    expect(emitted).toHaveLength(6)
  })

  test('needs no word from a member that is down, and picks no side of a tie', async () => {
    const { submit, handovers } = await createCluster(push, double)
    await submit('milk')
    expect(emitted).toEqual(Array(2).fill(expect.stringContaining('differ')))
    expect(handovers).toEqual([])
  })

  test('two of four are no majority', async () => {
    const { submit, handovers } = await createCluster(push, push, double, double)
    await submit('milk')
    expect(emitted).toHaveLength(4)
    expect(handovers).toEqual([])
  })

  test('a hash that was lost is sent again', async () => {
    const { submit, settle, unheard } = await createCluster(push, push, double)
    unheard.add(2)
    await submit('milk')
    expect(emitted).toEqual([expect.stringMatching(/^server 2: /)])
    unheard.clear()
    await settle()
    expect(emitted).toHaveLength(3)
  })

  test('a mismatch outlasts the silence of the odd server', async () => {
    const { at, submit } = await createCluster(push, push, double)
    await submit('milk')
    at(2).check.stop()
    await submit('eggs')
    expect(at(0).check.trustedSize).toBeNull()
  })

  test.each([
    [[1], /^server 1: .*differ.*changed outside/m],
    [[0, 1, 2], /^server 1: this server's state changed outside/m],
  ])('notices a query that sorts on %j', async (ids, message) => {
    const { at, submit, settle } = await createCluster(push, push, push)
    for (const item of ['milk', 'eggs']) await submit(item)
    for (const id of ids) at(id).items.sort()
    await settle()
    expect(emitted.join('\n')).toMatch(message)
  })

  const fail = () => {
    throw new Error('no')
  }
  test.each([
    ['state.items[0] is a function', push],
    ['is a getter', Object.defineProperty({}, 'x', { get: fail, enumerable: true })],
    [
      'nested more than',
      Array.from({ length: 20_000 }).reduce((next) => ({ next }), {}),
    ],
    ['threw "no"', new Proxy({}, { ownKeys: fail })],
  ])('says "%s" before a snapshot fails', async (problem, item) => {
    const { submit, at } = await createCluster((state) => push(state, item))
    await submit('milk')
    expect(emitted).toEqual([expect.stringContaining(problem)])
    expect(at(0).lines).toEqual([expect.stringContaining('snapshots will fail')])
  })

  test('gives up on a large state, and tells only the log', async () => {
    const { at, start, submit, log } = await createCluster()
    await submit(Array(1000).fill(0))
    start(0, push, 0)
    await submit('milk')
    expect(at(0).lines).toEqual([expect.stringContaining('giving up')])
    expect([log.length, emitted]).toEqual([2, []])
  })
})

test('an error belongs only to the command that threw it', () => {
  const { store, events } = createServer(0, (_, text) => void (text as string).length)
  const errors: unknown[] = []
  events.on('command', (_index, _ms, thrown) => errors.push(thrown))
  for (const text of [null, 'milk']) store.apply(toOperation(encode(text, '')), 1)
  expect(errors).toEqual([expect.any(TypeError), undefined])
})

describe('after a restart', () => {
  function restart(size: number | null) {
    const server = createServer()
    const requestSnapshot = vi.fn()
    const limits = { lastReplayedIndex: 10, budgetMs: 75, trustedSize: () => size }
    watchCommands({ ...server, ...limits, requestSnapshot })
    const run = (index: number, ms: number, thrown?: unknown) =>
      server.events.emit('command', index, ms, thrown)
    return { ...server, run, snapshots: () => requestSnapshot.mock.calls.length }
  }

  test.each([
    [100, 1],
    [null, 0],
    [100_000, 0],
  ])('slow commands on a state of size %s ask for %i snapshots', (size, count) => {
    const { run, snapshots, events } = restart(size)
    for (const index of [11, 12]) run(index, 300)
    events.emit('snapshot')
    run(13, 300)
    expect(snapshots()).toBe(count)
  })

  test('only a replayed TypeError warns, once, and it delays snapshots', () => {
    const { run, snapshots, lines } = restart(100)
    run(1, 0, new Error('sold out'))
    run(11, 0, new TypeError('live'))
    expect([emitted.length, lines.length]).toEqual([0, 2])
    for (const index of [2, 3]) run(index, 0, new TypeError('a \x1b[2Jtypo'))
    run(12, 1000)
    expect(emitted).toEqual([
      expect.stringMatching(/entry 2.*"a ␛\[2Jtypo" at .*monitors.test.ts.*harmless/),
    ])
    expect(snapshots()).toBe(0)
  })
})

describe('watch', () => {
  function startWatching(query: (items: unknown[]) => unknown) {
    const { events, store, items } = createServer()
    const controller = new AbortController()
    const results = watch({
      events,
      signals: [controller.signal],
      catchUp: async () => void items.push('caught up'),
      runQuery: () => encode(query(items), 'result'),
      failure: () => null,
    })[Symbol.asyncIterator]()
    const submit = (item: unknown) => store.apply(toOperation(encode(item, '')), 1)
    const next = async () => (await results.next()).value
    return { events, controller, results, submit, next }
  }

  test('yields only results that differ, and only the latest to a slow loop', async () => {
    const { submit, next } = startWatching((items) => items.filter(Boolean))
    expect(await next()).toEqual(['caught up'])
    submit('a')
    submit('b')
    expect(await next()).toEqual(['caught up', 'a', 'b'])
    const waiting = next()
    submit(null)
    await new Promise(setImmediate)
    submit('c')
    expect(await waiting).toContain('c')
  })

  test.each(['the signal', 'return'])('%s ends a loop that is waiting', async (how) => {
    const { results, controller, events, next } = startWatching(() => 1)
    await next()
    const waiting = results.next()
    await new Promise(setImmediate)
    await (how === 'return' ? results.return?.() : controller.abort())
    expect(await waiting).toMatchObject({ done: true })
    expect(events.eventNames()).toEqual([])
  })

  test.each(['Readable.from', 'the signal', 'the next result'])(
    '%s ends a pipeline whose client has left',
    async (how) => {
      const { results, controller, events, submit } = startWatching(String)
      const source = { [Symbol.asyncIterator]: () => results }
      const client = new PassThrough()
      const piped = pipeline(
        how === 'Readable.from' ? Readable.from(source) : source,
        client,
      )
      await once(client, 'data')
      await new Promise(setImmediate)
      expect(events.eventNames()).toEqual(['change'])
      client.destroy()
      if (how === 'the signal') controller.abort()
      if (how === 'the next result') submit('a')
      await expect(piped).rejects.toThrow()
      expect(events.eventNames()).toEqual([])
    },
  )

  test('a query’s error reaches the loop', async () => {
    await expect(startWatching(() => push).next()).rejects.toThrow(
      'result is a function',
    )
  })
})
