/** Other ways to solve each project, right and wrong, as edits of our solution. */

export interface Edit {
  readonly file: string
  /** A diff without line numbers. */
  readonly lines: readonly string[]
}

interface Project {
  readonly name: string
  readonly part: string
  /** Each comes with the number of a test that must catch it. */
  readonly bugs: Record<string, readonly [test: number, ...edits: Edit[]]>
  readonly designs: Record<string, readonly Edit[]>
}

function editsOf(file: string) {
  return (...lines: string[]): Edit => ({ file, lines })
}

const raft = editsOf('part3/src/raft.ts')
const kv = editsOf('part5/src/kv.ts')
const sessions = editsOf('part5/src/sessions.ts')
const service = editsOf('part5/src/service.ts')

const preVote: Project = {
  name: 'pre-vote',
  part: 'part3',
  bugs: {
    'a leader says yes': [
      4,
      raft(
        "-    return this.role === 'Leader' || this.clock.now() < this.heardLeaderAt + minTimeoutMs",
        '+    return this.clock.now() < this.heardLeaderAt + minTimeoutMs',
      ),
    ],
    'a follower says yes while it has a leader': [
      4,
      raft('-    this.heardLeaderAt = this.clock.now()'),
    ],
    "the asker's log is not checked": [
      5,
      raft(
        '       args.term > this.currentTerm &&',
        '-      this.isUpToDate(args.lastLogIndex, args.lastLogTerm) &&',
      ),
    ],
    'a late yes counts as a vote': [
      6,
      raft(
        '         if (reply.voteGranted) count(peer.id)',
        '+        if (this.preVotes === null && !preVotes.has(peer.id))',
        '+          this.onVoteReply(peer.id, args, reply)',
      ),
    ],
    'a late yes starts another election': [
      6,
      raft(
        '-      if (this.preVotes !== preVotes || !this.isStill(role, currentTerm)) return',
      ),
    ],
    'a yes adopts the term': [
      6,
      raft(
        '       !this.hasLeader()',
        '+    const term = this.currentTerm',
        '+    if (voteGranted) this.observeTerm(args.term)',
        '+    if (voteGranted) return { term, voteGranted }',
      ),
    ],
    "a reply's term is ignored": [
      7,
      raft(
        '-        this.observeTerm(reply.term)',
        '         if (reply.voteGranted) count(peer.id)',
      ),
    ],
    'a heartbeat does not end the round': [8, raft('-    this.preVotes = null')],
    'a yes resets the timer': [
      9,
      raft(
        '       !this.hasLeader()',
        '+    if (voteGranted) this.resetElectionTimer()',
      ),
    ],
    'a duplicated yes counts twice': [
      10,
      raft(
        '-        if (reply.voteGranted) count(peer.id)',
        '+        if (reply.voteGranted) count(-preVotes.size)',
      ),
    ],
  },
  designs: {
    'a server says no until it has timed out itself': [
      raft('-      !this.hasLeader()', '+      this.leaderId === null'),
    ],
    'a server with a leader ignores both kinds of request': [
      raft(
        '-    const voteGranted =',
        '+    if (this.hasLeader()) return null',
        '+    const voteGranted =',
        '       args.term > this.currentTerm &&',
      ),
      raft(
        '   requestVote(args: RequestVoteArgs): RequestVoteReply | null {',
        '+    if (this.hasLeader()) return null',
      ),
    ],
    'a server that asks is a candidate of its old term': [
      raft(
        '     const { role, currentTerm } = this',
        '+    this.votesReceived = new Set()',
      ),
      raft(
        '   private startPreVote(): void {',
        "+    this.role = 'Candidate'",
        "+    this.noteChange('asks for pre-votes')",
      ),
    ],
  },
}

const WINDOW = '-const WINDOW = 8'
const PROBE = [
  '-    if (awaited && window.includes(awaited))',
  '-      this.sendAppendEntries(peer, lastIndexOf(awaited), [])',
]

