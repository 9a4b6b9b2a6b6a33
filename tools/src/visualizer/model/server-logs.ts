/** The servers' Raft logs over time. They share a tree, in which a log is its last node. */
import {
  ENTRY_KINDS,
  type EntryKind,
  INDEX_RADIX,
  type IntArray,
} from '../format/page-format.ts'
import { floorIndex, NONE } from './columns.ts'
import type { TimelineData } from './decode.ts'
import type { TextColumn } from './string-table.ts'

export interface LogEntry {
  readonly node: number
  readonly index: number
  readonly term: number
  readonly kind: EntryKind
  /** As it is shown. */
  readonly command: string
}

export class ServerLogs {
  /** By lane: the rows at which its log changed, and its last node after each. */
  readonly changeRows: readonly number[][]
  private readonly heads: readonly number[][]
  private readonly nodes: Readonly<
    Record<'parent' | 'index' | 'high' | 'term' | 'kind', IntArray>
  >
  private readonly commands: TextColumn
  private readonly first: number

  /** @param first the index of a log's first entry. */
  constructor({ header, columns, texts }: TimelineData, first: number) {
    const column = (name: string) => columns[name] as IntArray
    this.first = first
    this.commands = texts.nodeCommand as TextColumn
    this.nodes = {
      parent: column('nodeParent'),
      index: column('nodeIndex'),
      high: column('nodeHighIndex'),
      term: column('nodeTerm'),
      kind: column('nodeKind'),
    }
    this.changeRows = header.lanes.map(() => [])
    this.heads = header.lanes.map(() => [])
    const [lanes, heads] = [column('logLane'), column('logHead')]
    for (const [i, row] of column('logRow').entries()) {
      this.changeRows[lanes[i] ?? 0]?.push(row)
      this.heads[lanes[i] ?? 0]?.push(heads[i] ?? 0)
    }
  }

  /** Whether there is a log to show: part 1 has none. */
  get hasEntries(): boolean {
    return this.nodes.index.length > 1
  }

  /** The last entry of a log after `row`, as a node of the tree. */
  headAt(lane: number, row: number): number {
    const rows = this.changeRows[lane] ?? []
    const at = floorIndex(rows, row)
    return at === NONE ? 0 : (this.heads[lane]?.[at] ?? 0)
  }

  lastIndexAt(lane: number, row: number): number {
    const head = this.headAt(lane, row)
    return head === 0 ? this.first - 1 : this.entryIndex(head)
  }

  /** A log's entries from index `from` to index `to`, skipping any it doesn't have. */
  entries(head: number, from: number, to: number): LogEntry[] {
    const entries: LogEntry[] = []
    for (let node = head; node > 0; node = this.nodes.parent[node] ?? 0) {
      const index = this.entryIndex(node)
      if (index < from) break
      if (index <= to) entries.push(this.entry(node))
    }
    return entries.reverse()
  }

  entry(node: number): LogEntry {
    return {
      node,
      index: this.entryIndex(node),
      term: this.nodes.term[node] ?? 0,
      kind: ENTRY_KINDS[this.nodes.kind[node] ?? 0] ?? 'unknown',
      command: this.commands.at(node),
    }
  }

  private entryIndex(node: number): number {
    return (this.nodes.high[node] ?? 0) * INDEX_RADIX + (this.nodes.index[node] ?? 0)
  }
}
