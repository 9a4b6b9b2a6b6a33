/** Solves the problems of parts 1 to 3 with those parts' code. */
import { expect } from 'vitest'
import { MemoryStorage } from '../../../../../part3/src/storage.ts'
import * as given from '../../../../../scripts/figures/problems/data.ts'
import { letter } from '../../../../../scripts/figures/problems/figures.ts'
import { logMatching } from '../../../../src/sim/simulator/invariants/logs.ts'
import { Cluster, diskWith, logOf, PART, TIMEOUT_MS, toArgs } from './cluster.ts'
import { list, servers, yesOrNo } from './words.ts'

function votes() {
  const { candidate, servers: states } = given.VOTES
  const cluster = new Cluster(PART[1], states)
  const voters = cluster
    .run(candidate, TIMEOUT_MS, cluster.ids)
    .filter(({ reply }) => reply?.voteGranted)
  return [
    servers(voters.map(({ to }) => to)),
    yesOrNo(cluster.server(candidate).role === 'Leader'),
  ]
}

function tally() {
  const { size, term, replies } = given.TALLY
  const cluster = new Cluster(PART[1], Array(size).fill({}))
  const server = cluster.server(0)
  const requests = cluster.run(0, term * TIMEOUT_MS)
  const roles = replies.map(({ from, requestTerm, ...reply }) => {
    const [request] = requests.filter(
      ({ to, args }) => to === from && args.term === requestTerm,
    )
    expect(request).toBeDefined()
    request?.onReply(reply)
    return server.role
  })
  return [
    `after reply ${letter(roles.indexOf('Leader'))}`,
    `${server.role} in term ${server.currentTerm}`,
  ]
}

function timer() {
  const { state, timeoutMs, requests } = given.TIMER
  const timing = { electionTimeout: [timeoutMs, timeoutMs] } as const
  const cluster = new Cluster(
    (each) => PART[1]({ ...each, ...{ timing } }),
    [state, {}, {}, {}, {}],
  )
  const server = cluster.server(0)
  let nowMs = 0
  for (; server.role === 'Follower' && nowMs < 1_000; nowMs += 1) {
    for (const { rpc, from, term } of requests.filter(({ atMs }) => atMs === nowMs)) {
      if (rpc === 'RequestVote') server.requestVote({ term, candidateId: from })
      else server.appendEntries({ term, leaderId: from })
    }
    cluster.run(0, 1)
  }
  return [`at ${nowMs} ms, in term ${server.currentTerm}`]
}

function follower() {
  const { term, log, commitIndex, requests } = given.FOLLOWER
  const state = { currentTerm: term, log: logOf(log), commitIndex }
  const server = new Cluster(PART[2], [state, {}, {}]).server(0)
  return requests.map((request) => {
    const verb = server.appendEntries(toArgs(request))?.success ? 'accepts' : 'rejects'
    return `${verb}; log ${termsOf(server).join(' ')}; commitIndex ${server.commitIndex}`
  })
}

function termsOf({ log }: { log: readonly { term: number }[] }): number[] {
  return log.map(({ term }) => term)
}

function part2Cluster(currentTerm: number, logs: readonly given.Terms[]) {
  return new Cluster(
    PART[2],
    logs.map((log) => ({ currentTerm, log: logOf(log) })),
  )
}

function wouldWin(id: number, term: number, logs: readonly given.Terms[]): boolean {
  const cluster = part2Cluster(term, logs)
  cluster.run(id, TIMEOUT_MS, cluster.ids)
  return cluster.server(id).role === 'Leader'
}

function winners() {
  const { term, logs } = given.WINNERS
  return [servers([...logs.keys()].filter((id) => wouldWin(id, term, logs)))]
}

function commit() {
  const { term, commitIndex, logs, later } = given.COMMIT
  const [leaderLog = []] = logs
  return [logs, logs.with(later.server, leaderLog.slice(0, later.stores))].flatMap(
    (logs) => {
      const cluster = part2Cluster(term - 1, logs)
      const leader = Object.assign(cluster.server(0), { commitIndex })
      cluster.elect()
      logs.forEach((log, id) => {
        leader.matchIndex.set(
          id,
          log.every((term, i) => term === leaderLog[i]) ? log.length : 0,
        )
      })
      cluster.run(0, 50)
      return [`commitIndex ${leader.commitIndex}`, yesOrNo(wouldWin(4, term, logs))]
    },
  )
}

type Step =
  | readonly ['elect' | 'replicate', server: number, peer: number]
  | readonly ['submit', server: number]

