import type { Role } from '../../../base/testlog/event.ts'
import type { Citation } from '../../../base/testlog/evidence.ts'
import { violatedInvariant } from '../../../base/testlog/invariants.ts'
import { framesOf, SetupError } from '../setup-error.ts'
import type { AppliedEntry, Entry, ServerView, SnapshotsView } from '../view.ts'
import {
  type Invariant,
  type InvariantObserver,
  InvariantViolation,
  isSameEntry,
  type ObservedServer,
  type ViolationMessage,
} from './invariant.ts'
import { isWellFormed, isWellFormedEntry, throwsInView } from './server-fault.ts'

type Hook = Exclude<keyof InvariantObserver, 'memory'>
type HookFunction = (
  server: ObservedServer,
  index: number,
  entry: Entry,
) => ViolationMessage

/** An invariant's callback for one kind of event. */
interface Listener {
  readonly invariant: string
  readonly hook: Hook
  readonly check: HookFunction
}

/**
 * Inspects a server after each event, works out what changed, and notifies the
 * invariants. The cost is proportional to the change, not to the length of the logs.
 */
export class InvariantChecker {
  /** The arrays and maps in which the invariants track the run. */
  readonly memories: readonly object[]
  private readonly servers = new Map<number, ServerRecord>()
  private readonly listeners: Record<Hook, Listener[]> = {
    changed: [],
    removed: [],
    added: [],
    advanced: [],
    committed: [],
    elected: [],
    applied: [],
    denied: [],
  }

  /** @throws SetupError if an invariant cannot start watching. */
  constructor(invariants: readonly Pick<Invariant, 'name' | 'watch'>[]) {
    const hooks = Object.keys(this.listeners) as Hook[]
    const memories: object[] = []
    for (const invariant of invariants) {
      const observer = startWatching(invariant, this.servers, hooks)
      if (observer.memory) memories.push(observer.memory)
      for (const hook of hooks) {
        const check = observer[hook]?.bind(observer)
        if (check) this.listeners[hook].push({ invariant: invariant.name, hook, check })
      }
    }
    this.memories = memories
  }

  /** Checks a server after an event. @throws InvariantViolation */
  observe(id: number, view: ServerView): void {
    const server = this.recordFor(id, view)
    if (server.isUnchanged) return
    const { hasChanged, isElected } = server
    if (hasChanged) this.notify(this.listeners.changed, server)
    this.compareLogs(server)
    if (server.hasAdvanced) this.notifyCommitted(server)
    if (isElected) this.notify(this.listeners.elected, server)
    server.update()
  }

  /** Reports that a server applied an entry. @throws InvariantViolation */
  applied(id: number, view: ServerView, entry: AppliedEntry): void {
    const server = this.recordFor(id, view)
    // A snapshot includes everything that was applied before it.
    const snapshotIndex = view.snapshots?.lastIndex ?? view.firstIndex - 1
    server.lastApplied = Math.max(server.lastApplied, snapshotIndex)
    this.notify(this.listeners.applied, server, entry.index, entry)
    server.lastApplied = entry.index
    this.notify(this.listeners.committed, server, entry.index, entry)
  }

  /** Reports telling a client that an entry is not done. @throws InvariantViolation */
  denied(id: number, view: ServerView, index: number, term: number): void {
    this.notify(this.listeners.denied, this.recordFor(id, view), index, {
      term,
      command: null,
    })
  }

  /** Reports that a server restarted, losing only its volatile state. */
  restarted(id: number): void {
    this.servers.get(id)?.resetVolatileState()
  }

  /** Compares the entire log with our copy, to catch changes that `observe` can miss. */
  audit(id: number, view: ServerView): void {
    this.observe(id, view)
    const server = this.recordFor(id, view)
    for (let index = view.firstIndex; index <= view.lastIndex; index += 1) {
      if (server.entryAt(index) === view.entryAt(index)) continue
      const isCopy = isSameEntry(server.entryAt(index), view.entryAt(index))
      throw new InvariantViolation(
        'Log Matching',
        isCopy
          ? `server ${id} rewrote entry ${index} with an equal copy`
          : `server ${id} changed entry ${index} in the middle of its log`,
        { kind: 'truncate', server: id, index },
      )
    }
  }

  /** Checkpoints a server's last observed state, for `goOnFrom`. */
  lastSeen(id: number): ObservedServer {
    return (this.servers.get(id) as ServerRecord).copy()
  }

  /** Restores a checkpoint from `lastSeen` when the model checker backtracks. */
  goOnFrom(record: ObservedServer): void {
    this.servers.set(record.id, (record as ServerRecord).copy())
  }

