/** Crashes and restarts: persistent state must survive them (§5.1 to §5.4). */
import { existsSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PowerFailure, randomStreams, withWriteHooks } from 'tools/simulator'
import { expect, test } from 'vitest'
import { FileStorage, type Storage } from '../src/storage.ts'
import { Harness, scenario } from './harness.ts'

/** Long enough for a command to commit on every server. */
const COMMIT_MS = 250
/** Long enough for an election to finish. */
const ELECTION_MS = 450
/** Enough time for hundreds of writes to a busy disk. */
const REAL_DISK_MS = 60_000

scenario('the cluster keeps committing after a follower crashes', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  await h.crashPeer((id + 1) % 3)
  h.submitToServer(id, 5)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(5, 2)
})

scenario('a restarted follower reapplies every entry exactly once', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  for (const command of [5, 6, 7]) h.submitToServer(id, command)
  await h.sleepMs(COMMIT_MS)
  const follower = (id + 1) % 3
  await h.crashPeer(follower)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(7, 2)

  await h.restartPeer(follower)
  await h.sleepMs(ELECTION_MS)
  const next = await h.checkSingleLeader()
  h.submitToServer(next.id, 8)
  await h.sleepMs(COMMIT_MS)
  expect(h.commandsOf(follower)).toEqual(['5', '6', '7', '8'])
})

scenario('a crashed leader is replaced and rejoins as a follower', 3, async (h) => {
  const old = await h.checkSingleLeader()
  h.submitToServer(old.id, 5)
  await h.sleepMs(COMMIT_MS)
  await h.crashPeer(old.id)
  const next = await h.checkSingleLeader()
  h.submitToServer(next.id, 6)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(6, 2)

  await h.restartPeer(old.id)
  await h.sleepMs(ELECTION_MS)
  expect((await h.checkSingleLeader()).term).toBeGreaterThanOrEqual(next.term)
  h.checkCommittedN(5, 3)
  h.checkCommittedN(6, 3)
})

scenario('committed entries survive a crash of the whole cluster', 3, async (h) => {
  const old = await h.checkSingleLeader()
  for (const command of [5, 6, 7]) h.submitToServer(old.id, command)
  await h.sleepMs(COMMIT_MS)
  for (const id of h.ids) await h.crashPeer(id)
  await h.sleepMs(COMMIT_MS)
  for (const id of h.ids) await h.restartPeer(id)

  const next = await h.checkSingleLeader()
  expect(next.term).toBeGreaterThan(old.term)
  h.submitToServer(next.id, 8)
  await h.sleepMs(COMMIT_MS)
  for (const id of h.ids) expect(h.commandsOf(id)).toEqual(['5', '6', '7', '8'])
})

scenario('uncommitted entries of an isolated leader are overwritten', 3, async (h) => {
  const old = await h.checkSingleLeader()
  for (const command of [5, 6]) h.submitToServer(old.id, command)
  await h.sleepMs(COMMIT_MS)
  h.disconnectPeer(old.id)
  for (const command of [21, 22, 23, 24]) h.submitToServer(old.id, command)
  const next = await h.checkSingleLeader()
  for (const command of [8, 9, 10]) h.submitToServer(next.id, command)
  await h.sleepMs(COMMIT_MS)
  h.checkNotCommitted(21)
  h.checkCommittedN(10, 2)

  await h.crashPeer(next.id)
  await h.sleepMs(60)
  await h.restartPeer(next.id)
  h.reconnectPeer(old.id)
  await h.sleepMs(ELECTION_MS)
  const last = await h.checkSingleLeader()
  h.submitToServer(last.id, 11)
  await h.sleepMs(COMMIT_MS)
  for (const id of h.ids) {
    expect(h.commandsOf(id)).toEqual(['5', '6', '8', '9', '10', '11'])
  }
})

