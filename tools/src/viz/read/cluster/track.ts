import { type ParsedLine, RecordBuffer } from './record-buffer.ts'

/** A file, or one container's lines in a combined log. */
export interface LogOrigin {
  readonly file: string
  readonly container?: string | undefined
}

/** The lines of one incarnation of a server, and the summary that grouping needs. */
export class Track {
  readonly lines = new RecordBuffer()
  readonly peers = new Set<string>()
  readonly termsLed = new Set<number>()
  server: string | undefined
  serverName: string | undefined
  clusterId: string | undefined
  hasStart = false
  startTime = Infinity
  endTime = -Infinity
  firstTerm: number | undefined
  lastTerm = 0
  lastTermTime = -Infinity

  add(line: ParsedLine): void {
    const { record } = line
    this.lines.push(line)
    this.server ??= record.server
    this.serverName ??= record.serverName
    this.clusterId ??= record.clusterId
    this.hasStart ||= record.event === 'start'
    const { time, term } = record
    if (time !== undefined) {
      if (this.startTime === Infinity) this.startTime = time
      this.endTime = Math.max(this.endTime, time)
    }
    if (term !== undefined && !record.isTermInferred) {
      this.firstTerm ??= term
      this.lastTerm = term
      this.lastTermTime = this.endTime
    }
    if (term !== undefined && record.role === 'Leader') this.termsLed.add(term)
    this.addPeer(record.rpc?.peer)
    this.addPeer(record.votedFor)
    this.addPeer(record.voteFrom)
    this.addPeer(record.knownLeader)
  }

  private addPeer(id: string | undefined): void {
    if (id !== undefined && id !== this.server) this.peers.add(id)
  }
}

/** The part of a stream that belongs to one test and one cluster. */
export interface Segment {
  readonly origin: LogOrigin
  readonly format: string
  /** Any program could have written this format, and several servers may share a process. */
  readonly isGeneric: boolean
  readonly test: string | undefined
  readonly tracks: readonly Track[]
}

export const earliestStart = (tracks: readonly Track[]): number =>
  tracks.reduce((time, track) => Math.min(time, track.startTime), Infinity)

export const latestEnd = (tracks: readonly Track[]): number =>
  tracks.reduce((time, track) => Math.max(time, track.endTime), -Infinity)

export const serverIds = (tracks: readonly Track[]): Set<string> =>
  new Set(tracks.flatMap(({ server }) => server ?? []))

export const byTime = (a: Segment, b: Segment): number =>
  earliestStart(a.tracks) - earliestStart(b.tracks) ||
  latestEnd(a.tracks) - latestEnd(b.tracks) ||
  0