  /** Whether a server is unchanged, as far as the invariants are concerned. */
  hasNothingNew(id: number, view: ServerView): boolean {
    return this.recordFor(id, view).isUnchanged
  }

  private recordFor(id: number, view: ServerView): ServerRecord {
    let server = this.servers.get(id)
    if (!server) {
      server = new ServerRecord(id, view)
      this.servers.set(id, server)
    }
    server.now = view
    return server
  }

  private notifyCommitted(server: ServerRecord): void {
    const { now } = server
    this.notify(this.listeners.advanced, server)
    const firstIndex = Math.max(server.commitIndex + 1, now.firstIndex)
    for (let index = firstIndex; index <= now.commitIndex; index += 1) {
      this.notify(this.listeners.committed, server, index, now.entryAt(index))
    }
  }

  private compareLogs(server: ServerRecord): void {
    const { now } = server
    const { lastIndex } = now
    server.dropBefore(now.firstIndex)
    let lastMatching = Math.min(server.lastIndex, lastIndex)
    while (
      lastMatching >= now.firstIndex &&
      server.entryAt(lastMatching) !== now.entryAt(lastMatching)
    )
      lastMatching -= 1
    if (lastMatching < server.lastIndex) {
      this.notify(this.listeners.removed, server, lastMatching + 1)
      server.dropAfter(lastMatching)
    }
    for (let index = lastMatching + 1; index <= lastIndex; index += 1) {
      const entry = now.entryAt(index) as Entry
      this.notify(this.listeners.added, server, index, entry)
      server.add(entry)
    }
  }

  /** @throws InvariantViolation if a listener reports one, SetupError if it has a bug. */
  private notify(
    listeners: readonly Listener[],
    server: ServerRecord,
    index = 0,
    entry: Entry = NO_ENTRY,
  ): void {
    for (const { invariant, hook, check } of listeners) {
      let found: ViolationMessage
      try {
        found = check(server, index, entry)
      } catch (error) {
        // By field, because a compiled part has its own copy of InvariantViolation.
        const isAboutServer =
          violatedInvariant(error) !== undefined ||
          !isWellFormedEntry(entry) ||
          ![...this.servers.values()].every(isWellFormed) ||
          throwsInView(server, (watched) => check(watched, index, entry))
        if (isAboutServer) throw error
        throw thrownBy(invariant, `its ${hook} hook`, error, 'InvariantChecker.notify')
      }
      if (found === undefined) continue
      const {
        message,
        evidence = [],
        isIncidental = false,
      } = found instanceof Object ? found : { message: found }
      if (typeof message !== 'string') {
        const problem = `its ${hook} hook returned ${String(found)}`
        throw bugIn(invariant, `${problem}; return a message, or undefined if it holds`)
      }
      const reported = isIncidental ? [] : [cite(hook, server, index, entry)]
      throw new InvariantViolation(invariant, message, ...evidence, ...reported)
    }
  }
}

const NO_ENTRY = { term: 0, command: null }

/** @throws SetupError if `watch` throws, or returns anything but memory and hooks. */
function startWatching(
  invariant: Pick<Invariant, 'name' | 'watch'>,
  servers: ReadonlyMap<number, ObservedServer>,
  hooks: readonly string[],
): InvariantObserver {
  const { name } = invariant
  let observer: InvariantObserver
  try {
    observer = invariant.watch(servers)
  } catch (error) {
    throw thrownBy(name, 'watch()', error, startWatching.name)
  }
  const advice = `return an object with any of: ${['memory', ...hooks].join(', ')}`
  if (typeof observer !== 'object' || observer === null || observer instanceof Promise)
    throw bugIn(name, `watch() returned ${String(observer)}; ${advice}`)
  for (const [key, value] of Object.entries(observer)) {
    if (key === 'memory' || value === undefined) continue
    if (!hooks.includes(key))
      throw bugIn(name, `there is no hook named "${key}"; watch() must ${advice}`)
    if (typeof value !== 'function')
      throw bugIn(name, `its ${key} hook is not a function`)
  }
  return observer
}

/** @param caller our function that called the check, where the useful frames end. */
function thrownBy(
  invariant: string,
  code: string,
  error: unknown,
  caller: string,
): SetupError {
  const frames = framesOf(error)
  const end = frames.findIndex((frame) => frame.includes(`${caller} (`))
  const ownFrames = end === -1 ? frames : frames.slice(0, end)
  return bugIn(invariant, `${code} threw ${String(error)}`, ownFrames)
}

