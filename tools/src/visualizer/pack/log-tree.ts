import type { LoggedEntry } from '../../base/events/event.ts'
import { isOperation } from '../../base/testlog/command.ts'
import {
  describeMembers,
  entryMembers,
  memberChanges,
} from '../../base/testlog/entry.ts'
import {
  ENTRY_KINDS,
  type EntryKind,
  INDEX_RADIX,
  type MembershipChange,
} from '../format/page-format.ts'
import { entryCommandText } from '../wording/event-summary.ts'
import { Column, TextColumn } from './columns.ts'

/** Node 0: the empty log. */
const EMPTY_LOG = 0

/**
 * Stores every server's log at every point in time as one tree. A node is an entry, its
 * parent is the preceding entry, and a log is the path from a node to the root.
 * Appending moves to a child and truncating moves to an ancestor, so any log state is a
 * single node number. By Log Matching, servers with the same entries share a node, even
 * if we missed some of their earlier entries. A path skips those that nobody has logged.
 */
export class LogTree {
  /** The cluster of the line being read. Another has other entries at the same positions. */
  cluster = ''
  readonly commands = new TextColumn()
  readonly parents = new Column()
  readonly indexes = new Column()
  readonly highIndexes = new Column()
  readonly terms = new Column()
  readonly kinds = new Column()
  readonly membershipChanges: MembershipChange[] = []
  /** Logs rarely diverge, so most nodes have one child, which needs no key. */
  private readonly firstChildren = new Column()
  private readonly laterChildren = new Map<string, number>()
  /** The member IDs of each configuration entry, keyed by node. */
  private readonly members = new Map<number, readonly number[]>()
  /** Keyed by index and term, which by Log Matching determine all earlier entries. */
  private readonly nodesByEntry = new Map<string, number>()
  /** The latest other node with the same key, which only buggy code produces. */
  private readonly rivals = new Map<string, number>()

  constructor() {
    this.addNode(-1, 0, 0, '', 'unknown')
  }

  /** Appends entries to the log at `head`, replacing any from their first index on. */
  append(head: number, entries: readonly LoggedEntry[]): number {
    let node = head
    for (const entry of entries) {
      const { index, term, command } = entry
      node = this.before(node, index)
      const ids = entryMembers(entry)
      if (ids) node = this.ensureConfiguration(node, entry, ids)
      else {
        const kind =
          command === null ? 'no-op' : isOperation(command) ? 'operation' : 'text'
        node = this.ensureChild(node, index, term, entryCommandText(command), kind)
      }
    }
    return node
  }

  private ensureConfiguration(
    parent: number,
    { index, term }: LoggedEntry,
    ids: readonly number[],
  ): number {
    const before = this.membersAt(parent)
    // The text depends on the earlier entries, which only some servers may have logged.
    const known = this.nodesByEntry.get(this.entryKey(index, term)) ?? EMPTY_LOG
    const isSame = this.members.get(known)?.join() === ids.join()
    const text = isSame ? this.commands.at(known) : describeMembers(ids, before)
    const node = this.ensureChild(parent, index, term, text, 'configuration')
    if (this.members.has(node)) return node
    this.members.set(node, ids)
    const [change, ...more] = memberChanges(ids, before)
    if (change && more.length === 0) this.membershipChanges.push({ node, ...change })
    return node
  }

  /** Describes how an entry changes the cluster; null if it is a command. */
  changeAt(index: number, term: number): string | null {
    const node = this.nodesByEntry.get(this.entryKey(index, term))
    if (node === undefined || !this.members.has(node)) return null
    return this.commands.at(node)
  }

  /** Like `changeAt`, for an entry of the log at `head`. */
  changeIn(head: number, index: number): string | null {
    const node = this.members.size === 0 ? EMPTY_LOG : this.before(head, index + 1)
    return this.members.has(node) ? this.commands.at(node) : null
  }

  /** The members in a log's latest configuration, if known. */
  private membersAt(head: number): readonly number[] | undefined {
    if (this.members.size === 0) return undefined
    let node = head
    while (node !== EMPTY_LOG && !this.members.has(node)) node = this.parents.at(node)
    return this.members.get(node)
  }

  /** The log ending at this entry, for a server that didn't log how it got there. */
  endingWith(index: number, term: number): number {
    const existing = this.nodesByEntry.get(this.entryKey(index, term))
    return existing ?? this.addNode(EMPTY_LOG, index, term, 'not logged', 'unknown')
  }

  /** Whether a log ends with this entry. */
  endsWith(head: number, index: number, term: number): boolean {
    return this.indexOf(head) === index && this.terms.at(head) === term
  }

  /** Truncates the log, dropping entry `index` and everything after it. */
  before(head: number, index: number): number {
    let node = head
    while (node !== EMPTY_LOG && this.indexOf(node) >= index)
      node = this.parents.at(node)
    return node
  }

  private entryKey(index: number, term: number): string {
    return `${index} ${term} ${this.cluster}`
  }

  private indexOf(node: number): number {
    return this.highIndexes.at(node) * INDEX_RADIX + this.indexes.at(node)
  }

  private ensureChild(
    parent: number,
    index: number,
    term: number,
    command: string,
    kind: EntryKind,
  ): number {
    const first = this.firstChildren.at(parent)
    // Clusters begin with entries that read the same, but they share no log.
    const isShared = this.cluster === '' || parent !== EMPTY_LOG
    const isFirst = isShared && first !== EMPTY_LOG && this.endsWith(first, index, term)
    if (isFirst && this.commands.at(first) === command) return first
    const entry = this.entryKey(index, term)
    for (const known of [this.nodesByEntry.get(entry), this.rivals.get(entry)])
      if (known && this.merge(known, parent, command, kind)) return known
    if (isShared && first === EMPTY_LOG) {
      this.firstChildren.set(parent, this.parents.length)
      return this.addNode(parent, index, term, command, kind)
    }
    const key = `${parent} ${entry} ${command}`
    const node =
      this.laterChildren.get(key) ?? this.addNode(parent, index, term, command, kind)
    this.laterChildren.set(key, node)
    return node
  }

  /** Completes a node with another copy of its entry. @returns false if they conflict. */
  private merge(node: number, parent: number, text: string, kind: EntryKind): boolean {
    const oldParent = this.parents.at(node)
    const [oldIndex, newIndex] = [this.indexOf(oldParent), this.indexOf(parent)]
    const hasGap = Math.min(oldIndex, newIndex) < this.indexOf(node) - 1
    if (parent !== oldParent && !hasGap) return false
    if (ENTRY_KINDS[this.kinds.at(node)] === 'unknown') {
      this.kinds.set(node, ENTRY_KINDS.indexOf(kind))
      this.commands.numbers.set(node, this.commands.texts.add(text))
    } else if (this.commands.at(node) !== text) return false
    if (newIndex > oldIndex) this.parents.set(node, parent)
    return true
  }

  private addNode(
    parent: number,
    index: number,
    term: number,
    command: string,
    kind: EntryKind,
  ): number {
    const node = this.parents.length
    this.parents.push(parent)
    this.indexes.push(index % INDEX_RADIX)
    this.highIndexes.push(Math.trunc(index / INDEX_RADIX))
    this.terms.push(term)
    this.kinds.push(ENTRY_KINDS.indexOf(kind))
    this.commands.push(command)
    const key = this.entryKey(index, term)
    const nodes = this.nodesByEntry.has(key) ? this.rivals : this.nodesByEntry
    nodes.set(key, node)
    return node
  }
}