scenario(
  'servers agree on a command in flight when its leader crashes',
  3,
  async (h) => {
    const old = await h.checkSingleLeader()
    h.submitToServer(old.id, 5)
    await h.sleepMs(1)
    // Real sockets are sometimes faster than that.
    if (h.run.network === 'simulated') h.checkNotCommitted(5)
    await h.crashPeer(old.id)
    const next = await h.checkSingleLeader()
    await h.restartPeer(old.id)
    h.submitToServer(next.id, 6)
    await h.sleepMs(ELECTION_MS)
    // Nobody saw 5 commit, so it may be lost, as long as all servers agree.
    const [first, ...others] = h.ids.map((id) => h.commandsOf(id))
    for (const other of others) expect(other).toEqual(first)
    expect([['6'], ['5', '6']]).toContainEqual(first)
  },
)

scenario('a command survives a brief disconnect of its leader', 3, async (h) => {
  const old = await h.checkSingleLeader()
  h.submitToServer(old.id, 5)
  await h.sleepMs(15)
  h.disconnectPeer(old.id)
  await h.sleepMs(1)
  h.reconnectPeer(old.id)
  await h.sleepMs(ELECTION_MS)
  h.checkCommittedN(5, 3)
})

scenario('a briefly disconnected leader stays the leader', 3, async (h) => {
  const old = await h.checkSingleLeader()
  h.submitToServer(old.id, 5)
  await h.sleepMs(COMMIT_MS)
  h.disconnectPeer(old.id)
  await h.sleepMs(40)
  h.reconnectPeer(old.id)
  await h.sleepMs(200)
  h.submitToServer(old.id, 7)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(7, 3)
  expect(h.report(old.id)).toMatchObject({ isLeader: true, term: old.term })
})

scenario('commands commit once requests are no longer dropped', 3, async (h) => {
  const { id } = await h.checkSingleLeader()
  h.submitToServer(id, 5)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(5, 3)

  h.peerDropCallsAfterN(id, 0)
  h.submitToServer(id, 6)
  await h.sleepMs(30)
  h.checkNotCommitted(6)
  h.peerDontDropCalls(id)
  await h.sleepMs(ELECTION_MS)
  const next = await h.checkSingleLeader()
  h.submitToServer(next.id, 7)
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN(7, 3)
})

scenario('committed entries survive rolling crashes and restarts', 5, async (h) => {
  const commands = ['a', 'b', 'c', 'd', 'e']
  for (const [round, command] of commands.entries()) {
    const { id } = await h.checkSingleLeader()
    h.submitToServer(id, command)
    await h.sleepMs(COMMIT_MS)
    const victims = [1, 2].map((i) => (id + round + i) % 5)
    for (const victim of victims) await h.crashPeer(victim)
    for (const victim of victims) await h.restartPeer(victim)
    await h.sleepMs(ELECTION_MS)
  }
  const { id } = await h.checkSingleLeader()
  h.submitToServer(id, 'f')
  await h.sleepMs(COMMIT_MS)
  for (const id of h.ids) expect(h.commandsOf(id)).toEqual([...commands, 'f'])
})

scenario('an entry survives if one of its two replicas restarts', 3, async (h) => {
  const { id: leader } = await h.checkSingleLeader()
  const [follower, lagging] = others(h, leader) as [number, number]
  await commit(h, 101, 3)

  h.disconnectPeer(lagging)
  await commit(h, 102, 2)
  await h.crashPeer(leader)
  await h.crashPeer(follower)
  h.reconnectPeer(lagging)
  await h.restartPeer(leader)
  await commit(h, 103, 2)

  await h.restartPeer(follower)
  await commit(h, 104, 3)
  for (const id of h.ids) expect(h.commandsOf(id)).toEqual(['101', '102', '103', '104'])
})

scenario('logs agree despite leader crashes (figure 8)', 5, async (h) => {
  await crashAndRestart(h)
})

scenario('logs agree despite leader crashes on an unreliable network', 5, async (h) => {
  h.setReliable(false)
  await crashAndRestart(h)
})

scenario('committed entries survive random crashes and disconnects', 5, async (h) => {
  const random = randomStreams(h.run.seed)()
  const committed = new Set<string>()
  for (let round = 0; round < 100; round += 1) {
    const id = Math.floor(random() * 5)
    const chance = random()
    if (chance < 0.2) h.disconnectPeer(id)
    else if (chance < 0.4 && h.isAlive(id)) await h.crashPeer(id)
    else await recover(h, id)
    submitToLeaders(h, round)
    await h.sleepMs(60 * random())
    const commands = h.ids.flatMap((each) => h.commandsOf(each))
    for (const command of commands) committed.add(command)
  }

  for (const id of h.ids) await recover(h, id)
  await expectAgreement(h)
  expect(committed.size).toBeGreaterThan(0)
  expect(h.commandsOf(0)).toEqual(expect.arrayContaining([...committed]))
})

