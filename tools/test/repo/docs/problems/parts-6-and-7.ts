/** Solves the problems of parts 6 and 7 with those parts' code. */
import { expect } from 'vitest'
import { KeyValueService } from '../../../../../part6/src/service.ts'
import { toCommand } from '../../../../../part6/src/sessions.ts'
import { MemoryStorage as Storage6 } from '../../../../../part6/src/storage.ts'
import { MemoryStorage as Storage7 } from '../../../../../part7/src/storage.ts'
import {
  configurationOf,
  member,
} from '../../../../../part7/test/support/membership-setup.ts'
import * as given from '../../../../../scripts/figures/problems/data.ts'
import { VirtualClock } from '../../../../src/sim/simulator/index.ts'
import { Cluster, diskWith, logOf, PART, TIMEOUT_MS } from './cluster.ts'
import { toEntry } from './parts-4-and-5.ts'
import { servers, yesOrNo } from './words.ts'

function part6Cluster(term: number, logs: readonly given.Terms[]) {
  return new Cluster(
    (each) => PART[6](each, diskWith(new Storage6(), term, logOf(logs[each.id] ?? []))),
    logs.map(() => ({})),
  )
}

function catchUp() {
  const { term, base, snapshotIndex, logs } = given.CATCH_UP
  const cluster = part6Cluster(term - 1, logs)
  const leader = cluster.server(0)
  Object.assign(leader, { commitIndex: snapshotIndex, lastApplied: snapshotIndex })
  leader.snapshots.tailOf = () => base + 1
  leader.takeSnapshot()
  cluster.elect()
  expect(leader.report()).toMatchObject({ snapshotIndex, firstLogIndex: base + 1 })
  const calls = cluster.run(0, 1, cluster.ids)
  return cluster.ids.slice(1).map((id) => {
    const received = calls.filter(({ to }) => to === id)
    const batch = received.find(
      ({ args, reply }) => args.entries?.length && reply?.success,
    )
    const hasSnapshot = received.some(({ rpc }) => rpc === 'installSnapshot')
    return `${hasSnapshot ? 'the snapshot, then ' : ''}entries from ${Number(batch?.args.prevLogIndex) + 1}`
  })
}

function install() {
  const { term, last, followers } = given.INSTALL
  const cluster = part6Cluster(
    term,
    followers.map(({ log }) => log),
  )
  return followers.map(({ commitIndex }, id) => {
    const server = Object.assign(cluster.server(id), { commitIndex })
    const position = { lastIncludedIndex: last.index, lastIncludedTerm: last.term }
    server.installSnapshot({
      term,
      leaderId: 9,
      ...position,
      offset: 0,
      data: 'x\n',
      done: true,
    })
    const { firstLogIndex: first, lastLogIndex, ...report } = server.report()
    const entries =
      first > lastLogIndex ? 'no entries' : `entries ${first} to ${lastLogIndex}`
    return `${entries}; commitIndex ${report.commitIndex}`
  })
}

function recovery() {
  const { snapshotIndex, log } = given.RECOVERY
  const disk = diskWith(
    new Storage6(),
    1,
    log.map((request) => ({ term: 1, command: request && toCommand(toEntry(request)) })),
  )
  const boot = () => {
    const service: KeyValueService = new KeyValueService({
      clock: new VirtualClock(),
      consensus: () => cluster.server(0),
    })
    const wiring = {
      apply: service.apply.bind(service) as () => void,
      stateMachine: service,
    }
    const cluster = new Cluster(
      (each) => (each.id === 0 ? PART[6]({ ...each, ...wiring }, disk) : PART[6](each)),
      [{}, {}, {}],
    )
    const server = cluster.server(0)
    const commit = (leaderCommit: number) =>
      server.appendEntries({
        term: 1,
        leaderId: 1,
        prevLogIndex: log.length,
        prevLogTerm: 1,
        entries: [],
        leaderCommit,
      })
    const state = () => {
      const { result } = service.readStale({ op: 'get', key: 'x' })
      return `${result.kind === 'found' && result.value}; commitIndex ${server.commitIndex}`
    }
    return { cluster, server, commit, state }
  }
  const before = boot()
  before.commit(snapshotIndex)
  before.server.takeSnapshot()
  before.cluster.run(0, 100)
  before.commit(log.length)
  disk.crash(() => 0)
  const after = boot()
  const atStart = after.state()
  after.commit(log.length)
  return [atStart, after.state()]
}

/** The first entry holds the first configuration. */
function toEntries(members: readonly number[], log: readonly given.Entry[]) {
  return log.map(({ term, command = null, removes }, i) => {
    const removed = removes === undefined ? [] : [removes]
    const configuration = configurationOf(
      members.filter((id) => id !== removes),
      removed,
    )
    return { term, command, ...((i === 0 || removed.length > 0) && { configuration }) }
  })
}

