/** A server that loses persisted entries must not harm the rest of the cluster. */
import { expect, test } from 'vitest'
import { MemoryStorage } from '../src/storage.ts'
import { Harness } from './harness.ts'

/** Long enough for a command to commit on every server. */
const COMMIT_MS = 250

/** The invariants that such data loss violates, whatever the other servers do. */
const EXPECTED_VIOLATIONS = [
  ...['Log Matching', 'Leader Completeness', 'State Machine Safety', 'Equal States'],
  ...['Monotonic Term', 'Monotonic Commit', 'One Vote per Term'],
]

test.each([
  ['all its entries', 0],
  ['its last entry', -1],
] as const)('a leader does not flood a follower that lost %s', async (_name, end) => {
  const disks = [0, 1, 2].map(() => new MemoryStorage())
  const openStorage = (id: number) => disks[id] as MemoryStorage
  const options = {
    network: 'simulated',
    seed: 3,
    openStorage,
    except: EXPECTED_VIOLATIONS,
  } as const
  const h = await Harness.create(3, options)
  const requestsPerSecond = async () => {
    const before = h.rpcCount()
    await h.sleepMs(1_000)
    return h.rpcCount() - before
  }
  const { id } = await h.checkSingleLeader()
  for (let i = 0; i < 20; i += 1) h.submitToServer(id, i)
  await h.sleepMs(COMMIT_MS)
  const baseline = await requestsPerSecond()

  const victim = (id + 1) % 3
  await h.crashPeer(victim)
  const { currentTerm, votedFor, log } = openStorage(victim).load()
  const disk = new MemoryStorage()
  disk.saveTermAndVote(currentTerm, votedFor)
  disk.saveEntries(1, log.slice(0, end))
  disk.sync()
  disks[victim] = disk
  await h.restartPeer(victim)
  h.submitToServer(id, 'one more')
  await h.sleepMs(COMMIT_MS)

  expect(await requestsPerSecond()).toBeLessThan(2 * baseline)
  expect(h.report(id)).toMatchObject({ isLeader: true, commitIndex: log.length + 1 })
  await h.shutdown().catch(() => {})
})
