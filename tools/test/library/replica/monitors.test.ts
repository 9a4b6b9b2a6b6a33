/** The state check, the pace of snapshots and `watch`, around stores that share a log. */
import { once } from 'node:events'
import { PassThrough, Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  STORE_LABELS,
  toCheckOperation,
} from '../../../src/library/replica/machine-store.ts'
import { paceSnapshots } from '../../../src/library/replica/snapshot-pacing.ts'
import { encode } from '../../../src/library/replica/values/encoding.ts'
import { watch } from '../../../src/library/replica/watch.ts'
import { createCluster, createServer, type List, push, toCommand } from './shared-log.ts'

const double = (state: List, item: unknown) => void state.items.push(item, item)

let emitted: string[]
beforeEach(() => {
  emitted = []
  const spy = vi.spyOn(process, 'emitWarning')
  spy.mockImplementation((text) => void emitted.push(String(text)))
  return () => spy.mockRestore()
})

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

  test('warns the others once per mismatch, and the outvoted hand over', async () => {
    const { at, submit, start, settle, transfers } = await createCluster(
      double,
      push,
      push,
    )
    await submit('milk')
    await submit('eggs')
    expect(emitted).toEqual(
      Array(2).fill(expect.stringContaining('(servers 1, 2 versus server 0)')),
    )
    expect(new Set(transfers)).toEqual(new Set(['0 to 1']))
    expect(at(1).check.trustedSize).toBeNull()

    // Its replay passes the old hashes.
    start(0, push)
    await settle()
    expect(emitted).toHaveLength(2)
    expect(at(1).check.trustedSize).toBeGreaterThan(0)
    start(2, double, { accept: true })
    await settle()
    expect(emitted).toHaveLength(5)
  })

  test('needs no word from a member that is down, and picks no side of a tie', async () => {
    const { submit, transfers, verdicts } = await createCluster(push, double)
    await submit('milk')
    expect([verdicts(), transfers]).toEqual([['wrong', 'wrong'], []])
  })

  test('a hash that was lost is sent again', async () => {
    const { submit, settle, unheard, verdicts } = await createCluster(push, double)
    unheard.add(1)
    await submit('milk')
    expect(verdicts()).toEqual(['ok', 'wrong'])
    unheard.clear()
    await settle()
    expect(verdicts()).toEqual(['wrong', 'wrong'])
  })

  test('has a witness only while a difference would end in a refusal', async () => {
    const { at, submit, start, crash, members } = await createCluster(push, push)
    const hasWitness = async () => (await submit('milk')) && at(0).check.hasWitness
    expect(await hasWitness()).toBe(true)
    start(1, push, { accept: true })
    expect(await hasWitness()).toBe(false)
    start(1, push)
    expect(await hasWitness()).toBe(true)
    members.delete(1)
    expect(at(0).check.hasWitness).toBe(false)
    members.add(1)
    crash(1)
    expect(await hasWitness()).toBe(false)
  })

  test('hashes the state at its entry, even if that had to wait', async () => {
    const { at, commit, log, settle, verdicts } = await createCluster(push, push, push)
    const before = log.length
    const entries = [toCommand('milk'), toCheckOperation({}), toCommand('eggs')]
    void at(2).work.run({ next: () => ({ value: entries.forEach(commit), done: true }) })
    await settle(100)
    expect([log.length - before, verdicts()]).toEqual([6, ['ok', 'ok', 'ok']])
  })

  test('is skipped by a server that already has a later one', async () => {
    const { at, crash, running, submit, log, settle } = await createCluster(
      push,
      push,
      push,
    )
    const [lagging, from] = [at(2), log.length]
    running.delete(2)
    for (const item of ['milk', 'eggs', 'tea']) await submit(item)
    running.set(2, lagging)
    const to = log.length
    for (let i = from; i < to; i += 1) lagging.store.apply(log[i] as never, i + 1)
    await settle(100)
    crash(2)
    expect(log.slice(to).map((each) => STORE_LABELS.command({ ...each }))).toEqual([
      'state check: the hash of server 2',
    ])
  })

  test('a mismatch outlasts the silence of the odd server', async () => {
    const { at, submit } = await createCluster(push, push, double)
    await submit('milk')
    at(2).check.stop()
    await submit('eggs')
    expect(at(0).check.trustedSize).toBeNull()
  })

  test.each([[[1]], [[0, 1, 2]]])('notices a timer that sorts on %j', async (ids) => {
    const { at, submit, settle, running } = await createCluster(push, push, push)
    for (const item of ['milk', 'eggs']) await submit(item)
    for (const id of ids) at(id).items.sort()
    await settle()
    const hasNoticed = (id: number) =>
      /outside `apply`/.test(`${at(id).trust.whyNoResults()}`)
    expect([...running.keys()].filter(hasNoticed)).toEqual(ids)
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
})

test('an error belongs only to the command that threw it', () => {
  const { store, events } = createServer(0, (_, text) => void (text as string).length)
  const errors: unknown[] = []
  events.on('command', (_index, _ms, failure) => errors.push(failure?.thrown))
  for (const text of [null, 'milk']) store.apply(toCommand(text), 1)
  expect(errors).toEqual([expect.any(TypeError), undefined])
})

test.each([
  [100, 1],
  [null, 0],
  [100_000, 0],
])('slow commands on a state of size %s ask for %i snapshots', (size, count) => {
  const { events } = createServer()
  const requestSnapshot = vi.fn()
  paceSnapshots({ events, budgetMs: 75, trustedSize: () => size, requestSnapshot })
  for (const index of [11, 12]) events.emit('command', index, 300, null)
  events.emit('snapshot')
  events.emit('command', 13, 300, null)
  expect(requestSnapshot).toHaveBeenCalledTimes(count)
})

describe('watch', () => {
  function startWatching(query: (items: unknown[]) => unknown) {
    const { events, store, items } = createServer()
    const controller = new AbortController()
    const results = watch({
      events,
      signals: [controller.signal],
      catchUp: async () => void items.push('caught up'),
      runQuery: async () => encode(query(items), 'result'),
      failure: () => null,
    })[Symbol.asyncIterator]()
    const submit = (item: unknown) => store.apply(toCommand(item), 1)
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
