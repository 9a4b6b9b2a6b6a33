// @module-tag slow
// @module-tag real-time
/** Real replicas, whose queries and hashes take more than one turn of the event loop. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { counter } from '../../../../examples/counter.ts'
import { StateCheck } from '../../../src/library/replica/checks/state-check.ts'
import { startReplica } from '../../../src/library/replica/index.ts'
import { Copy } from '../../../src/library/replica/values/copy.ts'
import { WorkQueue } from '../../../src/library/replica/work-queue.ts'
import { planCluster } from './fixtures.ts'

const POLLING = { timeout: 30_000 }

function stopLater<R extends { stop(): Promise<void> }>(replica: R): R {
  onTestFinished(replica.stop)
  return replica
}

test('a watcher that sorts is caught everywhere, and a read that does is refused', async () => {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => spy.mockRestore())
  type State = { ids: number[] }
  const states = new Set<object>()
  const apply = (state: State, id: number) => {
    states.add(state)
    state.ids.push(id)
  }
  const machine = { name: 'ids', initial: { ids: [...Array(5_000).keys()] }, apply }
  const { ids, options } = await planCluster(3)
  const all = await Promise.all(
    ids.map((id) => startReplica(machine, options(id)).then(stopLater)),
  )
  const [a, b] = all as [(typeof all)[0], (typeof all)[0]]
  const sort = (state: State) => state.ids.sort((x, y) => x - y).length
  const watchers = all.map(({ watch }) => watch(sort)[Symbol.asyncIterator]())
  await Promise.all(watchers.map((each) => each.next()))
  await a.submit(-1)
  for (const each of watchers) await expect(each.next()).rejects.toThrow(TypeError)
  for (const { read } of all) expect(await read((state) => state.ids.at(-1))).toBe(-1)

  do await a.submit(-2)
  while (!(await a.read((state) => states.has(state) && sort(state))))
  await expect
    .poll(() => a.read(() => 'answered').catch(String), POLLING)
    .toMatch(/is wrong/)
  expect(await b.read((state) => state.ids.at(-1))).toBe(-2)
})

/** Makes the next copy last until something needs the queue to be empty. */
function holdNextCopy(): { isHeld: boolean } {
  const hold = { isHeld: false }
  const [{ fill }, { finish }] = [Copy.prototype, WorkQueue.prototype]
  vi.spyOn(Copy.prototype, 'fill').mockImplementationOnce(function* (
    this: Copy<object>,
  ) {
    hold.isHeld = true
    while (hold.isHeld) yield
    yield* fill.call(this)
  })
  vi.spyOn(WorkQueue.prototype, 'finish').mockImplementation(function (this: WorkQueue) {
    hold.isHeld = false
    finish.call(this)
  })
  onTestFinished(() => void vi.restoreAllMocks())
  return hold
}

test('an entry that waits for a copy counts once, through snapshots and a stop', async () => {
  const { options, http } = await planCluster(3)
  const post = (id: number, path: string, body = '') =>
    fetch(`http://${http(id)}/${path}`, { method: 'POST', body })
  const status = async (id: number) =>
    (await (await fetch(`http://${http(id)}/status`)).json()) as Record<string, number>
  // A second instance of the library has a queue of its own.
  vi.resetModules()
  const other = await import('../../../src/library/replica/index.ts')
  const apply = vi.fn(counter.apply)
  const startFollower = () =>
    startReplica(
      { ...counter, apply },
      { ...options(2), electionTimeout: [60_000, 60_000] },
    ).then(stopLater)
  const startOther = (id: number) =>
    other
      .startReplica(counter, { ...options(id), electionTimeout: [400, 800] })
      .then(stopLater)
  let [peer, , follower] = await Promise.all([
    startOther(0),
    startOther(1),
    startFollower(),
  ])
  const count = () => follower.read((state) => state.count)
  const submitDuringCopy = async () => {
    const before = await peer.submit(1)
    const hold = holdNextCopy()
    const read = count()
    await expect.poll(() => hold.isHeld, POLLING).toBe(true)
    await peer.submit(1)
    const { commitIndex } = await status((await status(0)).leader as number)
    await expect
      .poll(async () => (await status(2)).lastApplied, POLLING)
      .toBeGreaterThanOrEqual(commitIndex as number)
    return async ({ release = false } = {}) => {
      hold.isHeld &&= !release
      expect(await read).toBe(before)
      vi.restoreAllMocks()
    }
  }

  let expectRead = await submitDuringCopy()
  expect((await post(2, 'snapshot')).status).toBe(200)
  await expectRead()
  await follower.stop()
  follower = await startFollower()
  expect(await count()).toBe(2)

  expectRead = await submitDuringCopy()
  const { snapshotIndex } = await status(2)
  await post(2, 'block')
  await Promise.all(Array.from({ length: 100 }, () => peer.submit(1)))
  for (const id of [0, 1]) await post(id, 'snapshot')
  await post(2, 'unblock')
  await expectRead()
  expect((await status(2)).snapshotIndex).toBeGreaterThan(snapshotIndex as number)
  expect(await count()).toBe(104)

  expectRead = await submitDuringCopy()
  // The final check would wait for the copy.
  vi.spyOn(StateCheck.prototype, 'timeHashing').mockResolvedValue(null)
  await follower.stop()
  await expectRead({ release: true })
  expect(apply).toHaveLastReturnedWith(105)
  follower = await startFollower()
  expect(await count()).toBe(106)
})
