/** The few lines of a cluster's logs that can explain an election. */
import type { Clue, ClueKind } from '../../shared/event.ts'
import type { LogLine } from '../findings.ts'

/** `heard` stands for a run of requests from `peer`. */
export type MarkKind =
  | ClueKind
  | 'start'
  | 'candidate'
  | 'leader'
  | 'follower'
  | 'stopped'
  | 'heard'

export interface Mark {
  readonly kind: MarkKind
  readonly server: number
  readonly peer: number | undefined
  readonly term: number | undefined
  readonly stallMs: number | undefined
  readonly row: number
  time: number
  /** How much later than `time` it may have happened. */
  readonly slackMs: number
}

/** Bounds the work for one election, even if a server logs the same complaint forever. */
const MAX_SCANNED = 500
const ROLE_MARKS = {
  Follower: 'follower',
  Candidate: 'candidate',
  Leader: 'leader',
  Dead: 'stopped',
} as const

const REIGN_END_KINDS: ReadonlySet<MarkKind> = new Set([
  'follower',
  'candidate',
  'start',
  'stopped',
])

export interface Reign {
  readonly marks: readonly Mark[]
  /** The first mark that shows that it no longer led. */
  readonly end: Mark | undefined
  /** The leader's own log is among the inputs, and covers its election. */
  readonly isLogged: boolean
}

interface Server {
  readonly id: number
  readonly marks: Mark[]
  readonly ends: Mark[]
  role: string | undefined
  term: number | undefined
  /** Its last line was about a timer. */
  hasTimer: boolean
}

export class Marks {
  /** Every term that a line shows. */
  readonly terms = new Set<number>()
  private readonly allMarks: Mark[] = []
  private readonly servers = new Map<number, Server>()

  add(line: LogLine): void {
    const { event } = line
    const { server: id, role, term } = event
    if (id === undefined || (event.event === 'other' && !event.clue)) return
    let server = this.servers.get(id)
    if (!server) {
      server = { id, marks: [], ends: [], role, term: -1, hasTimer: false }
      this.servers.set(id, server)
    }
    const isNewTerm = term !== undefined && term !== server.term
    if (isNewTerm) this.terms.add(term)
    const isCampaign = event.event === 'role' && role === 'Candidate'
    if (event.clue) this.addMark(server, line, event.clue.kind, event.clue)
    else if (event.electionCause === 'leadership transfer')
      this.addMark(server, line, 'transfer')
    // In other formats, a timer that no campaign follows may only have been reset.
    else if (server.hasTimer && isCampaign) this.addMark(server, line, 'timeout')
    else if (event.event === 'receive') this.addRequest(server, line)
    server.hasTimer = event.event === 'timer' && !event.clue
    if (event.event === 'start') this.addMark(server, line, 'start')
    else if (role === 'Follower') {
      // A server that lost a pre-vote returns to its leader without a change of role.
      const isRoleChange = role !== server.role || event.event === 'role'
      if (isRoleChange && server.marks.at(-1)?.kind !== 'follower')
        this.addMark(server, line, 'follower')
    } else if (role && (role !== server.role || isNewTerm || isCampaign))
      this.addMark(server, line, ROLE_MARKS[role])
    if (role === undefined) return
    server.role = role
    server.term = term ?? server.term
  }

  private addRequest(server: Server, line: LogLine): void {
    const { rpc, term, time } = line.event
    if (rpc?.kind !== 'request') return
    if (rpc.method === 'TimeoutNow')
      this.addMark(server, line, 'transfer', { peer: rpc.from })
    if (rpc.method !== 'AppendEntries') return
    const last = server.marks.at(-1)
    if (last?.kind === 'heard' && last.peer === rpc.from && last.term === term)
      last.time = time
    else this.addMark(server, line, 'heard', { peer: rpc.from })
  }

  private addMark(
    server: Server,
    { event, row }: LogLine,
    kind: MarkKind,
    { peer, stallMs }: Partial<Clue<number>> = {},
  ): void {
    const { term, time, isTimeCoarse } = event
    const slackMs = isTimeCoarse ? 1000 : 0
    const mark = { kind, server: server.id, peer, term, stallMs, row, time, slackMs }
    server.marks.push(mark)
    if (REIGN_END_KINDS.has(kind)) server.ends.push(mark)
    this.allMarks.push(mark)
  }

  /** How many servers have lines. */
  get serverCount(): number {
    return this.servers.size
  }

  /** The marks after one row, up to and including another. */
  between(afterRow: number, lastRow: number): Mark[] {
    const end = indexAfter(this.allMarks, lastRow)
    return this.allMarks.slice(
      Math.max(indexAfter(this.allMarks, afterRow), end - MAX_SCANNED),
      end,
    )
  }

  /** The marks that follow a row, up to a time. */
  following(row: number, until: number): Mark[] {
    const start = indexAfter(this.allMarks, row)
    let end = start
    while (end - start < MAX_SCANNED && (this.allMarks[end]?.time ?? Infinity) <= until)
      end++
    return this.allMarks.slice(start, end)
  }

  /** A leader's own marks, from its election at a row until near another row. */
  reign(id: number, term: number, electedRow: number, row: number): Reign {
    const { marks = [], ends = [] } = this.servers.get(id) ?? {}
    const firstEndIndex = indexAfter(ends, electedRow)
    // A follower's line may announce the leader before its own campaign is merged.
    const end = ends
      .slice(firstEndIndex, firstEndIndex + MAX_SCANNED)
      .find((mark) => mark.kind === 'start' || !precedesReign(mark, term))
    const first = indexAfter(marks, electedRow)
    const last = end ? indexAfter(marks, end.row) : marks.length
    const middle = Math.min(last, indexAfter(marks, row))
    return {
      marks: marks
        .slice(
          Math.max(first, middle - MAX_SCANNED),
          Math.min(last, middle + MAX_SCANNED),
        )
        .filter((mark) => mark !== end),
      end,
      isLogged: marks[first - 1]?.kind === 'leader',
    }
  }

  /** A server's marks that follow one of its own within a time. */
  after({ server, row, time }: Mark, ms: number): Mark[] {
    return this.following(row, time + ms).filter((mark) => mark.server === server)
  }
}

function precedesReign({ kind, term = Infinity }: Mark, ledTerm: number): boolean {
  return term < ledTerm || (term === ledTerm && kind === 'candidate')
}

/** The index of the first mark after a row. */
function indexAfter(marks: readonly Mark[], row: number): number {
  let [low, high] = [0, marks.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((marks[middle] as Mark).row <= row) low = middle + 1
    else high = middle
  }
  return low
}
