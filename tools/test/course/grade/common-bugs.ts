/** Common bugs in parts 1 to 3, and the chapter sections that explain them. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyBug, readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { quote } from '../../support/quote.ts'
import { replaceInFile } from '../exercise/copy.ts'

export interface CommonBug {
  readonly name: string
  readonly part: string
  /** Chapter headings. The grader must point to at least one of them. */
  readonly explainedIn: readonly string[]
  /** What the hint must say, for bugs whose opposite fails a similar test. */
  readonly hint?: RegExp
  /** Introduces the bug into a copy of the part. */
  readonly inject: (folder: string) => void
}

const ELECTION_TIMEOUT_HEADING = 'Election timeouts'
const RAFT_FILE = 'src/raft.ts'

/** The headings for gallery bugs, by bug name. */
const GALLERY_HEADINGS: Readonly<Record<string, readonly string[]>> = {
  'vote-forgotten': ['Stepping down'],
  'stale-vote-replies': ['Counting votes'],
  'half-is-enough': ['Counting votes'],
  'heartbeats-not-heard': [ELECTION_TIMEOUT_HEADING, 'Heartbeats'],
  'heartbeats-once': ['Heartbeats'],
  'leader-times-out': ['Winning'],
  'same-timeout': [ELECTION_TIMEOUT_HEADING],
  'leader-keeps-leading': ['Stepping down'],
  'candidate-ignores-leader': ['Heartbeats', 'Stepping down'],
  'second-vote': ['Granting a vote'],
  'votes-kept': ['Asking for votes', 'Counting votes'],
  'timer-reset-by-anyone': [ELECTION_TIMEOUT_HEADING, 'Granting a vote'],
  'any-log-wins': ['The election restriction'],
  'log-by-length': ['The election restriction'],
  'log-by-both': ['The election restriction'],
  'leader-not-counted': ['Committing'],
  'figure-8': ['Committing'],
  'applied-at-once': ['Committing', 'Submitting a command'],
  'next-not-moved': ['Handling replies'],
  'match-from-log': ['Handling replies'],
  'match-kept': ['Replication state'],
  'commit-index-falls': ['Applying entries', 'Accepting entries'],
  'truncate-always': ['Accepting entries'],
  'conflict-kept': ['Accepting entries'],
  'heartbeat-unchecked': ['Accepting entries'],
  'prev-term-unchecked': ['Accepting entries'],
}

function bugFromEdit(
  name: string,
  part: string,
  explainedIn: readonly string[],
  from: string,
  to: string,
  hint?: RegExp,
): CommonBug {
  return {
    name,
    part,
    explainedIn,
    ...(hint && { hint }),
    inject: (folder) => replaceInFile(folder, RAFT_FILE, from, to),
  }
}

