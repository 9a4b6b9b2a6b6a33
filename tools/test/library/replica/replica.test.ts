// @module-tag slow
// @module-tag real-time
/** Replicas that share this process. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { counter } from '../../../../examples/counter.ts'
import { FileStorage } from '../../../../part7/src/storage.ts'
import { HttpTransport } from '../../../../server/src/http/transport.ts'
import { backUp } from '../../../../server/src/part7/backup/backup.ts'
import { restore } from '../../../../server/src/part7/backup/restore.ts'
import { Admin } from '../../../../server/src/part7/http/admin.ts'
import { startServer } from '../../../../server/src/part7/node/serve.ts'
import { readSecrets } from '../../../../server/src/tls.ts'
import { CertificateAuthority } from '../../../../server/test/support/certificates.ts'
import {
  ApplyError,
  NotDone,
  type Replica,
  startReplica,
  UnknownOutcome,
} from '../../../src/library/replica/index.ts'
import { toServeOptions } from '../../../src/library/replica/options.ts'
import { planCluster } from './fixtures.ts'

const POLLING = { timeout: 30_000 }

type Counter = Replica<{ count: number }, number, number>
type Work = (replica: Counter) => Promise<unknown>

const start: typeof startReplica = async (machine, options) => {
  const replica = await startReplica(machine, options)
  replica.stopped.catch(() => {})
  onTestFinished(replica.stop)
  return replica
}

async function startCounters(size: number) {
  const plan = await planCluster(size)
  const replicas = await Promise.all(
    plan.ids.map((id) => start(counter, plan.options(id))),
  )
  for (const replica of replicas) await replica.submit(1)
  const at = (id: number) => replicas[id] as (typeof replicas)[0]
  return { ...plan, at }
}

const statusAt = async (address: string) =>
  (await (await fetch(`http://${address}/status`)).json()) as {
    leader: number
    snapshotIndex: number
    unstarted: number[]
  }

/** Collects the warnings, and keeps them off the terminal. */
function spyOnWarnings() {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => spy.mockRestore())
  return () => spy.mock.calls.map(([text, type]) => `${type}: ${text}`)
}

async function expectError(
  promise: Promise<unknown>,
  message: RegExp,
  type: object = Error,
) {
  await expect(promise).rejects.toThrow(message)
  await expect(promise).rejects.toBeInstanceOf(type)
  await expect(promise).rejects.not.toThrow(/ --\w/)
}

