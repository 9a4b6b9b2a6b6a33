/** Maps the rules of Figure 2 to source lines, and ranks events by significance. */
import { isHeartbeat, rpcFamily } from 'tools/testlog/rpc'
import type { RuleName } from 'tools/testlog/rules'
import type { PlayEvent } from './simulation.ts'

/** Identifies a line in a part's source. `file` defaults to raft.ts. */
interface CodeAnchor {
  readonly file?: string
  /** A method of the file's only class. */
  readonly symbol: string
  /** A substring of the line. */
  readonly line: string
  /** The fallback for earlier parts that lack this method. */
  readonly fallback?: CodeAnchor
}

/** Null for events outside the servers' code. */
const RULE_ANCHORS: Readonly<Record<RuleName, CodeAnchor | null>> = {
  start: { symbol: 'start', line: "this.role = 'Follower'" },
  timeout: { symbol: 'resetElectionTimer', line: 'this.startElection' },
  timeoutAgain: { symbol: 'resetElectionTimer', line: 'this.startElection' },
  candidate: { symbol: 'startElection', line: "this.role = 'Candidate'" },
  askVote: {
    symbol: 'askForVotes',
    line: 'peer[method](args',
    fallback: { symbol: 'startElection', line: 'peer.requestVote(args' },
  },
  hearVoteRequest: { symbol: 'requestVote', line: 'this.observeTerm(args.term)' },
  vote: { symbol: 'requestVote', line: 'this.votedFor = args.candidateId' },
  grant: { symbol: 'requestVote', line: 'return { term: this.currentTerm, voteGranted' },
  refuse: { symbol: 'requestVote', line: 'const voteGranted =' },
  countVotes: { symbol: 'onVoteReply', line: 'this.countVotes(' },
  askPreVote: { symbol: 'askForVotes', line: 'peer[method](args' },
  hearPreVote: { symbol: 'preVote', line: 'this.heardLeaderRecently()' },
  wouldVote: { symbol: 'preVote', line: 'args.term > this.currentTerm' },
  wouldNotVote: { symbol: 'preVote', line: 'args.term > this.currentTerm' },
  countPreVotes: { symbol: 'onVoteReply', line: 'this.countVotes(' },
  handOver: { file: 'handover.ts', symbol: 'askForElection', line: 'timeoutNow(' },
  standAtOnce: { symbol: 'timeoutNow', line: 'this.startElection(true)' },
  handedOver: { symbol: 'observeTerm', line: 'this.becomeFollower(term)' },
  leader: { symbol: 'becomeLeader', line: "this.role = 'Leader'" },
  heartbeat: { symbol: 'sendAppendEntries', line: 'peer.appendEntries(' },
  sendEntries: { symbol: 'sendAppendEntries', line: 'peer.appendEntries(args' },
  hearLeader: {
    symbol: 'hearLeader',
    line: 'this.resetElectionTimer()',
    fallback: { symbol: 'appendEntries', line: 'this.resetElectionTimer()' },
  },
  acceptEntries: { symbol: 'appendEntries', line: 'success: true' },
  refuseEntries: { symbol: 'appendEntries', line: 'success: false' },
  hearFollower: { symbol: 'onAppendReply', line: 'const matchIndex' },
  progress: { symbol: 'noteProgress', line: 'this.matchIndex.set(' },
  hearHeartbeatReply: {
    symbol: 'sendAppendEntries',
    line: 'this.observeTerm(reply.term)',
  },
  follower: { symbol: 'becomeFollower', line: "this.role = 'Follower'" },
  giveUp: {
    symbol: 'hearLeader',
    line: 'this.becomeFollower(',
    fallback: { symbol: 'appendEntries', line: 'this.becomeFollower(' },
  },
  stepDown: { symbol: 'sendHeartbeats', line: 'this.becomeFollower(' },
  leaveLead: { symbol: 'commitUpTo', line: 'this.becomeFollower(' },
  configure: { symbol: 'replaceFrom', line: 'this.configurations.replaceFrom(' },
  submit: { symbol: 'submit', line: 'this.replaceFrom(index' },
  append: { symbol: 'replaceFrom', line: 'this.log.push(entry)' },
  appendOwn: { symbol: 'replaceFrom', line: 'this.log.push(entry)' },
  truncate: { symbol: 'replaceFrom', line: 'this.log.length = firstIndex - 1' },
  commitAsLeader: { symbol: 'advanceCommitIndex', line: 'if (this.termAt(onMajority)' },
  commitAsFollower: { symbol: 'appendEntries', line: 'this.commitUpTo(' },
  apply: { symbol: 'commitUpTo', line: 'this.apply({' },
  saveVote: { symbol: 'saveTermAndVote', line: 'this.storage.saveTermAndVote' },
  saveLog: { symbol: 'sync', line: 'this.storage.sync()' },
  recover: { symbol: 'constructor', line: 'this.storage.load()' },
  stop: { symbol: 'stop', line: "this.role = 'Dead'" },
  lost: null,
  world: null,
  takeSnapshot: { symbol: 'takeSnapshot', line: 'this.snapshots.begin(last)' },
  dropEntries: { symbol: 'compactBefore', line: 'this.log = log' },
  haveSnapshot: { symbol: 'noteSnapshot', line: 'this.lastApplied = last.index' },
  sendSnapshot: { symbol: 'sendChunk', line: 'peer.installSnapshot(args' },
  hearSnapshot: { symbol: 'installSnapshot', line: 'this.hearLeader(args.leaderId)' },
  answerSnapshot: { symbol: 'installSnapshot', line: 'received: this.snapshots' },
  hearReceived: { symbol: 'onSnapshotReply', line: 'this.snapshots.noteReceived(' },
  refuseCommand: { symbol: 'submit', line: 'return null' },
  ask: null,
  request: {
    file: 'service.ts',
    symbol: 'request',
    line: 'this.consensus().submit(command)',
  },
  answerDone: { file: 'service.ts', symbol: 'apply', line: "outcome: 'done', result }" },
  answerNotDone: { file: 'service.ts', symbol: 'request', line: 'notDone(' },
  answerUnknown: { file: 'service.ts', symbol: 'onChange', line: 'unknown(reason)' },
  toldDone: null,
  toldNotDone: null,
  toldUnknown: null,
  broken: null,
}

