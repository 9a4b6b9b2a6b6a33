/** What each invariant requires. docs/invariants.md has the same list. */
export const DEFINITIONS = {
  'Election Safety': 'at most one leader is elected per term',
  'Leader Append-Only': 'a leader never overwrites or deletes its own entries',
  'Log Matching': 'logs that share an entry are identical up to that entry',
  'Leader Completeness': 'every later leader has all committed entries',
  'State Machine Safety': 'no two servers apply different commands at the same index',
  'One Vote per Term': 'a server never changes its vote within a term',
  'Monotonic Term': 'a server’s term never decreases',
  'Monotonic Commit':
    'a running server’s commit index never decreases or passes its log',
  Durability: 'whatever a server has fsynced survives a crash intact',
  Linearizability: 'each operation takes effect at one instant while it is in flight',
  'Stale Reads': 'a stale read returns a state that once existed, and never goes back',
  Versions: 'each write gets a unique version, higher than those seen before it began',
  'Equal States': 'state machines are identical after applying the same entries',
  'Definite Failure': 'an operation reported as not done is never applied',
  'At-Most-Once Execution':
    'an operation executes at most once, however often it is retried',
  'Lease Safety': 'no new leader is elected while the old leader’s lease is valid',
  'Snapshot Coverage':
    'a snapshot covers only committed entries, and every compacted one',
  'Quorum Overlap': 'any quorum of a configuration overlaps any quorum of the next one',
  'One Change at a Time': 'a leader’s log has at most one uncommitted configuration',
  'Own Term First': 'a leader commits an entry of its term before a membership change',
  'Latest Configuration': 'a server uses the latest configuration in its log',
  'Only Members Count': 'elections and commits need a quorum of the current members',
  'Terms Begin with Candidates': 'only an election starts a term, never a pre-vote',
  'Clean Step-Down':
    'a server that knows its removal has committed neither leads nor campaigns, and ' +
    'a leader accepts no commands during a leadership transfer',
  'Leader Stability':
    'CheckQuorum never deposes a leader that a quorum has just answered',
  Availability: 'once the faults stop, a stable leader emerges and commands commit',
  'Every Request Is Answered': 'each request gets a response once the cluster recovers',
  'Catching Up':
    'a lagging follower catches up about as fast as its link and disk allow',
  'Bounded Bytes': 'a leader sends a lagging follower little more than it is missing',
  'Bounded Work': 'servers never set off a storm of messages or timers',
  Termination: 'every event handler terminates',
  'No Exceptions': 'no server throws an unexpected exception',
} as const

/** The names that earlier releases stored in logs, search results and folders. */
const RENAMED_INVARIANTS: Record<string, keyof typeof DEFINITIONS> = {
  'Carried Out Once': 'At-Most-Once Execution',
  'Not Done Is Never': 'Definite Failure',
  'Snapshots Go On': 'Snapshot Coverage',
  'Majorities Meet': 'Quorum Overlap',
  'The Latest Is in Force': 'Latest Configuration',
  'Who Leaves Lets Go': 'Clean Step-Down',
  'Comes to an End': 'Termination',
}
const OLD_NAME = new RegExp(Object.keys(RENAMED_INVARIANTS).join('|'), 'g')

/** Gives the invariants in stored code or JSON today's names. */
export function renameInvariants(text: string): string {
  return text.replace(OLD_NAME, (name) => RENAMED_INVARIANTS[name] ?? name)
}

/** A sentence that defines an invariant; null if it isn't one of ours. */
export function defineInvariant(name: string, subject = name): string | null {
  if (!Object.hasOwn(DEFINITIONS, name)) return null
  return `${subject} requires that ${DEFINITIONS[name as keyof typeof DEFINITIONS]}.`
}

/** The names that read as a property. The others read as a clause, or as a heading. */
const PROPERTY_NAME =
  /^(\w+ (Safety|Matching|Completeness|Append-Only|Stability)|Monotonic \w+|One Vote per Term|Durability|Linearizability)$/

/** An invariant as the subject or object of a sentence. */
export function nameInSentence(name: string): string {
  return PROPERTY_NAME.test(name) ? name : `the invariant “${name}”`
}

/** The name under which a run fails if it never finishes. */
export const TERMINATION_INVARIANT = 'Termination'

/** The reader knows these as a stall, a hang or a crash, so a page says that. */
const PLAIN_FAILURES: ReadonlyMap<string, string> = new Map([
  ['Availability', 'The cluster stopped making progress'],
  ['Every Request Is Answered', 'A request never got a response'],
  ['Catching Up', 'A lagging follower took too long to catch up'],
  ['Bounded Bytes', 'The leader sent a follower far more than it was missing'],
  ['Bounded Work', 'The servers set off a storm of messages or timers'],
  [TERMINATION_INVARIANT, 'The code kept running, and had to be stopped'],
  ['No Exceptions', 'The code threw an exception'],
  ['Your Invariant', 'Your invariant was violated'],
])

/** Says that a run failed under this name, in a sentence without its period. */
export function describeViolation(name: string): string {
  const subject = nameInSentence(name).replace(/^the /, 'The ')
  return PLAIN_FAILURES.get(name) ?? `${subject} was violated`
}

/** A hang or an exception has a name like an invariant's, but its message says it all. */
export function isCodeFailure(name: string | undefined): boolean {
  return name === TERMINATION_INVARIANT || name === 'No Exceptions'
}

/** The name that a violation's message starts with; empty for most other messages. */
export function invariantIn(message: string): string {
  return /^(?:InvariantViolation: )?([^:]*):/.exec(message)?.[1] ?? ''
}

/** Invariants that require progress within a time limit. */
export const LIVENESS_INVARIANTS = [
  'Availability',
  'Catching Up',
  'Bounded Bytes',
  'Bounded Work',
  'Every Request Is Answered',
  TERMINATION_INVARIANT,
]

/**
 * Undefined for any other error, and for a history that the checker could not decide.
 * Goes by fields, which survive Vitest's copying of an error.
 */
export function violatedInvariant(error: unknown): string | undefined {
  const { invariant, checked } = Object(error)
  return checked?.found.verdict === 'unknown' ? undefined : invariant || undefined
}

export function isSafetyViolation(error: unknown): boolean {
  const invariant = violatedInvariant(error)
  return invariant !== undefined && !LIVENESS_INVARIANTS.includes(invariant)
}
