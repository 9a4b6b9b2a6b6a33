import type { Fault, LoggedEntry, Role, Rpc } from '../../src/base/testlog/event.ts'

const SERVER_COUNT = 5
const HEARTBEAT_MS = 50
const ELECTION_MS = 220
/** The leader is disconnected after this many lines. */
const LINES_PER_TERM = 4000

interface Server {
  readonly id: number
  role: Role
  term: number
  votedFor: number | null
  lastLogIndex: number
  lastLogTerm: number
  commitIndex: number
}

type Fields = Record<string, unknown>

/**
 * Generates a log of any length that resembles one from part 3: five servers under load,
 * with the leader repeatedly disconnected. It is scripted, not real Raft, and exists to
 * test large inputs.
 */
export class SyntheticLog {
  readonly test: string
  private lines: string[] = []
  private flushedCount = 0
  private time = 0
  private callCount = 0
  private leaderId = 0
  private readonly servers: Server[]
  private seed = 7

  constructor(test = 'a long run under load') {
    this.test = test
    this.servers = Array.from({ length: SERVER_COUNT }, (_, id) => ({
      id,
      role: 'Follower' as Role,
      term: 0,
      votedFor: null,
      lastLogIndex: 0,
      lastLogTerm: 0,
      commitIndex: 0,
    }))
  }

  /** Yields the log in chunks until it has `count` lines. */
  *chunks(count: number): Generator<string> {
    this.addLine({
      event: 'test-start',
      ...START_FIELDS,
      servers: SERVER_COUNT,
      msg: '5 servers',
    })
    for (const server of this.servers)
      this.logEvent(server, 'role', 'starts as a follower')
    this.elect(0)
    let termStart = 0
    while (this.flushedCount + this.lines.length < count) {
      this.commitOne()
      for (let beats = 0; beats < 3; beats += 1) this.heartbeat()
      if (this.flushedCount + this.lines.length - termStart > LINES_PER_TERM) {
        this.replaceLeader()
        termStart = this.flushedCount + this.lines.length
      }
      // The last chunk must have room for the end of the test.
      const isLast = this.flushedCount + this.lines.length >= count
      if (this.lines.length > 500 && !isLast) yield this.flush(count)
    }
    this.lines.length = count - this.flushedCount - 1
    this.addLine({
      event: 'test-end',
      status: 'pass',
      durationMs: this.time,
      msg: 'passes',
    })
    yield this.flush(count)
  }

  private flush(count: number): string {
    const lines = this.lines.slice(0, count - this.flushedCount)
    this.flushedCount += lines.length
    this.lines = []
    return `${lines.join('\n')}\n`
  }

  private addLine(fields: Fields): void {
    const { msg, ...rest } = fields
    const time = Math.round(this.time * 1000) / 1000
    this.lines.push(JSON.stringify({ level: 30, time, test: this.test, ...rest, msg }))
  }

  private logEvent(
    server: Server,
    event: string,
    msg: string,
    fields: Fields = {},
  ): void {
    const { id, term, role, votedFor, commitIndex, lastLogIndex, lastLogTerm } = server
    const isLeader = role === 'Leader'
    const peers = this.servers.filter((peer) => peer.id !== id)
    const perPeer = (value: number) =>
      Object.fromEntries(isLeader ? peers.map((peer) => [peer.id, value]) : [])
    const state = {
      votedFor,
      commitIndex,
      lastApplied: commitIndex,
      lastLogIndex,
      lastLogTerm,
      nextIndex: perPeer(lastLogIndex + 1),
      matchIndex: perPeer(commitIndex),
    }
    const isMessage = fields.rpc !== undefined
    this.addLine({
      server: id,
      event,
      term,
      role,
      ...(!isMessage && { state }),
      ...fields,
      msg,
    })
  }

