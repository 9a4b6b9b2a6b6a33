/** Finds which of the paper's rules an event follows. */
import { entryMembers } from '../../base/testlog/entry.ts'
import {
  isKnownEvent,
  type KnownEvent,
  type Role,
  type Rpc,
  type TestLogLine,
} from '../../base/testlog/event.ts'
import { allowsStaleRead, isClientRequest, isHeartbeat } from '../../base/testlog/rpc.ts'
import type { RuleName } from './paper-rules.ts'

/** The fields that determine which rule an event follows. */
type RuleEvent = Pick<
  TestLogLine,
  | 'event'
  | 'role'
  | 'rpc'
  | 'index'
  | 'state'
  | 'server'
  | 'skippedRetryOf'
  | 'invariant'
> & {
  /** The previous role, if known. */
  readonly was?: Role
  readonly entries?: unknown
  readonly outcome?: unknown
  readonly snapshot?: unknown
  readonly ignored?: unknown
}

/** Returns the rule behind an event, or null if none applies. */
export function ruleNameForEvent(event: RuleEvent, hasLog: boolean): RuleName | null {
  const { event: kind, role } = event
  if (kind === 'invoke') return 'invoke'
  if (kind === 'return') return RULE_BY_CLIENT_OUTCOME.get(event.outcome) ?? null
  if (kind === 'snapshot') return ruleForSnapshot(event)
  if (event.ignored === 'PreVote') return 'ignorePreVote'
  if (event.ignored === 'RequestVote') return 'ignoreCandidate'
  if (!isKnownEvent(kind)) return null
  switch (kind) {
    case 'timer':
      return role === 'Candidate' ? 'timeoutAgain' : 'timeout'
    case 'role':
      return ruleForRole(event)
    case 'send':
    case 'receive':
      return event.rpc ? ruleForMessage(event.rpc, kind, hasLog) : null
    case 'submit':
      return event.index === undefined ? 'rejectCommand' : 'submit'
    case 'append':
      if (role === 'Dead') return 'recover'
      if (hasConfiguration(event.entries)) return 'configure'
      return role === 'Leader' ? 'appendOwn' : 'append'
    case 'commit':
      return role === 'Leader' ? 'commitAsLeader' : 'commitAsFollower'
    case 'apply':
      return event.skippedRetryOf ? 'skipRetry' : 'apply'
    case 'persist':
      return event.index === undefined ? 'saveVote' : 'saveLog'
    case 'check':
      return FIGURE_3.includes(event.invariant ?? '') ? 'broken' : null
    default:
      return RULE_BY_EVENT[kind] ?? null
  }
}

/** Keyed by the three outcomes introduced in part 4. */
const RULE_BY_RESPONSE: ReadonlyMap<unknown, RuleName> = new Map([
  ['done', 'respondDone'],
  ['not done', 'respondNotDone'],
  ['unknown', 'respondUnknown'],
])
const RULE_BY_CLIENT_OUTCOME: ReadonlyMap<unknown, RuleName> = new Map([
  ['done', 'returnDone'],
  ['not done', 'returnNotDone'],
  ['unknown', 'returnUnknown'],
])

function ruleForService({ method, args }: Rpc): RuleName | null {
  const isRead = method === 'Get' || method === 'List'
  if (isRead && allowsStaleRead(args)) return 'staleRead'
  if (isRead && 'asked' in args) return 'read'
  if (isRead && args.outcome === 'done') return 'respondToRead'
  // With no session, an operation that a reader has added may be a read.
  const { op, session } = Object(args.asked)
  if (op && !session && op !== 'register' && op !== 'keep') return null
  if (isClientRequest(args)) return 'request'
  return RULE_BY_RESPONSE.get(args.outcome) ?? null
}

/** `snapshot` is set once one exists, and `index` when the log is compacted. */
function ruleForSnapshot({ snapshot, index }: RuleEvent): RuleName {
  if (snapshot === undefined) return 'takeSnapshot'
  return index === undefined ? 'haveSnapshot' : 'dropEntries'
}

/** Ignores the first entry, which only records the initial configuration. */
function hasConfiguration(entries: unknown): boolean {
  if (!Array.isArray(entries)) return false
  const isFirst = ({ index }: { index?: unknown }) =>
    typeof index !== 'number' || index <= 1
  return entries.some((entry) => entryMembers(entry) && !isFirst(entry))
}

function ruleForRole({ role, state, was, server = -1 }: RuleEvent): RuleName | null {
  if (role === undefined) return null
  // A new follower that still has a vote (its own) stepped down within the same term.
  const isSameTerm = role === 'Follower' && typeof state?.votedFor === 'number'
  if (!isSameTerm) return RULE_BY_ROLE[role]
  if (was !== 'Leader') return 'giveUp'
  const { members } = state
  return Array.isArray(members) && !members.includes(server) ? 'leaveLead' : 'stepDown'
}

const RULE_BY_ROLE = {
  Follower: 'follower',
  Candidate: 'candidate',
  Leader: 'leader',
  Dead: 'stop',
} as const

const RULE_BY_EVENT: Readonly<Partial<Record<KnownEvent, RuleName>>> = {
  start: 'start',
  vote: 'vote',
  progress: 'progress',
  truncate: 'truncate',
  drop: 'lost',
  fault: 'world',
}

/** Our other invariants, a test's assertions and a user's checks aren't in that figure. */
const FIGURE_3 = [
  'Election Safety',
  'Leader Append-Only',
  'Log Matching',
  'Leader Completeness',
  'State Machine Safety',
]

/** The rules for sending and receiving a request, and then its reply. */
const RULES_BY_METHOD: ReadonlyMap<string, readonly RuleName[]> = new Map([
  ['RequestVote', ['requestVote', 'hearVoteRequest', 'deny', 'countVotes']],
  ['PreVote', ['requestPreVote', 'hearPreVote', 'wouldNotVote', 'countPreVotes']],
  ['AppendEntries', ['sendEntries', 'hearLeader', 'rejectEntries', 'hearFollower']],
  [
    'TimeoutNow',
    ['transferLeadership', 'campaignAtOnce', 'campaignAtOnce', 'transferAccepted'],
  ],
  [
    'InstallSnapshot',
    ['sendSnapshot', 'hearSnapshot', 'replyToSnapshot', 'hearReceived'],
  ],
  [
    'ReadIndex',
    ['requestReadIndex', 'hearReadIndex', 'replyWithReadIndex', 'haveReadIndex'],
  ],
])

function ruleForMessage(
  rpc: Rpc,
  event: 'send' | 'receive',
  hasLog: boolean,
): RuleName | null {
  const step = (rpc.kind === 'request' ? 0 : 2) + (event === 'send' ? 0 : 1)
  const rule = RULES_BY_METHOD.get(rpc.method)?.[step]
  const { voteGranted, success } = rpc.args
  if (rule === 'deny' && voteGranted === true) return 'grant'
  if (rule === 'wouldNotVote' && voteGranted === true) return 'wouldVote'
  if (rule === 'sendEntries' && isHeartbeat(rpc)) return 'heartbeat'
  if (rule === 'rejectEntries' && success === true)
    return hasLog ? 'acceptEntries' : 'hearLeader'
  if (rule === 'hearFollower' && !hasLog) return 'hearHeartbeatReply'
  if (rule === 'rejectEntries' && !hasLog) return 'rejectHeartbeat'
  if (rule === 'deny' && !hasLog) return 'denyWithoutLog'
  return rule ?? ruleForService(rpc)
}