/** The runs that the answers describe. A rejected request makes a leader step down. */
const RUNS: readonly (readonly Step[])[] = [
  [
    ['elect', 0, 1],
    ['submit', 0],
    ['replicate', 0, 1],
    ['replicate', 0, 2],
    ['submit', 0],
    ['elect', 2, 1],
    ['submit', 2],
    ['replicate', 0, 1],
    ['elect', 0, 1],
    ['replicate', 0, 1],
  ],
  [
    ['elect', 0, 1],
    ['submit', 0],
    ['elect', 1, 2],
    ['submit', 1],
    ['replicate', 0, 2],
    ['elect', 0, 2],
    ['submit', 0],
    ['replicate', 1, 2],
    ['elect', 1, 2],
    ['replicate', 1, 2],
  ],
]

function logsAfter(steps: readonly Step[]): number[][] {
  const cluster = new Cluster(PART[2], [{}, {}, {}])
  for (const [action, id, ...peers] of steps) {
    if (action === 'submit') cluster.server(id).submit('x')
    else cluster.run(id, action === 'elect' ? TIMEOUT_MS : 100, peers)
  }
  return cluster.ids.map((id) => termsOf(cluster.server(id)))
}

function violatesLogMatching(logs: readonly given.Terms[]): boolean {
  const watcher = logMatching.watch(new Map())
  return logs.map(logOf).some((log, id) => {
    const server = { id, before: { entryAt: (index: number) => log[index - 1] } }
    return log.some((entry, i) => watcher.added?.(server as never, i + 1, entry))
  })
}

/** "No" needs a violated invariant, and "yes" a run that ends with these logs. */
function states() {
  return given.STATES.map((logs) => {
    if (violatesLogMatching(logs)) return 'no'
    expect(RUNS.map(logsAfter)).toContainEqual(logs)
    return 'yes'
  })
}

function restart() {
  const { term, votedFor, log, commitIndex, requests } = given.RESTART
  const disk = new MemoryStorage()
  const boot = () =>
    new Cluster(
      (each) => PART[3](each, each.id === 0 ? disk : undefined),
      Array(5).fill({}),
    ).server(0)
  const before = boot()
  const start = { prevLogIndex: 0, prevLogTerm: 0 }
  before.appendEntries(
    toArgs({ term: term - 1, ...start, entries: log, leaderCommit: commitIndex }),
  )
  before.requestVote({
    term,
    candidateId: votedFor,
    lastLogIndex: log.length,
    lastLogTerm: term - 1,
  })
  expect(before).toMatchObject({ votedFor, commitIndex })
  disk.crash(() => 0)
  const after = boot()
  return [
    `term ${after.currentTerm}; voted for server ${after.votedFor}; ` +
      `log ${termsOf(after).join(' ')}; commitIndex ${after.commitIndex}`,
    ...requests.map((request) =>
      after.requestVote(request)?.voteGranted ? 'granted' : 'denied',
    ),
  ]
}

function unsynced() {
  const { term, log, commitIndex, durable, events } = given.UNSYNCED
  const state = { currentTerm: term - 1, log: logOf(log), commitIndex }
  const cluster = new Cluster(PART[3], [state, {}, {}])
  const leader = cluster.server(0)
  const setDurable = (index: number, id: number) =>
    id === 0
      ? Object.assign(leader, { lastSynced: index })
      : leader.matchIndex.set(id, index)
  cluster.elect()
  durable.forEach(setDurable)
  return events.map(({ server, index }) => {
    setDurable(index, server)
    cluster.run(0, 50)
    return `commitIndex ${leader.commitIndex}`
  })
}

function backtrack() {
  const { term, logs } = given.BACKTRACK
  const cluster = new Cluster(
    (each) =>
      PART[3](each, diskWith(new MemoryStorage(), term - 1, logOf(logs[each.id] ?? []))),
    logs.map(() => ({})),
  )
  cluster.elect()
  const calls = cluster
    .run(0, 1, cluster.ids)
    .filter(({ rpc }) => rpc === 'appendEntries')
  return [1, 2].map((id) =>
    list(calls.filter(({ to }) => to === id).map(({ args }) => `${args.prevLogIndex}`)),
  )
}

export const SOLVERS = {
  '1.1': votes,
  '1.2': tally,
  '1.3': timer,
  '2.1': follower,
  '2.2': winners,
  '2.3': commit,
  '2.4': states,
  '3.1': restart,
  '3.2': unsynced,
  '3.3': backtrack,
}