  /** Logs a request, its effect on the receiver, and the reply. */
  private logRpc(
    from: Server,
    to: Server,
    method: string,
    args: Fields,
    reply: Fields,
  ): void {
    this.callCount += 1
    const id = String(this.callCount)
    const request: Rpc = { id, method, kind: 'request', from: from.id, to: to.id, args }
    this.logEvent(from, 'send', `sends ${method} to ${to.id}`, { rpc: request })
    this.advanceByLatency()
    this.logEvent(to, 'receive', `receives ${method} from ${from.id}`, { rpc: request })
    const { entries } = args as { entries?: LoggedEntry[] }
    if (entries && entries.length > 0) this.append(to, entries)
    const response = { ...request, kind: 'reply', from: to.id, to: from.id, args: reply }
    this.logEvent(to, 'send', `replies to ${method} from ${from.id}`, { rpc: response })
    this.advanceByLatency()
    const receiveText = `receives ${method} reply from ${to.id}`
    this.logEvent(from, 'receive', receiveText, { rpc: response })
  }

  private append(server: Server, entries: readonly LoggedEntry[]): void {
    const last = entries.at(-1) as LoggedEntry
    server.lastLogIndex = last.index
    server.lastLogTerm = last.term
    this.logEvent(server, 'append', `appends entry ${last.index}`, { entries })
  }

  private appendArgs(leader: Server, entries: readonly LoggedEntry[]): Fields {
    return {
      term: leader.term,
      leaderId: leader.id,
      prevLogIndex: leader.lastLogIndex - entries.length,
      prevLogTerm: leader.lastLogTerm,
      entries,
      leaderCommit: leader.commitIndex,
    }
  }

  private commitOne(): void {
    const leader = this.servers[this.leaderId] as Server
    const index = leader.lastLogIndex + 1
    const command = `set key${index % 97} value${index}`
    this.logEvent(leader, 'submit', `accepts entry ${index}: ${command}`, {
      index,
      command,
    })
    const entries = [{ index, term: leader.term, command }]
    this.append(leader, entries)
    for (const peer of this.peersOf(leader)) {
      const reply = { term: leader.term, success: true }
      this.logRpc(leader, peer, 'AppendEntries', this.appendArgs(leader, entries), reply)
    }
    for (const server of this.servers) {
      server.commitIndex = index
      this.logEvent(server, 'commit', `commits up to entry ${index}`)
      this.logEvent(server, 'apply', `applies entry ${index}: ${command}`, {
        index,
        command,
      })
    }
  }

  private heartbeat(): void {
    const leader = this.servers[this.leaderId] as Server
    this.time += HEARTBEAT_MS
    for (const peer of this.peersOf(leader)) {
      const reply = { term: leader.term, success: true }
      this.logRpc(leader, peer, 'AppendEntries', this.appendArgs(leader, []), reply)
    }
  }

  private elect(id: number): void {
    const candidate = this.servers[id] as Server
    this.time += ELECTION_MS
    this.logEvent(candidate, 'timer', `times out after ${ELECTION_MS} ms with no leader`)
    candidate.role = 'Candidate'
    candidate.term += 1
    candidate.votedFor = id
    const { term } = candidate
    this.logEvent(candidate, 'role', `becomes Candidate in term ${term}`)
    for (const peer of this.peersOf(candidate)) {
      peer.term = term
      peer.role = 'Follower'
      peer.votedFor = id
      const { lastLogIndex, lastLogTerm } = candidate
      const args = { term, candidateId: id, lastLogIndex, lastLogTerm }
      this.logRpc(candidate, peer, 'RequestVote', args, { term, voteGranted: true })
    }
    candidate.role = 'Leader'
    this.leaderId = id
    this.logEvent(candidate, 'role', `becomes Leader of term ${term}`)
  }

  private replaceLeader(): void {
    const old = this.leaderId
    this.logFault({ kind: 'disconnect', peer: old }, `server ${old} is disconnected`)
    this.elect((old + 1) % SERVER_COUNT)
    this.logFault({ kind: 'reconnect', peer: old }, `server ${old} is reconnected`)
  }

  private logFault(fault: Fault, msg: string): void {
    this.addLine({ event: 'fault', fault, msg })
  }

  private peersOf({ id }: Server): Server[] {
    return this.servers.filter((peer) => peer.id !== id)
  }

  /** Advances time by a pseudorandom but reproducible message delay. */
  private advanceByLatency(): void {
    this.seed = (this.seed * 48271) % 2147483647
    this.time += 0.2 + this.seed / 2147483647
  }
}

const START_FIELDS = {
  part: 'part3',
  seed: 7,
  network: 'simulated',
  replay: "./dotest.sh part3 'a long run under load' --seed 7",
}
