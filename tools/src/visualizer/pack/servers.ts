/** Replays the servers' roles, terms, states and logs from their events. */
import type { RunEvent, State } from '../../base/events/event.ts'
import { type LogSource, ROLES, type RoleName } from '../../base/events/run.ts'
import type { FaultyStart, SkippedRetry } from '../format/page-format.ts'
import { Column } from './columns.ts'
import { LogTree } from './log-tree.ts'
import { NonMemberSpans } from './non-members.ts'

/** Already more columns than anyone can read. Extra servers go in the TEST column. */
export const MAX_SERVERS = 64
export const DEAD = ROLES.indexOf('Dead')
const MAX_INT32 = 2 ** 31 - 1
const COMMIT_AT_START = 'commitIndex at startup'

/** A server's last known state while the log is being read. */
export interface Server {
  readonly id: number
  /** Tells apart the servers that a scripted test starts under one ID. */
  readonly instance: number | undefined
  /** Its place in the order of appearance, which differs from that in the table. */
  readonly number: number
  role: number
  term: number
  state: State
  log: number
  /** The part of the log that it has synced, which survives a crash. */
  disk: number
  isCrashed: boolean
}

export class Servers {
  /** By ID. A later instance has its number, negated. */
  readonly byId = new Map<number, Server>()
  /** The highest term, and the number of times a server became leader. */
  terms = 0
  leaderChanges = 0
  readonly logs = new LogTree()
  /** For each change of a log: the row, the server's `number`, and the log's new head. */
  readonly logRow = new Column()
  readonly logServer = new Column()
  readonly logHead = new Column()
  readonly nonMembers = new NonMemberSpans()
  readonly skippedRetries: SkippedRetry[] = []
  readonly faultyStarts: FaultyStart[] = []
  private readonly source: LogSource

  constructor(source: LogSource) {
    this.source = source
  }

  of({ server: id, testInstance }: RunEvent): Server | null {
    return id === undefined ? null : this.ensure(id, testInstance)
  }

  /** @returns null if there is no lane left for it. */
  ensure(id: number, instance?: number): Server | null {
    const key = instance ? -instance : id
    let server = this.byId.get(key)
    if (!server && this.byId.size < MAX_SERVERS) {
      server = {
        id,
        instance,
        number: this.byId.size,
        role: 0,
        term: 0,
        state: {},
        log: 0,
        disk: 0,
        isCrashed: false,
      }
      this.byId.set(key, server)
    }
    return server ?? null
  }

  update(row: number, server: Server, event: RunEvent): void {
    if (this.source === 'cluster') forgetOutdated(server, event)
    const { event: kind, role, term } = event
    const state = stateToShow(event)
    this.logs.cluster = (state ?? server.state).clusterId ?? `${server.instance ?? ''}`
    if (role && role !== ROLES[server.role]) {
      server.role = ROLES.indexOf(role)
      if (role === 'Leader') this.leaderChanges += 1
    }
    if (term !== undefined) server.term = Math.min(term, MAX_INT32)
    this.terms = Math.max(this.terms, server.term)
    if (server.isCrashed && state && (kind !== 'role' || role !== 'Dead')) {
      // What it recovers replaces our idea of what was on its disk.
      server.isCrashed = false
      server.disk = 0
      this.setLog(row, server, 0)
    }
    if (state) {
      server.state = { ...server.state, ...state }
      // A server that is still loading its snapshot hasn't read its configuration yet.
      if (role !== 'Dead') this.nonMembers.add(row, server.id, state)
    }
    if (event.entries) this.setLog(row, server, this.logAfterAppend(server.log, event))
    if (kind === 'truncate' && event.index !== undefined) {
      this.setLog(row, server, this.logs.before(server.log, event.index))
    }
    if (kind === 'apply' && event.skippedRetryOf) {
      const index = event.index ?? state?.lastApplied ?? 0
      this.skippedRetries.push({ row, index, original: event.skippedRetryOf })
    }
    if (kind === 'note' && event.faultyStart)
      this.faultyStarts.push({ ...event.faultyStart, row })
    // After a restart, a process logs where its log ends, but not its entries.
    if (state && server.log === 0) server.disk = this.logFromLastEntry(server)
    const isUnknown = kind === 'snapshot' || (state && server.log === 0)
    if (isUnknown) this.setLog(row, server, this.logFromLastEntry(server))
    if (state) this.updateDisk(server, event)
  }

  addFault(row: number, { kind, peer = -1 }: NonNullable<RunEvent['fault']>): void {
    if (kind === 'removed') this.nonMembers.remove(row, peer)
    const server = this.byId.get(peer)
    // A killed process can log a last line, which must not pass for its recovery.
    if (server && kind === 'restart') server.isCrashed ||= this.source !== 'go'
    if (!server || kind !== 'crash') return
    server.role = DEAD
    server.state = {}
    // The Go original saves its log after every change, and doesn't print it at a restart.
    if (this.source === 'go') return
    server.isCrashed = true
    this.setLog(row, server, server.disk)
  }

  private updateDisk(server: Server, { event: kind, role, index }: RunEvent): void {
    if (kind === 'persist' && index !== undefined)
      server.disk = this.logs.before(server.log, index + 1)
    // Recovered entries and an installed snapshot are on disk already.
    else if (
      kind === 'start' ||
      kind === 'note' ||
      (kind === 'append' && role === 'Dead')
    )
      server.disk = server.log
    else if (
      kind === 'snapshot' &&
      server.state.lastLogIndex === server.state.lastApplied
    )
      server.disk = server.log
  }

  /** Finds a log from its last entry alone, as after a snapshot or a restart. */
  private logFromLastEntry({ log, state }: Server): number {
    const { lastLogIndex, lastLogTerm } = state
    if (lastLogIndex === undefined || lastLogTerm === undefined) return log
    if (this.logs.endsWith(log, lastLogIndex, lastLogTerm)) return log
    return this.logs.endingWith(lastLogIndex, lastLogTerm)
  }

  /** The Go original prints the whole log each time, even when it is empty. */
  private logAfterAppend(head: number, { entries = [] }: RunEvent): number {
    return this.logs.append(this.source === 'go' ? 0 : head, entries)
  }

  private setLog(row: number, server: Server, head: number): void {
    if (head === server.log) return
    server.log = head
    this.logRow.push(row)
    this.logServer.push(server.number)
    this.logHead.push(head)
  }
}

/**
 * Another program's log states a fact once, and never says when it stops being true. This
 * keeps the page from showing such a fact past its end. No verdict depends on it.
 * Call it before taking in what the event itself says.
 */
function forgetOutdated(
  server: Server,
  { event, term = server.term, clue }: RunEvent,
): void {
  const become = (role: RoleName) => {
    server.role = ROLES.indexOf(role)
  }
  if (term !== server.term && server.state.votedFor !== undefined) {
    const { votedFor: _, ...others } = server.state
    server.state = others
  }
  if (clue?.kind === 'exit') become('Dead')
  if (event !== 'start') return
  if (ROLES[server.role] !== 'Follower') become('Unknown')
  // Only the vote survives a restart.
  const { votedFor } = server.state
  server.state = votedFor === undefined ? {} : { votedFor }
}

/** An event's state, with a commit index that no later line will update labeled as such. */
function stateToShow({ state, isCommitAtStart }: RunEvent): State | undefined {
  if (!isCommitAtStart || !state) return state
  const { commitIndex, ...others } = state
  return { ...others, [COMMIT_AT_START]: commitIndex } as State
}