function bugIn(invariant: string, problem: string, frames?: string[]): SetupError {
  const message = `the check for the invariant “${invariant}” has a bug: ${problem}`
  return new SetupError(message, frames)
}

/** The event that a hook reports. */
function cite(
  hook: Hook,
  { id: server, now, before }: ServerRecord,
  index: number,
  { term }: Entry,
): Citation {
  switch (hook) {
    case 'changed':
      return { kind: 'change', server }
    case 'removed':
      return { kind: 'truncate', server, index }
    case 'added':
      return { kind: 'append', server, index, term }
    case 'committed':
      return { kind: 'commit', server, index, term }
    case 'elected':
      return { kind: 'election', server, term: now.term }
    case 'applied':
      return { kind: 'apply', server, index }
    case 'denied':
      return { kind: 'denial', index, term }
    case 'advanced':
      if ((now.snapshots?.lastIndex ?? 0) !== (before.snapshots?.lastIndex ?? 0))
        return { kind: 'snapshot', server }
      if (now.commitIndex !== before.commitIndex)
        return { kind: 'commit', server, index: now.commitIndex }
      return { kind: 'apply', server, index: now.lastApplied }
  }
}

/** The state of a server when it was last observed. */
class ServerRecord implements ObservedServer {
  readonly id: number
  now: ServerView
  readonly before = this
  term = 0
  votedFor: number | null = null
  role: Role = 'Dead'
  commitIndex = 0
  /** The last index that we saw it apply, and the `lastApplied` that it reports. */
  lastApplied = 0
  private reportedApplied = 0
  snapshots: SnapshotsView | undefined
  private firstIndex = 1
  /** References to the entries in its log. */
  private entries: Entry[] = []

  constructor(id: number, view: ServerView) {
    this.id = id
    this.now = view
  }

  copy(): ServerRecord {
    const copy = new ServerRecord(this.id, this.now)
    const { before: _, ...fields } = this
    return Object.assign(copy, fields, { entries: this.entries.slice() })
  }

  /** True after most events, since most are heartbeats and their replies. */
  get isUnchanged(): boolean {
    const { now, entries } = this
    const { lastIndex } = now
    return (
      !this.hasChanged &&
      !this.hasAdvanced &&
      lastIndex === this.lastIndex &&
      now.firstIndex === this.firstIndex &&
      (entries.length === 0 || now.entryAt(lastIndex) === entries.at(-1))
    )
  }

  get hasChanged(): boolean {
    const { term, votedFor, role } = this.now
    return term !== this.term || votedFor !== this.votedFor || role !== this.role
  }

  get hasAdvanced(): boolean {
    const { commitIndex, lastApplied, snapshots } = this.now
    return (
      commitIndex !== this.commitIndex ||
      lastApplied !== this.reportedApplied ||
      !isSameSnapshotState(snapshots, this.snapshots)
    )
  }

  get isElected(): boolean {
    const { term, role } = this.now
    return role === 'Leader' && !(this.role === 'Leader' && this.term === term)
  }

  get lastIndex(): number {
    return this.firstIndex + this.entries.length - 1
  }

  entryAt(index: number): Entry | undefined {
    return this.entries[index - this.firstIndex]
  }

  add(entry: Entry): void {
    this.entries.push(entry)
  }

  dropAfter(index: number): void {
    this.entries.length = index - this.firstIndex + 1
  }

  /** Drops entries that have been compacted. */
  dropBefore(firstIndex: number): void {
    if (firstIndex <= this.firstIndex) return
    this.entries = this.entries.slice(firstIndex - this.firstIndex)
    this.firstIndex = firstIndex
  }

  update(): void {
    this.term = this.now.term
    this.votedFor = this.now.votedFor
    this.role = this.now.role
    this.commitIndex = this.now.commitIndex
    this.reportedApplied = this.now.lastApplied
    this.snapshots = this.now.snapshots && { ...this.now.snapshots }
  }

  /** Volatile state is lost. The term and the vote survive a crash. */
  resetVolatileState(): void {
    this.role = 'Dead'
    this.firstIndex = 1
    this.entries = []
    this.commitIndex = 0
    this.lastApplied = 0
    this.reportedApplied = 0
    this.snapshots = undefined
  }
}

function isSameSnapshotState(
  a: SnapshotsView | undefined,
  b: SnapshotsView | undefined,
): boolean {
  return (
    a?.lastIndex === b?.lastIndex &&
    a?.isTaking === b?.isTaking &&
    a?.isArriving === b?.isArriving &&
    a?.isSending === b?.isSending
  )
}