function part7Cluster(
  term: number,
  logs: readonly Parameters<Storage7['saveEntries']>[1][],
) {
  return new Cluster(
    (each) => PART[7](each, diskWith(new Storage7(), term, logs[each.id] ?? [])),
    logs.map(() => ({})),
  )
}

function changes() {
  const { members, term, cases } = given.CHANGES
  return cases.map(({ log, commitIndex, change, server }) => {
    const entries = toEntries(members, log)
    const inherited = entries.filter((entry) => entry.term < term)
    const cluster = part7Cluster(
      term - 1,
      members.map(() => inherited),
    )
    const leader = cluster.server(0)
    cluster.elect()
    for (const { command, configuration } of entries.slice(inherited.length + 1)) {
      if (configuration) leader.changeTo(configuration)
      else leader.submit(`${command}`)
    }
    expect(leader.log).toEqual(entries)
    leader.commitIndex = commitIndex
    const rejections: unknown[] = []
    const request = change === 'add' ? { add: member(server) } : { remove: server }
    // All servers are responsive, which is the check that `force` skips.
    leader.changes.request(request, (outcome) => rejections.push(outcome), true)
    return yesOrNo(rejections.length === 0)
  })
}

function quorums() {
  const { members, term, logs, partitions } = given.QUORUMS
  const wouldWin = (id: number, group: readonly number[]) => {
    const cluster = part7Cluster(
      term,
      logs.map((log) => toEntries(members, log)),
    )
    const calls = cluster.run(id, TIMEOUT_MS, group)
    // A leader that commits its own removal steps down right away.
    return calls.some(({ rpc }) => rpc === 'appendEntries')
  }
  return partitions.map((groups) =>
    servers(groups.flatMap((group) => group.filter((id) => wouldWin(id, group)))),
  )
}

function preVote() {
  const { term, followers, delaysMs } = given.PRE_VOTE
  const asker = followers.length
  return delaysMs.flatMap((delayMs) => {
    const logs = [[], ...followers.map(({ log }) => logOf(log))]
    // No timer but the asker's fires in time.
    const cluster = new Cluster(
      (each) =>
        PART[7](
          { ...each, random: () => (each.id === asker ? 0 : 0.99) },
          diskWith(new Storage7(), term, logs[each.id] ?? []),
        ),
      logs.map(() => ({})),
    )
    const voters = cluster.ids.slice(1, -1)
    for (const id of voters) {
      const heartbeat = {
        term,
        leaderId: 0,
        prevLogIndex: 0,
        prevLogTerm: 0,
        entries: [],
        leaderCommit: 0,
      }
      cluster.server(id).appendEntries(heartbeat)
      cluster.run(id, Number(followers[id - 1]?.heardMsAgo) + delayMs)
    }
    const replies = cluster
      .run(asker, TIMEOUT_MS, voters)
      .filter(({ rpc, to }) => rpc === 'preVote' && voters.includes(to))
      .map(({ reply }) => (reply ? yesOrNo(reply.voteGranted) : 'no reply'))
    const { role, currentTerm } = cluster.server(asker)
    return [replies.join(', '), `${role} in term ${currentTerm}`]
  })
}

/** Server 0 has just committed the first entry of `term`. */
function clusterWithLeader(size: number, term: number) {
  const cluster = part7Cluster(term - 1, Array(size).fill([]))
  cluster.elect()
  cluster.run(0, 1, cluster.ids)
  expect(cluster.server(0).commitIndex).toBe(1)
  return { cluster, leader: cluster.server(0) }
}

function learner() {
  const { cluster, leader } = clusterWithLeader(3, 1)
  const appendUpTo = (index: number) => {
    while (leader.log.length < index) leader.submit('x')
  }
  appendUpTo(given.LEARNER.lastIndex)
  leader.changes.request({ add: member(3) }, () => {}, true)
  const promotion = given.LEARNER.replies.find(
    ({ atMs, matchIndex, lastIndex }, i, all) => {
      appendUpTo(lastIndex)
      cluster.run(0, atMs - (all[i - 1]?.atMs ?? 0), [1])
      // Two servers are a quorum, so the learner doesn't count yet.
      expect(leader.commitIndex).toBe(lastIndex)
      leader.matchIndex.set(3, matchIndex)
      leader.changes.noteAccepted(3, {} as never)
      return leader.configurations.isMember(3)
    },
  )
  cluster.run(0, 100, [1])
  return [
    `${promotion?.atMs} ms`,
    `entry ${leader.log.length}`,
    `entry ${leader.commitIndex}`,
  ]
}

function checkQuorum() {
  const { size, term, cases } = given.CHECK_QUORUM
  return cases.map(({ heard, ms }) => {
    const { cluster, leader } = clusterWithLeader(size, term)
    cluster.run(0, ms, heard)
    return `${leader.role} in term ${leader.currentTerm}`
  })
}

export const SOLVERS = {
  '6.1': catchUp,
  '6.2': install,
  '6.3': recovery,
  '7.1': changes,
  '7.2': quorums,
  '7.3': preVote,
  '7.4': learner,
  '7.5': checkQuorum,
}
