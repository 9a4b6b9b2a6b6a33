/** Turns each event into a row: one value in each of the page's columns. */
import type { RunEvent, State } from '../../base/events/event.ts'
import type { LogSource } from '../../base/events/run.ts'
import { KNOWN_EVENTS } from '../../base/testlog/event.ts'
import { FLAG } from '../format/page-format.ts'
import { Column, type PackedColumns, packColumns, StringTable } from './columns.ts'
import type { LaneOrder, Lanes } from './lanes.ts'
import { RowTexts } from './row-texts.ts'
import { RpcTracker } from './rpc-tracker.ts'
import { DEAD, type Server, type Servers } from './servers.ts'
import { TimeColumn } from './time-column.ts'

/** Keeps the events menu to a usable size. */
const MAX_EVENT_KINDS = 100

export class Rows {
  readonly kinds = new StringTable(KNOWN_EVENTS, MAX_EVENT_KINDS)
  readonly rpcTracker = new RpcTracker()
  readonly time = new TimeColumn()
  readonly rawLength = new Column()
  private readonly event = new Column()
  private readonly role = new Column()
  private readonly term = new Column()
  private readonly rpc = new Column()
  private readonly method = new Column()
  private readonly peer = new Column()
  private readonly flags = new Column()
  private readonly texts: RowTexts
  private readonly servers: Servers
  /** Where the latest run of lines from stopped servers began. */
  private stops: { readonly row: number; readonly time: number } | null = null

  constructor(source: LogSource, servers: Servers) {
    this.servers = servers
    this.texts = new RowTexts(source === 'raft', (index, term) =>
      servers.logs.changeAt(index, term),
    )
  }

  get length(): number {
    return this.event.length
  }

  /** @param state the server's state, if the event changed it. */
  add(
    event: RunEvent,
    server: Server | null,
    state: State | null,
    isFailure: boolean,
  ): void {
    const row = this.length
    const { event: kind, index, command } = event
    this.time.push(event.time)
    this.event.push(this.kinds.add(kind))
    this.role.push(server?.role ?? 0)
    this.term.push(server?.term ?? 0)
    const isChange = command === null && server !== null && index !== undefined
    const change = isChange ? this.servers.logs.changeIn(server.log, index) : null
    // A server that has no lane of its own is named in the text.
    const author =
      server === null && event.server !== undefined ? `[${event.server}] ` : ''
    this.texts.add(event, author, state, change)
    const flags =
      (isFailure ? FLAG.failure : 0) |
      (kind === 'snapshot' && index !== undefined ? FLAG.compaction : 0) |
      (event.teardown ? FLAG.teardown : 0)
    this.pushRpcColumns(event, flags)
    if (this.stops || server?.role === DEAD) this.trackStops(row, event)
  }

  pack(lanes: Lanes, { toPositions }: LaneOrder): PackedColumns {
    const { logs, logRow, logServer, logHead } = this.servers
    const columns = {
      ...this.time.toColumns(),
      lane: toPositions(lanes.column),
      event: this.event.toArray(),
      role: this.role.toArray(),
      term: this.term.toArray(),
      rpc: this.rpc.toArray(),
      method: this.method.toArray(),
      peer: this.peer.toArray(),
      client: lanes.clients.toArray(),
      flags: this.flagsWithHeartbeats(),
      rawLength: this.rawLength.toArray(),
      logRow: logRow.toArray(),
      logLane: toPositions(logServer),
      logHead: logHead.toArray(),
      nodeParent: logs.parents.toArray(),
      nodeIndex: logs.indexes.toArray(),
      nodeHighIndex: logs.highIndexes.toArray(),
      nodeTerm: logs.terms.toArray(),
      nodeKind: logs.kinds.toArray(),
    }
    const { short, detail, summary, message, state } = this.texts
    return packColumns(columns, {
      short,
      detail,
      // The pages of earlier releases, which we can compare with, use this name.
      gist: summary,
      message,
      state,
      nodeCommand: logs.commands,
    })
  }

  private pushRpcColumns(event: RunEvent, flags: number): void {
    const { rpc, event: kind } = event
    this.rpc.push(this.rpcTracker.numberOf(event))
    this.method.push(this.rpcTracker.methodOf(rpc))
    const isSender = kind === 'send' || kind === 'drop'
    this.peer.push(rpc ? (isSender ? rpc.to : rpc.from) : -1)
    this.flags.push(
      flags |
        (rpc?.kind === 'reply' ? FLAG.reply : 0) |
        (kind === 'send' && rpc?.args.outcome === 'not done' ? FLAG.notDone : 0) |
        (rpc?.kind === 'reply' && rpc.args.voteGranted === true ? FLAG.granted : 0) |
        (event.isGuess ? FLAG.guess : 0),
    )
  }

  /** Older logs and harnesses don't mark their teardown: servers stop as the test ends. */
  private trackStops(row: number, { event: kind, role, time }: RunEvent): void {
    const isSameTime = this.stops?.time === time
    if (kind === 'test-end' && this.stops && isSameTime) {
      for (let at = this.stops.row; at < row; at += 1)
        this.flags.set(at, this.flags.at(at) | FLAG.teardown)
    }
    if (role !== 'Dead') this.stops = null
    else if (!isSameTime) this.stops = { row, time }
  }

  /** Computed last, because a later effect or rejection makes a heartbeat worth showing. */
  private flagsWithHeartbeats(): Int32Array {
    const { isRoutine } = this.rpcTracker
    const flags = this.flags.toArray()
    for (let row = 0; row < flags.length; row += 1) {
      if (isRoutine[this.rpc.at(row)]) flags[row] = (flags[row] ?? 0) | FLAG.heartbeat
    }
    return flags
  }
}