scenario('crashes, partitions and message loss together lose nothing', 5, async (h) => {
  h.setReliable(false)
  const committed = new Set<string>()
  for (let round = 0; round < 20; round += 1) {
    const id = (round * 3) % 5
    for (const command of h.commandsOf(id)) committed.add(command)
    if (h.isAlive(id)) await h.crashPeer(id)
    submitToLeaders(h, round)
    await h.sleepMs(40 + 13 * (round % 7))
    await h.restartPeer(id)
    if (round % 4 === 0) h.partition([[id, (id + 1) % 5], others(h, id, (id + 1) % 5)])
    submitToLeaders(h, round)
    await h.sleepMs(150)
    h.heal()
  }
  h.setReliable(true)
  await h.sleepMs(2 * ELECTION_MS)
  const { id } = await h.checkSingleLeader()
  h.submitToServer(id, 'last')
  await h.sleepMs(COMMIT_MS)
  h.checkCommittedN('last', 5)
  expect(committed.size).toBeGreaterThan(0)
  expect(h.commandsOf(id)).toEqual(expect.arrayContaining([...committed]))
})

/** The simulator can cut the power before or after any storage operation. */
for (const victim of ['leader', 'follower'] as const) {
  const power = powerSupply()
  const name = `a ${victim} loses nothing when power fails at any point in a write`
  scenario(name, 3, (h) => tryEveryCrashPoint(h, victim, power), {
    network: 'simulated',
    onWrite: power.onCrashPoint,
  })

  // Real files are slow, so this runs with a single seed.
  const fileTestName = `the log file of a ${victim} keeps acknowledged writes across power failures`
  test(fileTestName, { timeout: REAL_DISK_MS }, async () => {
    await withFiles(power.onCrashPoint, async (openStorage) => {
      const h = await Harness.create(3, { network: 'simulated', openStorage })
      await tryEveryCrashPoint(h, victim, power)
    })
  })
}

type PowerSupply = ReturnType<typeof powerSupply>

/** Cuts one server's power at its nth crash point. */
function powerSupply() {
  let victim: number | null = null
  let crashPointsLeft = 0
  return {
    failAt(crashPoint: number, id: number): void {
      victim = id
      crashPointsLeft = crashPoint
    },
    disarm(): void {
      victim = null
    },
    onCrashPoint(id: number): void {
      if (id !== victim) return
      crashPointsLeft -= 1
      if (crashPointsLeft === 0) throw new PowerFailure()
    },
  }
}

/**
 * Repeats one schedule that has committed entries, overwritten entries and an election.
 * Each run cuts the power one crash point later, until a run finishes without a crash.
 */
async function tryEveryCrashPoint(
  h: Harness,
  victim: 'leader' | 'follower',
  power: PowerSupply,
): Promise<void> {
  let crashed = true
  for (let crashPoint = 1; crashed; crashPoint += 1) {
    const { id: leader } = await h.checkSingleLeader()
    power.failAt(crashPoint, victim === 'leader' ? leader : (leader + 1) % 3)
    h.submitToServer(leader, `a ${crashPoint}`)
    crashed = await runAndRestartCrashed(h, 20)
    h.disconnectPeer(leader)
    h.submitToServer(leader, `lost ${crashPoint}`)
    crashed = (await runAndRestartCrashed(h, ELECTION_MS)) || crashed
    submitToLeaders(h, crashPoint)
    crashed = (await runAndRestartCrashed(h, 20)) || crashed
    h.reconnectPeer(leader)
    crashed = (await runAndRestartCrashed(h, ELECTION_MS)) || crashed
    if (crashPoint === 1) expect(crashed, 'the power failed').toBe(true)
    expect(crashPoint).toBeLessThan(300)
  }
  power.disarm()
  await expectAgreement(h)
}