export function anchorForRule(name: RuleName): CodeAnchor | null {
  return RULE_ANCHORS[name]
}

/** The simulator assigns client IDs starting here. */
const FIRST_CLIENT_ID = 100

/** Whether an RPC is a client's request or the reply to one. */
export function isClientRpc({ from, to }: { from: number; to: number }): boolean {
  return from >= FIRST_CLIENT_ID || to >= FIRST_CLIENT_ID
}

/** Whether an event is background noise, such as a heartbeat. */
export function isRoutine({ event, rpc }: PlayEvent): boolean {
  if (event === 'persist') return true
  if (rpc && isClientRpc(rpc)) return false
  if (!rpc || rpcFamily(rpc.method) !== 'append') return false
  if (event === 'drop') return rpc.kind === 'reply' || isHeartbeat(rpc)
  if (event !== 'send' && event !== 'receive') return false
  return rpc.kind === 'reply' ? rpc.args.success === true : isHeartbeat(rpc)
}

/** Among simultaneous events, the one with the highest weight gets explained. */
const EVENT_WEIGHTS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    check: 9,
    return: 8,
    invoke: 6,
    role: 8,
    start: 8,
    commit: 7,
    truncate: 6,
    submit: 5,
    vote: 5,
    progress: 3,
    timer: 4,
    append: 4,
    fault: 4,
    apply: 3,
    receive: 2,
    send: 1,
    drop: 0,
  }),
)
/** Unlisted kinds are specific to a part, and usually worth a look. */
const DEFAULT_WEIGHT = 5

/** The most significant event among those with the latest timestamp. */
export function mostSignificantEvent(events: readonly PlayEvent[]): PlayEvent | null {
  const last = events.at(-1)
  if (!last) return null
  let best = last
  for (let at = events.length - 1; at >= 0; at -= 1) {
    const event = events[at]
    if (!event || event.time !== last.time) break
    if (weightOf(event) > weightOf(best)) best = event
  }
  return best
}

function weightOf(event: PlayEvent): number {
  return isRoutine(event) ? 0 : (EVENT_WEIGHTS.get(event.event) ?? DEFAULT_WEIGHT)
}