const pipelining: Project = {
  name: 'pipelining',
  part: 'part3',
  bugs: {
    'each batch repeats the entries in flight': [
      1,
      raft(
        '-    this.sendAppendEntries(peer, nextIndex - 1, this.entriesFrom(nextIndex))',
        '+    const before = this.windowOf(peer)[0]?.prevLogIndex ?? nextIndex - 1',
        '+    this.sendAppendEntries(peer, before, this.entriesFrom(before + 1))',
      ),
    ],
    'a reply acknowledges everything that was sent': [
      2,
      raft(
        '-    const matchIndex = Math.max(oldMatchIndex, args.prevLogIndex + args.entries.length)',
        '+    const sent = args.entries.length > 0 ? this.nextIndexOf(peer.id) - 1 : 0',
        '+    const matchIndex = Math.max(oldMatchIndex, sent, lastIndexOf(args))',
      ),
    ],
    'the window opens only when all of it is acknowledged': [
      3,
      raft(
        '-    this.inFlight.set(peer.id, window)',
        '+    if (window.length === 0) this.inFlight.delete(peer.id)',
      ),
    ],
    'a rejection leaves the window full': [
      8,
      raft('-    this.inFlight.delete(peer.id)'),
    ],
    'nothing looks for a lost batch': [5, raft(...PROBE)],
    'the window has no limit': [7, raft(WINDOW, '+const WINDOW = Infinity')],
  },
  designs: {
    'the smallest window': [raft(WINDOW, '+const WINDOW = 4')],
    'the largest window': [raft(WINDOW, '+const WINDOW = 256')],
    'heartbeats follow the batches, and so serve as probes': [
      raft(...PROBE),
      raft(
        '-    const { prevLogIndex = this.nextIndexOf(peer.id) - 1 } = this.windowOf(peer)[0] ?? {}',
        '+    const prevLogIndex = this.nextIndexOf(peer.id) - 1',
      ),
    ],
    'each heartbeat resends what is unacknowledged': [
      raft(...PROBE),
      raft(
        '-    this.sendAppendEntries(peer, prevLogIndex, [])',
        '+    this.inFlight.delete(peer.id)',
        '+    this.sendAppendEntries(peer, prevLogIndex, this.entriesFrom(prevLogIndex + 1))',
      ),
    ],
  },
}

const transactions: Project = {
  name: 'transactions',
  part: 'part5',
  bugs: {
    'an unchanged value keeps its version': [
      1,
      kv(
        '+      if (matches({ key, value })) continue',
        '       if (value === null) this.stored.delete(key)',
      ),
    ],
    'one matching key is enough': [
      2,
      kv(
        "-    if (!compare.every(matches)) return { kind: 'txn', succeeded: false }",
        '+    if (compare.length > 0 && !compare.some(matches))',
        "+      return { kind: 'txn', succeeded: false }",
      ),
    ],
    'an empty value deletes the key': [
      3,
      kv(
        '-      if (value === null) this.stored.delete(key)',
        '+      if (!value) this.stored.delete(key)',
      ),
    ],
    'only the writes are validated': [
      4,
      kv(
        '-  for (const { key, value } of [...compare, ...write]) {',
        '+  for (const { key, value } of write) {',
      ),
    ],
    'a value is measured in characters': [
      5,
      kv(
        '-      else this.stored.set(key, { value, bytes: bytesOf(value), version: index })',
        '+      else this.stored.set(key, { value, bytes: value.length, version: index })',
      ),
    ],
    'the leader compares, and logs only the writes': [
      6,
      service(
        "+    if (request.op === 'txn') {",
        '+      const { store } = this.machine',
        '+      const result = store.apply({ ...request, write: [] }, 0)',
        "+      if ('succeeded' in result && result.succeeded) request = { ...request, compare: [] }",
        '+    }',
        '     const elapsed = Math.round(this.clock.now() - this.electedAt)',
      ),
    ],
    'a transaction bypasses its session': [
      7,
      sessions(
        "+    if (entry.op === 'txn') return this.store.apply(entry, index)",
        '     if (!entry.session) return this.store.apply(entry, index)',
      ),
    ],
    'a failure is not cached': [
      8,
      sessions(
        '     const result = this.store.apply(change, index)',
        "+    if (result.kind === 'txn' && !result.succeeded) return result",
      ),
    ],
  },
  designs: {
    'the writes are puts and deletes': [
      kv(
        '-      if (value === null) this.stored.delete(key)',
        '-      else this.stored.set(key, { value, bytes: bytesOf(value), version: index })',
        "+      this.apply(value === null ? { op: 'delete', key } : { op: 'put', key, value }, index)",
      ),
    ],
    'a success also returns its version': [
      kv(
        "-    return { kind: 'txn', succeeded: true }",
        "+    return { kind: 'txn', succeeded: true, version: index } as Result",
      ),
    ],
  },
}

export const PROJECTS = [preVote, pipelining, transactions]
