import type { Rpc, RunEvent } from '../../shared/event.ts'
import type { LogRecord } from '../formats/format.ts'
import type { MergedLine } from './merge.ts'
import type { ServerNumbers } from './names.ts'

/** Messages sent this close together are assumed to arrive in order. */
const BURST_MS = 30
/** Per link and method. Older messages are assumed lost. */
const MAX_IN_FLIGHT = 100

/** Many sends have no logged receive, and would otherwise accumulate. */
const MAX_UNMATCHED_LINKS = 5000

type Draft = { -readonly [Field in keyof RunEvent]: RunEvent[Field] }

/** Converts merged lines to timeline events, and pairs the two ends of each message. */
export class EventConverter {
  private readonly test: string
  private readonly numbers: ServerNumbers
  private readonly inFlight = new Map<string, { id: string; time: number }[]>()
  /** The latest request on each link, whose ID the reply shares. */
  private readonly requests = new Map<string, string>()
  private nextId = 0

  constructor(test: string, numbers: ServerNumbers) {
    this.test = test
    this.numbers = numbers
  }

  convert(line: MergedLine, time: number): RunEvent {
    const { record, server } = line
    if (record.original) return { ...record.original, time }
    const event: Draft = { time, test: this.test, event: record.event, msg: record.msg }
    if (record.status) event.status = record.status
    if (record.status === 'fail') event.error = { message: record.msg }
    if (
      server === undefined ||
      record.event === 'test-start' ||
      record.event === 'test-end'
    )
      return event
    event.server = this.numbers.get(server)
    this.copyElection(record, event)
    if (record.commitIndex !== undefined)
      event.state = { ...event.state, commitIndex: record.commitIndex }
    if (record.index !== undefined) event.index = record.index
    if (record.command !== undefined) event.command = record.command
    if (record.entries) event.entries = record.entries
    if (record.isIndexInferred) event.isIndexInferred = true
    if (record.isProse) event.isProse = true
    if (record.rpc) {
      event.rpc = this.createRpc(line, record.rpc, event.server)
      event.isGuess = true
    }
    return event
  }

  private copyElection(record: LogRecord, event: Draft): void {
    const { numbers } = this
    const { term, role, votedFor, knownLeader, voteFrom, electionCause } = record
    if (term !== undefined) event.term = term
    if (role) event.role = role
    if (record.isTermInferred) event.isTermInferred = true
    if (votedFor !== undefined) event.state = { votedFor: numbers.get(votedFor) }
    if (knownLeader !== undefined) event.knownLeader = numbers.get(knownLeader)
    if (voteFrom !== undefined) event.voteFrom = numbers.get(voteFrom)
    if (electionCause) event.electionCause = electionCause
    if (record.timeResolutionMs === 1000) event.isTimeCoarse = true
    if (record.clue) {
      const { kind, peer, stallMs } = record.clue
      // A clue may name a server that has no lines, and that isn't a column.
      event.clue = { kind, stallMs, peer: peer ? numbers.get(peer) : undefined }
    }
  }

  private createRpc(
    line: MergedLine,
    rpc: NonNullable<LogRecord['rpc']>,
    server: number,
  ): Rpc {
    const { method, kind, term } = rpc
    const peer = this.numbers.get(rpc.peer)
    const isReceive = line.record.event === 'receive'
    const [from, to] = isReceive ? [peer, server] : [server, peer]
    const key = line.dependencies?.message ?? ''
    const link =
      kind === 'request' ? `${from} ${to} ${method}` : `${to} ${from} ${method}`
    let id = isReceive ? this.receive(key) : undefined
    if (id === undefined && kind === 'reply') {
      id = this.requests.get(link)
      this.requests.delete(link)
    }
    id ??= `${this.nextId++}`
    if (kind === 'request') this.requests.set(link, id)
    if (!isReceive) this.send(key, id, line.time)
    return { id, method, kind, from, to, args: term === undefined ? {} : { term } }
  }

  private send(key: string, id: string, time: number): void {
    if (this.inFlight.size > MAX_UNMATCHED_LINKS) this.inFlight.clear()
    const sent = this.inFlight.get(key)
    if (!sent) this.inFlight.set(key, [{ id, time }])
    else if (sent.push({ id, time }) > MAX_IN_FLIGHT) sent.shift()
  }

  private receive(key: string): string | undefined {
    const sent = this.inFlight.get(key) ?? []
    const latest = sent.at(-1)?.time ?? 0
    const [match] = sent.splice(
      sent.findIndex(({ time }) => time >= latest - BURST_MS),
      1,
    )
    if (sent.length === 0) this.inFlight.delete(key)
    return match?.id
  }
}
