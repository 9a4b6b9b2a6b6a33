/** The figure of each problem in docs/problems.md. */
import type { Figure } from '../render.ts'
import * as given from './data.ts'
import { problemFigure, type Row } from './draw.ts'

export function letter(index: number): string {
  return String.fromCharCode('a'.charCodeAt(0) + index)
}

/** One row for each event, named a, b, c and so on. */
function steps<T>(events: readonly T[], toText: (event: T) => string | string[]): Row[] {
  return events.map((event, i) => ({ name: letter(i), text: toText(event) }))
}

function servers(
  logs: readonly (readonly (number | given.Entry)[])[],
  firstId = 0,
): Row[] {
  return logs.map((log, i) => ({ name: `server ${firstId + i}`, log }))
}

function appendEntriesText(request: given.AppendEntries): string[] {
  const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = request
  const contents =
    entries.length === 0 ? 'no entries' : `entries with terms ${entries.join(', ')}`
  return [
    `AppendEntries, term ${term}, prevLogIndex ${prevLogIndex}@t${prevLogTerm},`,
    `${entries.length === 1 ? `one entry with term ${entries[0]}` : contents}, leaderCommit ${leaderCommit}`,
  ]
}

function requestText(request: given.Request): string {
  if (request?.op !== 'append') return request?.op ?? 'no-op'
  const { value, session } = request
  return `append “${value}”, ${session ? `session=[${session}]` : 'no session'}`
}

function requestRows(log: readonly given.Request[]): Row[] {
  return log.map((request, i) => ({
    name: `entry ${i + 1}`,
    text: requestText(request),
  }))
}

function setText(ids: readonly number[]): string {
  return `{${ids.join(', ')}}`
}

const { VOTES, TALLY, TIMER, FOLLOWER, WINNERS, COMMIT, RESTART, UNSYNCED } = given
const { BACKTRACK, OUTCOMES, READ, LEASE, CATCH_UP, INSTALL, RECOVERY } = given
const { CHANGES, QUORUMS, PRE_VOTE } = given