/** Advances time, restarting crashed servers at once. @returns whether any crashed. */
async function runAndRestartCrashed(h: Harness, ms: number): Promise<boolean> {
  let crashed = false
  for (let waited = 0; waited < ms; waited += 5) {
    await h.sleepMs(5)
    for (const id of h.ids.filter((id) => !h.isAlive(id))) {
      await h.restartPeer(id)
      crashed = true
    }
  }
  return crashed
}

/** Runs `body` with real files in place of the simulated disks. */
async function withFiles(
  onCrashPoint: (id: number) => void,
  body: (openStorage: (id: number) => Storage) => Promise<void>,
): Promise<void> {
  // Prefer a RAM disk if there is one, because fsync is slow on a real disk.
  const tempRoot = existsSync('/dev/shm') ? '/dev/shm' : tmpdir()
  const directory = mkdtempSync(join(tempRoot, 'raft-'))
  const files = new Map<number, FileStorage>()
  const openStorage = (id: number) => {
    files.get(id)?.close()
    const file = new TornWriteStorage(join(directory, `${id}.log`), () =>
      onCrashPoint(id),
    )
    files.set(id, file)
    return withWriteHooks(
      file,
      () => onCrashPoint(id),
      () => onCrashPoint(id),
    )
  }
  try {
    await body(openStorage)
  } finally {
    for (const file of files.values()) file.close()
    rmSync(directory, { recursive: true })
  }
}

/** Leaves a torn write behind when the power fails during a sync. */
class TornWriteStorage extends FileStorage {
  private readonly path: string
  private readonly onMidWrite: () => void

  constructor(path: string, onMidWrite: () => void) {
    super(path)
    this.path = path
    this.onMidWrite = onMidWrite
  }

  override sync(): void {
    const before = statSync(this.path).size
    super.sync()
    const after = statSync(this.path).size
    try {
      this.onMidWrite()
    } catch (failure) {
      truncateSync(this.path, before + Math.floor((after - before) / 2))
      throw failure
    }
  }
}

/** Submits a command to the current leader and expects `n` servers to apply it. */
async function commit(h: Harness, command: unknown, n: number): Promise<void> {
  await h.sleepMs(ELECTION_MS)
  const { id } = await h.checkSingleLeader()
  h.submitToServer(id, command)
  await h.sleepMs(ELECTION_MS)
  h.checkCommittedN(command, n)
}

/** Repeatedly crashes the leader just after a submit, and restarts another server. */
async function crashAndRestart(h: Harness): Promise<void> {
  const random = randomStreams(h.run.seed)()
  let leadersCrashed = 0
  for (let round = 0; round < 150; round += 1) {
    await h.sleepMs(150 * random())
    submitToLeaders(h, round)
    await h.sleepMs(15 * random())
    const leader = h.ids.find((id) => h.report(id).isLeader)
    if (leader !== undefined) {
      // Drop its messages in flight, so the command reaches only some servers, or none.
      h.disconnectPeer(leader)
      await h.crashPeer(leader)
      leadersCrashed += 1
    }
    const down = h.ids.filter((id) => !h.isAlive(id))
    if (down.length > 2) await recover(h, down[Math.floor(random() * 3)] as number)
  }
  expect(leadersCrashed).toBeGreaterThan(1)
  for (const id of h.ids) await recover(h, id)
  await expectAgreement(h)
}

async function recover(h: Harness, id: number): Promise<void> {
  h.reconnectPeer(id)
  if (!h.isAlive(id)) await h.restartPeer(id)
}

/** Commits one last command and checks that all servers applied the same sequence. */
async function expectAgreement(h: Harness): Promise<void> {
  h.setReliable(true)
  await h.sleepMs(2 * ELECTION_MS)
  const { id } = await h.checkSingleLeader()
  h.submitToServer(id, 'last')
  await h.sleepMs(2 * COMMIT_MS)
  for (const other of h.ids) expect(h.commandsOf(other)).toEqual(h.commandsOf(id))
  expect(h.commandsOf(id).at(-1)).toBe('last')
}

function submitToLeaders(h: Harness, round: number): void {
  for (const id of h.ids) {
    h.submitToServer(id, `${round} by ${id} in ${h.report(id).term}`)
  }
}

function others(h: Harness, ...ids: number[]): number[] {
  return h.ids.filter((id) => !ids.includes(id))
}