const HANDWRITTEN_BUGS = [
  bugFromEdit(
    'every new term restarts the timer',
    ...(['part1', ['Stepping down']] as const),
    quote('part1', 'if (!wasLeader) return'),
    '',
    /must keep running when it sees a higher term/,
  ),
  bugFromEdit(
    'a stale heartbeat resets the timer',
    ...(['part1', ['Heartbeats']] as const),
    quote('part1', '// A term has at most one leader'),
    "if (this.role !== 'Leader') this.resetElectionTimer()\n// (5.2)",
    /reject a stale leader .* leave the election timer alone/,
  ),
  bugFromEdit(
    'a heartbeat resets the timer before the role is checked',
    ...(['part1', ['Heartbeats']] as const),
    quote('part1', '// A term has at most one leader'),
    'this.resetElectionTimer()\n// (5.2)',
    /reject a stale leader .* leave the election timer alone/,
  ),
  bugFromEdit(
    'a granted vote does not reset the timer',
    ...(['part1', ['Granting a vote']] as const),
    quote('part1', '      this.resetElectionTimer()\n    }\n    return { term'),
    '    }\n    return { term',
    /restart the election timer when you grant the vote, but never when you deny it/,
  ),
  bugFromEdit(
    'a candidate sets no new timer',
    ...(['part1', ['Asking for votes']] as const),
    quote('part1', 'wins the next term.\n    this.resetElectionTimer()'),
    'wins the next term.',
  ),
  bugFromEdit(
    'a real timer is used',
    ...(['part1', [ELECTION_TIMEOUT_HEADING]] as const),
    quote('part1', 'this.electionTimer = this.clock.setTimeout'),
    'this.electionTimer = setTimeout',
  ),
  bugFromEdit(
    'Math.random is used',
    ...(['part1', [ELECTION_TIMEOUT_HEADING]] as const),
    quote('part1', 'this.random() * (max'),
    'Math.random() * (max',
  ),
  bugFromEdit(
    'a late reply wakes a stopped server',
    ...(['part1', ['Stepping down']] as const),
    quote('part1', "term > this.currentTerm && this.role !== 'Dead'"),
    'term > this.currentTerm',
  ),
  bugFromEdit(
    'the old timer is not cleared',
    ...(['part1', [ELECTION_TIMEOUT_HEADING]] as const),
    quote(
      'part1',
      'this.clock.clearTimeout(this.electionTimer)\n    this.electionTimer =',
    ),
    'this.electionTimer =',
  ),
  bugFromEdit(
    'a vote that never comes back in a new term',
    ...(['part1', ['Stepping down', 'Granting a vote']] as const),
    quote('part1', 'this.votedFor = null\n      this.leaderId'),
    'this.leaderId',
  ),
  bugFromEdit(
    'nextIndex starts one too low',
    ...(['part2', ['Replication state', 'Sending entries']] as const),
    quote('part2', 'const nextIndex = this.lastLogIndex() + 1'),
    'const nextIndex = this.lastLogIndex()',
  ),
  bugFromEdit(
    'a leader waits for each reply',
    ...(['part2', ['Heartbeats']] as const),
    quote(
      'part2',
      'peer.appendEntries(args, (reply) => this.onAppendReply(peer, args, reply))',
    ),
    `if (peer.isBusy) return
    peer.isBusy = true
    peer.appendEntries(args, (reply) => {
      peer.isBusy = false
      this.onAppendReply(peer, args, reply)
    })`,
    /even if its last request is still unanswered/,
  ),
  bugFromEdit(
    'a heartbeat commits nothing',
    ...(['part2', ['Accepting entries']] as const),
    quote('part2', 'this.commitUpTo(Math.min('),
    'if (args.entries.length > 0) $&',
    /a heartbeat must advance the commit index/,
  ),
  bugFromEdit(
    'a rejection deletes one entry too many',
    ...(['part2', ['Accepting entries']] as const),
    quote('part2', 'if (!this.holds(args.prevLogIndex, args.prevLogTerm)) {'),
    '$&\nif (this.termAt(args.prevLogIndex) > 0) this.log.length = args.prevLogIndex - 2',
    /a rejection deletes too much/,
  ),
  bugFromEdit(
    'equal entries are rewritten',
    ...(['part2', ['Accepting entries']] as const),
    quote('part2', 'firstIndex + skip, entries.slice(skip)'),
    'firstIndex, entries',
    /don't rewrite an entry/,
  ),
  bugFromEdit(
    'a no-op entry comes too early',
    ...(['part2', ['Committing entries from earlier terms']] as const),
    quote('part2', 'this.leaderId = this.id'),
    "$&\nthis.submit('no-op')",
    /don't append a no-op entry/,
  ),
  bugFromEdit(
    'the log starts with a sentinel',
    ...(['part3', ['State and messages']] as const),
    quote('part3', 'this.log = log'),
    "this.log = [{ command: '', term: 0 }, ...log]",
    /no sentinel entry/,
  ),
  bugFromEdit(
    'a leader syncs before it sends',
    ...(['part3', ['Group commit']] as const),
    quote('part3', "this.traceEntries('appends {range}', firstIndex)"),
    '$&\nthis.sync(this.lastLogIndex())',
    /must send its new entries before it syncs them/,
  ),
]

const { bugs } = readGallery()

export const COMMON_BUGS: readonly CommonBug[] = [
  ...HANDWRITTEN_BUGS,
  ...Object.entries(GALLERY_HEADINGS).map(([name, explainedIn]) => {
    const bug = bugs.find((each) => each.name === name)
    if (!bug) throw new Error(`the gallery has no ${name}`)
    const { part, path } = bug
    const inject = (folder: string) =>
      writeFileSync(join(folder, path.slice(part.length)), applyBug(bug))
    return { name, part, explainedIn, inject }
  }),
]