const ROWS: Readonly<Record<string, readonly Row[]>> = {
  '1.1': [
    ...VOTES.servers.map(({ role, currentTerm, votedFor }, id) => ({
      name: `server ${id}`,
      text: `${role} in term ${currentTerm}, voted for ${votedFor === null ? 'nobody' : `server ${votedFor}`}`,
    })),
    { heading: `Server ${VOTES.candidate} times out` },
  ],
  '1.2': [
    { heading: `Server 0 of ${TALLY.size} is a candidate in term ${TALLY.term}` },
    ...steps(TALLY.replies, ({ from, requestTerm, term, voteGranted }) => [
      `server ${from} answers the request of term ${requestTerm}:`,
      `term ${term}, vote ${voteGranted ? 'granted' : 'denied'}`,
    ]),
  ],
  '1.3': [
    {
      heading: `Server 0 voted for server ${TIMER.state.votedFor} in term ${TIMER.state.currentTerm}`,
    },
    { name: 'timeout', text: `always ${TIMER.timeoutMs} ms` },
    ...TIMER.requests.map(({ atMs, rpc, from, term }) => ({
      name: `${atMs} ms`,
      text: `${rpc} from server ${from}, term ${term}`,
    })),
  ],
  '2.1': [
    {
      name: 'follower',
      log: FOLLOWER.log,
      note: `term ${FOLLOWER.term}, commitIndex ${FOLLOWER.commitIndex}`,
    },
    ...steps(FOLLOWER.requests, appendEntriesText),
  ],
  '2.2': [
    { heading: `All servers are in term ${WINNERS.term}` },
    ...servers(WINNERS.logs),
  ],
  '2.3': [
    {
      heading: `Server 0 leads term ${COMMIT.term}, commitIndex ${COMMIT.commitIndex}`,
    },
    ...servers(COMMIT.logs),
    {
      name: 'later',
      text: `server ${COMMIT.later.server} stores and acknowledges entry ${COMMIT.later.stores}`,
    },
  ],
  '2.4': given.STATES.flatMap((logs, i) => [
    { heading: `Cluster ${letter(i)}` },
    ...servers(logs),
  ]),
  '3.1': [
    {
      name: 'server 0',
      log: RESTART.log,
      note: `term ${RESTART.term}, voted for server ${RESTART.votedFor}, commitIndex ${RESTART.commitIndex}`,
    },
    { heading: 'It loses power and restarts' },
    ...steps(RESTART.requests, ({ term, candidateId, lastLogIndex, lastLogTerm }) => [
      `RequestVote from server ${candidateId}, term ${term},`,
      `lastLogIndex ${lastLogIndex}@t${lastLogTerm}`,
    ]),
  ],
  '3.2': [
    {
      heading: `Server 0 leads term ${UNSYNCED.term}, commitIndex ${UNSYNCED.commitIndex}`,
    },
    {
      name: 'server 0',
      log: UNSYNCED.log,
      note: `synced up to entry ${UNSYNCED.durable[0]}`,
    },
    ...UNSYNCED.durable.slice(1).map((index, i) => ({
      name: `server ${i + 1}`,
      text: `matchIndex ${index}`,
    })),
    ...steps(
      UNSYNCED.events,
      ({ server, index }) =>
        `server ${server} ${server === 0 ? 'syncs' : 'acknowledges'} up to entry ${index}`,
    ),
  ],
  '3.3': [
    { heading: `Server 0 has just won term ${BACKTRACK.term}` },
    ...servers(BACKTRACK.logs),
  ],
  '4.1': [
    { heading: `Server 0 of 3 leads term ${OUTCOMES.term}` },
    {
      name: 'server 0',
      log: OUTCOMES.clients.map((command) => ({ term: OUTCOMES.term, command })),
      note: 'each entry is a write by a waiting client',
    },
    ...steps(
      [
        [`server 1 acknowledges entry ${OUTCOMES.acknowledged}`],
        appendEntriesText(OUTCOMES.request),
        [`client ${OUTCOMES.lateClient} sends a write`],
      ],
      (lines) => lines,
    ),
  ],
  '4.2': given.HISTORIES.flatMap((history, i) => [
    { heading: `History ${letter(i)}` },
    { history },
  ]),
  '4.3': [{ history: given.APPENDS }],
  '5.1': requestRows(given.RETRIES),
  '5.2': given.EXPIRY.map(({ term, request, elapsedMinutes }, i) => ({
    name: `entry ${i + 1}`,
    text: [
      `term ${term}, ${requestText(request)}${elapsedMinutes ? ',' : ''}`,
      ...(elapsedMinutes ? [`elapsed ${elapsedMinutes} min`] : []),
    ],
  })),
  '5.3': [
    { heading: `Server 0 of ${READ.size} has just won term ${READ.term}` },
    {
      name: 'server 0',
      log: [
        ...READ.log.map((term, i) => (i === 0 ? { term } : { term, command: `x=${i}` })),
        { term: READ.term },
      ],
      note: `commitIndex ${READ.commitIndex}`,
    },
    ...steps(READ.events, (event) => {
      if (event.kind === 'read') return 'a read arrives'
      if (event.kind === 'round')
        return `it sends the heartbeats of round ${event.round}`
      const result = event.success ? 'success' : 'its log doesn’t match'
      return `server ${event.from} answers round ${event.round}: ${result}`
    }),
  ],
  '5.4': [
    { heading: `Server 0 of ${LEASE.size} leads, with leases` },
    ...LEASE.rounds.flatMap(({ sentMs, replies }) => [
      { name: `${sentMs} ms`, text: 'it sends a round of heartbeats' },
      ...replies.map(({ from, atMs }) => ({
        name: `${atMs} ms`,
        text: `server ${from}’s reply to that round arrives`,
      })),
    ]),
  ],
  '6.1': [
    { heading: `Server 0 has just won term ${CATCH_UP.term}` },
    {
      name: 'server 0',
      log: [...(CATCH_UP.logs[0] ?? []), CATCH_UP.term],
      base: CATCH_UP.base,
      note: `its snapshot covers the entries up to ${CATCH_UP.snapshotIndex}`,
    },
    ...servers(CATCH_UP.logs.slice(1), 1),
  ],
  '6.2': [
    {
      heading: `The snapshot ends at entry ${INSTALL.last.index}, term ${INSTALL.last.term}`,
    },
    ...INSTALL.followers.map(({ log, commitIndex }, i) => ({
      name: `server ${i + 1}`,
      log,
      note: `commitIndex ${commitIndex}`,
    })),
  ],
  '6.3': [
    { heading: 'Covered by the snapshot' },
    ...requestRows(RECOVERY.log).slice(0, RECOVERY.snapshotIndex),
    { heading: 'Only in the log' },
    ...requestRows(RECOVERY.log).slice(RECOVERY.snapshotIndex),
  ],
  '7.1': [
    {
      heading: `First members: ${setText(CHANGES.members)}`,
    },
    { heading: `Server 0 leads term ${CHANGES.term}` },
    ...CHANGES.cases.map(({ log, commitIndex, change, server }, i) => ({
      name: `case ${letter(i)}`,
      log,
      note: `commitIndex ${commitIndex}; asked to ${change} server ${server}`,
    })),
  ],
  '7.2': [
    { heading: `First members: ${setText(QUORUMS.members)}` },
    ...servers(QUORUMS.logs),
    ...steps(
      QUORUMS.partitions,
      (groups) => `a partition into ${groups.map(setText).join(' and ')}`,
    ),
  ],
  '7.3': [
    { heading: `Server 0 led term ${PRE_VOTE.term}, and has crashed` },
    ...PRE_VOTE.followers.map(({ log, heardMsAgo }, i) => ({
      name: `server ${i + 1}`,
      log,
      note: `last heard from server 0 ${heardMsAgo} ms ago`,
    })),
    ...steps(
      PRE_VOTE.delaysMs,
      (ms) =>
        `server ${PRE_VOTE.followers.length} times out ${ms === 0 ? 'now' : `${ms} ms from now instead`}`,
    ),
  ],
  '7.4': [
    { heading: 'Server 0 leads {0, 1, 2}, and adds server 3' },
    {
      name: '0 ms',
      text: `catch-up begins; last command at index ${given.LEARNER.lastIndex}`,
    },
    ...given.LEARNER.replies.map(({ atMs, matchIndex, lastIndex }) => ({
      name: `${atMs} ms`,
      text: `matchIndex ${matchIndex}; last command at index ${lastIndex}`,
    })),
  ],
  '7.5': [
    {
      heading: `Server 0 of ${given.CHECK_QUORUM.size} leads term ${given.CHECK_QUORUM.term}`,
    },
    ...steps(
      given.CHECK_QUORUM.cases,
      ({ heard, ms }) =>
        `for ${ms} ms, it gets ${heard.length > 0 ? `replies only from ${setText(heard)}` : 'no replies'}`,
    ),
  ],
}

/** By problem number. */
export const PROBLEM_FIGURES: ReadonlyMap<string, Figure> = new Map(
  Object.entries(ROWS).map(([number, rows]) => [number, problemFigure(number, rows)]),
)