test.each([
  [{ apply: async () => 1 }, {}, /`apply` must be synchronous/],
  [{ initial: 0 }, {}, /`initial` must be an object/],
  [{ initial: { seen: new WeakSet() } }, {}, /initial.seen is an instance of WeakSet/],
  [{ name: '' }, {}, /`name`/],
  [{}, { id: '0' }, /`id`/],
  [{}, { id: 7 }, /`cluster` has no server 7/],
  [{}, { cluster: 'localhost' }, /`cluster`.*ID=HOST/],
  [{}, { electionTimeout: [300, 150] }, /`electionTimeout`/],
  [{}, { allowOrigin: ['localhost:5173'] }, /`allowOrigin`.*SCHEME:/],
  [{}, { allowOrigin: true }, /`allowOrigin`: expected an origin/],
  [{}, { listen: '0.0.0.0' }, /`tls`.*`insecure/],
  [{}, { tls: { ca: 'none', cert: 'none', key: 'none' } }, /`tls`: none cannot be read/],
])('rejects the machine %o with the options %o', async (machine, options, message) => {
  const plan = await planCluster(1)
  await expectError(
    start(
      { ...counter, ...machine } as never,
      { ...plan.options(0), ...options } as never,
    ),
    message,
  )
})

test('a web page needs `allowOrigin`, even on localhost', async () => {
  const { options, http } = await planCluster(1)
  await start(counter, { ...options(0), allowOrigin: 'http://localhost:5173/' })
  const fetchFrom = (origin: string) =>
    fetch(`http://${http(0)}/status`, { headers: { origin } })
  expect((await fetchFrom('http://localhost:5173')).status).toBe(200)
  const rejected = await fetchFrom('http://localhost:5174')
  expect(rejected.status).toBe(403)
  expect(await rejected.text()).toContain('with `allowOrigin`')
})

test('a directory opens only for its own server and machine, and loses nothing', async () => {
  const { at, options, directory } = await startCounters(1)
  const own = options(0)
  await expectError(start(counter, own), /in use by process/)
  const other = { ...own, data: join(directory, 'other') }
  await expectError(start(counter, other), /already in use.*`cluster`/)
  await at(0).stop()
  await (await start(counter, other)).stop()

  await expectError(
    start({ ...counter, name: 'job queue' }, own),
    /"counter", not the machine "job queue".*`data`/,
  )
  await expectError(
    start({ ...counter, initial: { count: 1 } }, own),
    /different `initial`.*order/,
  )
  await expectError(
    start(counter, { ...options(1, [1]), data: own.data }),
    /pass `id` 0/,
  )
  await expect(startServer(toServeOptions(own))).rejects.toThrow(
    'not the key/value store',
  )
  expect(() =>
    restore({ id: 0, explicit: undefined, listed: undefined }, own.data, null),
  ).toThrow('restore a backup')
  // Earlier releases compare this file with their ID.
  expect(readFileSync(join(own.data, 'id'), 'utf8')).toMatch(/^0@counter/)
  expect(await (await start(counter, own)).submit(1)).toBe(2)

  await (await startServer(toServeOptions(options(1, [1])))).stop()
  await expectError(start(counter, options(1, [1])), /belongs to the key\/value store/)
})

test('bad commands, results and states are reported, and the replica keeps serving', async () => {
  const { options, http } = await planCluster(1)
  const lines: string[] = []
  const warnings = spyOnWarnings()
  const replica = await start(
    {
      name: 'careless',
      initial: { n: 0, x: [] as unknown[] },
      apply(state, command: unknown) {
        state.n += 1
        if (command === 'throw') throw new Error('no')
        if (command === 'spoil') state.x.push(() => 1)
        if (command === 'repair') state.x = []
        return state.x
      },
    },
    { ...options(0), log: (line) => lines.push(line) },
  )
  await expectError(
    replica.submit({ a: [Symbol()] }),
    /command.a\[0\] is a symbol/,
    NotDone,
  )
  await expectError(replica.submit('é'.repeat(140_000)), /command is too large/, NotDone)
  await expectError(replica.submit('throw'), /^no$/, ApplyError)
  await expectError(replica.submit('spoil'), /command ran, but result\[0\]/, ApplyError)
  // Enough for a snapshot to be due.
  await Promise.allSettled(
    Array.from({ length: 40 }, () => replica.submit('x'.repeat(250_000))),
  )
  expect(lines).toContainEqual(
    expect.stringMatching(/skipping a snapshot.*state.x\[0\]/),
  )
  expect(warnings()).toEqual([expect.stringMatching(/^RaftWarning.*state.x\[0\]/)])
  expect(lines).toContainEqual(expect.stringMatching(/threw "no" at .*replica.test.ts/))
  const download = async () => (await fetch(`http://${http(0)}/snapshot`)).text()
  expect(await download()).toContain('state.x[0] is a function')
  expect((await statusAt(http(0))).snapshotIndex).toBe(0)

  ;(await replica.submit('repair')).push('only in the copy')
  ;(await replica.read(({ x }) => x)).push('only in the copy')
  expect(await replica.read((state) => state)).toEqual({ n: 43, x: [] })
  expect(await download()).toContain('crc32')
  for (const path of ['kv/command', 'kv', 'sessions', 'applied'])
    expect((await fetch(`http://${http(0)}/${path}`, { method: 'POST' })).status).toBe(
      403,
    )
})

test('calls beyond the limit are not done, and the others take effect once', async () => {
  const { at } = await startCounters(1)
  const results = await Promise.all(
    Array.from({ length: 11_000 }, () =>
      at(0)
        .submit(1)
        .catch((error) => error),
    ),
  )
  const counts = results.filter((result) => !(result instanceof NotDone))
  expect(results[10_000].message).toContain('too many calls')
  expect(counts).toEqual(counts.map((_, i) => i + 2))
  expect(await at(0).read(({ count }) => count)).toBe(counts.at(-1))
})

test('a read at an isolated server waits for the commands that it missed', async () => {
  const { at, http } = await startCounters(3)
  const { leader } = await statusAt(http(0))
  const follower = (leader + 1) % 3
  await fetch(`http://${http(follower)}/block`, { method: 'POST' })
  await at(leader).submit(1)
  const read = at(follower).read(({ count }) => count)
  await fetch(`http://${http(follower)}/unblock`, { method: 'POST' })
  expect(await read).toBe(4)
})

test('a lost disk and another machine are turned away, and a new ID replaces them', async () => {
  const { at, options, http } = await startCounters(3)
  await expect
    .poll(async () => (await statusAt(http(0))).unstarted, { timeout: 10_000 })
    .toEqual([])
  await at(2).stop()
  rmSync(options(2).data, { recursive: true })
  await expectError((await start(counter, options(2))).stopped, /no data.*a new `id`/)
  const newcomer = options(3, [0, 1, 3])
  await expectError(
    (await start({ ...counter, name: 'other' }, newcomer)).stopped,
    /runs the machine "counter".*`cluster`/,
  )
  rmSync(newcomer.data, { recursive: true })

  const transport = new HttpTransport()
  onTestFinished(() => transport.close())
  const admin = new Admin({
    servers: [http(0)],
    transport,
    signal: AbortSignal.timeout(60_000),
  })
  await admin.remove(2)
  expect(await (await start(counter, newcomer)).submit(1)).toBe(4)
  await admin.remove(1)
  await at(1).stopped
  await expectError(at(1).submit(1), /has stopped/, NotDone)
})

test('a deleted log raises a warning, and snapshots wait until it is back', async () => {
  const warnings = spyOnWarnings()
  const { at, options, http } = await startCounters(1)
  const { data } = options(0)
  const snapshot = (method: string) => fetch(`http://${http(0)}/snapshot`, { method })
  renameSync(data, `${data}-moved`)
  for (const response of [await snapshot('GET'), await snapshot('POST')]) {
    expect(response.status).toBe(409)
    expect(await response.text()).toContain('was deleted')
  }
  await expect.poll(warnings, POLLING).toEqual([expect.stringContaining('was deleted')])
  expect(await at(0).read(({ count }) => count)).toBe(1)
  renameSync(`${data}-moved`, data)
  expect((await snapshot('POST')).status).toBe(200)
})

test.each([1, 3])(
  '%i replicas refuse an edit until it is accepted once',
  async (size) => {
    const warnings = spyOnWarnings()
    const { options, ids, http } = await planCluster(size)
    const edited = {
      ...counter,
      apply: (state: { count: number }) => (state.count += 10),
    }
    const run = async (machine: typeof counter, acceptState: boolean, work: Work) => {
      const all = await Promise.all(
        ids.map((id) => start(machine, { ...options(id), acceptState })),
      )
      await work(all[0] as Counter)
      await Promise.all(all.map(({ stop }) => stop()))
    }
    const expectCount = (count: number) => async (replica: Counter) =>
      expect(await replica.read((state) => state.count)).toBe(count)
    await run(counter, false, (replica) => replica.submit(1))
    await run(edited, false, async ({ read, submit, watch }) => {
      const refusal = /state of server 0 is wrong.*replay differs.*`acceptState: true`/
      await expectError(submit(1), refusal, NotDone)
      await expectError(
        read(() => 1),
        refusal,
        NotDone,
      )
      await expectError(
        watch(() => 1)
          [Symbol.asyncIterator]()
          .next(),
        refusal,
        NotDone,
      )
      for (const request of ['GET snapshot', 'POST snapshot', 'GET ready']) {
        const [method = '', path] = request.split(' ')
        const response = await fetch(`http://${http(0)}/${path}`, { method })
        expect([response.ok, await response.text()]).toEqual([
          false,
          expect.stringMatching(refusal),
        ])
      }
      expect(warnings()).toContainEqual(expect.stringMatching(refusal))
    })
    await run(counter, false, expectCount(1))
    await run(edited, true, expectCount(10))
    await run(edited, false, expectCount(10))
  },
)

test('a wrong leader gives no result, and watchers of healthy replicas follow', async () => {
  const warnings = spyOnWarnings()
  const { at, options, http } = await startCounters(3)
  const seen: number[] = []
  const watching = (async () => {
    for await (const count of at(0).watch(({ count }) => count)) seen.push(count)
  })()
  await expect.poll(() => seen, POLLING).toEqual([3])
  await at(2).stop()
  expect(warnings()).toEqual([])
  const apply = (state: { count: number }) => (state.count += 10)
  const wrong = await start({ ...counter, apply }, options(2))
  await expectError(
    wrong.read(() => 1),
    /is wrong/,
    NotDone,
  )
  const transfer = { method: 'POST', body: '{"to":2}' }
  await expect
    .poll(
      async () => (await fetch(`http://${http(2)}/transfer`, transfer)).status,
      POLLING,
    )
    .toBe(200)
  expect(await at(1).submit(1)).toBe(4)
  await expect.poll(() => seen, POLLING).toEqual([3, 4])
  expect(warnings()).toEqual([expect.stringMatching(/server 2 is wrong/)])
  await at(0).stop()
  await watching

  // A loop that retries for good leaves the event loop its turns.
  let hasRun = false
  setImmediate(() => (hasRun = true))
  await expect(at(0).submit(1)).rejects.toThrow(NotDone)
  expect(hasRun).toBe(true)
})

test('a member at the wrong address, or beside another cluster, says so', async () => {
  const warnings = spyOnWarnings()
  const { at, options, directory } = await startCounters(2)
  await at(1).stop()
  await at(0).stop()
  const rival = { ...options(1, [1]), data: join(directory, 'rival') }
  await (await start(counter, rival)).submit(1)
  await expectError(start(counter, options(1)), /Stop that program\. .* must keep/)
  await start(counter, options(0))
  const elsewhere = options(2, [2]).cluster.replace('2=', '1=')
  await start(counter, { ...options(1), cluster: elsewhere })
  await expect.poll(() => warnings().join(), POLLING).toMatch(/0: clusters .* share/)
  expect(warnings().join()).toMatch(/1: the cluster lists it as/)
})

test('with TLS, a backup restores, and a joining server gets its state', async () => {
  const { options, http, directory } = await planCluster(2)
  const authority = await CertificateAuthority.create(directory, 'ca')
  const startSecure = async (id: number, members: number[]) => {
    const files = await authority.issue(`raft-server-${id}`)
    const tls = { ca: files.tlsCa, cert: files.tlsCert, key: files.tlsKey }
    return start(counter, { ...options(id, members), tls })
  }
  const original = await startSecure(0, [0])
  await original.submit(5)
  const transport = new HttpTransport(readSecrets(await authority.issue('operator')))
  onTestFinished(() => transport.close())
  const file = join(directory, 'backup')
  await backUp(file, http(0), transport, AbortSignal.timeout(60_000))
  await original.stop()
  rmSync(options(0).data, { recursive: true })

  restore({ id: 0, explicit: undefined, listed: undefined }, options(0).data, file)
  await startSecure(0, [0, 1])
  const joiner = await startSecure(1, [0, 1])
  expect(await joiner.submit(1)).toBe(6)
  expect(await joiner.read(({ count }) => count)).toBe(6)
})

test('empty servers of different machines never form a cluster', async () => {
  const { options, http } = await planCluster(2)
  const lines: string[] = []
  for (const id of [0, 1])
    await start(
      { ...counter, name: `${id}` },
      { ...options(id), log: (line) => lines.push(line) },
    )
  await expect
    .poll(() => lines.join(), { timeout: 20_000 })
    .toContain('run different state machines')
  for (const id of [0, 1])
    expect(await statusAt(http(id))).toMatchObject({ commitIndex: 0 })
})

test('no command reaches a cluster that has taken over the leader’s address', async () => {
  // Each has a session with the same ID.
  const [ours, theirs] = await Promise.all([startCounters(2), startCounters(2)])
  const follower = 1 - (await statusAt(ours.http(0))).leader
  const theirLeader = theirs.http((await statusAt(theirs.http(0))).leader)
  const { request } = HttpTransport.prototype
  let misrouted = 0
  const spy = vi.spyOn(HttpTransport.prototype, 'request')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(function (this: HttpTransport, address, sent, signal) {
    const isMisrouted = sent.method === 'POST' && misrouted++ < 3
    return request.call(this, isMisrouted ? theirLeader : address, sent, signal)
  })
  await ours.at(follower).submit(100)
  expect(misrouted).toBeGreaterThan(3)
  expect(await ours.at(0).read(({ count }) => count)).toBe(102)
  expect(await theirs.at(0).read(({ count }) => count)).toBe(2)
})

test.each([
  ['a timer', 1, 'sync'],
  ['a call', 1, 'saveEntries'],
  ['a message handler', 2, 'sync'],
] as const)(
  'a disk failure in %s arrives through `stopped`',
  async (_, size, method) => {
    const { at, http, options } = await startCounters(size)
    // A follower, if there is one.
    const id = ((await statusAt(http(0))).leader + 1) % size
    const failure = new Error('the disk is gone')
    const original = FileStorage.prototype[method]
    const write = vi.spyOn(FileStorage.prototype, method)
    onTestFinished(() => write.mockRestore())
    write.mockImplementation(function (this: { file: string }, ...args: unknown[]) {
      if (this.file.startsWith(options(id).data)) throw failure
      Reflect.apply(original, this, args)
    })
    await expect(at(id).submit(0)).rejects.toThrow(UnknownOutcome)
    await expect(at(id).stopped).rejects.toBe(failure)
    await expect(at(id).submit(1)).rejects.toBe(failure)
    await expect(at(id).read(() => 1)).rejects.toBe(failure)
    const watcher = at(id).watch(() => 1)
    await expect(watcher[Symbol.asyncIterator]().next()).rejects.toBe(failure)
    write.mockRestore()
    expect(await (await start(counter, options(id))).submit(1)).toBe(size + 1)
  },
)

test('no function of the program runs in another caller’s async context', async () => {
  const context = new AsyncLocalStorage<string>()
  const whose = () => context.getStore()
  const [applied, logged] = [new Set<string>(), new Set<string>()]
  const plan = await planCluster(2)
  const [first, second] = (await Promise.all(
    plan.ids.map((id) => {
      const apply = (state: { count: number }, by: number) => {
        applied.add(`${id} as ${whose()}`)
        return counter.apply(state, by)
      }
      const log = () => logged.add(`${id} as ${whose()}`)
      const options = { ...plan.options(id), log }
      return context.run(`server ${id}`, () => start({ ...counter, apply }, options))
    }),
  )) as [Counter, Counter]
  /** It outlasts the queue's slice, so the work behind it has to wait. */
  const slowQuery = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6)
    return whose()
  }
  await first.submit(1)
  const watcher = context.run('watcher', () => first.watch((s) => [whose(), s.count]))
  const results = watcher[Symbol.asyncIterator]()
  const next = async () => (await context.run('other', () => results.next())).value
  expect(await next()).toEqual(['watcher', 1])
  const users = ['a', 'b', 'c', 'd', 'e', 'f']
  const visits = users.map((user, i) =>
    context.run(user, async () => {
      const { read, submit } = i % 2 ? first : second
      return (await Promise.all([read(slowQuery), submit(1), read(slowQuery)]))[2]
    }),
  )
  expect(await Promise.all([...visits, first.read(whose)])).toEqual([
    ...users,
    undefined,
  ])
  expect((await next())[0]).toBe('watcher')
  await context.run('operator', () => Promise.all([first.stop(), second.stop()]))
  for (const seen of [applied, logged])
    expect([...seen].sort()).toEqual(['0 as server 0', '1 as server 1'])
})
