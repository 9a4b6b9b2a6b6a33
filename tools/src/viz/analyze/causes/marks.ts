/** The few lines of a cluster's logs that can explain an election. */
import type { Clue, ClueKind } from '../../shared/event.ts'
import type { LogLine } from '../findings.ts'

/** `follower` is a change of role or term; `heard` is a run of requests from `peer`. */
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

const ENDINGS: ReadonlySet<MarkKind> = new Set([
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
  readonly marks: Mark[]
  readonly ends: Mark[]
  role: string | undefined
  term: number | undefined
  /** Its last line was about a timer. */
  hasTimer?: boolean
}

export class Marks {
  /** Every term that a line shows. */
  readonly terms = new Set<number>()
  private readonly all: Mark[] = []
  private readonly servers = new Map<number, Server>()

  add({ event, row }: LogLine): void {
    const { server: id, role, term, rpc, time } = event
    if (id === undefined || (event.event === 'other' && !event.clue)) return
    const server = this.servers.get(id) ?? { marks: [], ends: [], role, term: -1 }
    this.servers.set(id, server)
    if (term !== undefined && term !== server.term) this.terms.add(term)
    const push = (kind: MarkKind, { peer, stallMs }: Partial<Clue<number>> = {}) => {
      const slackMs = event.isTimeCoarse ? 1000 : 0
      const mark = { kind, server: id, peer, term, stallMs, row, time, slackMs }
      server.marks.push(mark)
      if (ENDINGS.has(kind)) server.ends.push(mark)
      this.all.push(mark)
    }
    if (event.clue) push(event.clue.kind, event.clue)
    else if (event.electionCause === 'leadership transfer') push('transfer')
    // In other formats, a timer that no campaign follows may only have been reset.
    else if (server.hasTimer && role === 'Candidate' && event.event === 'role')
      push('timeout')
    else if (event.event === 'receive' && rpc?.kind === 'request') {
      if (rpc.method === 'TimeoutNow') push('transfer', { peer: rpc.from })
      if (rpc.method === 'AppendEntries') {
        const last = server.marks.at(-1)
        const isSame = last?.kind === 'heard' && last.peer === rpc.from
        if (isSame && last.term === term) last.time = time
        else push('heard', { peer: rpc.from })
      }
    }
    server.hasTimer = event.event === 'timer' && !event.clue
    const isNews = role !== server.role || (term !== undefined && term !== server.term)
    if (event.event === 'start') push('start')
    else if (role && (isNews || (event.event === 'role' && role === 'Candidate')))
      push(ROLE_MARKS[role])
    if (role === undefined) return
    server.role = role
    server.term = term ?? server.term
  }

  /** How many servers have lines. */
  get serverCount(): number {
    return this.servers.size
  }

  /** The marks after one row, up to and including another. */
  between(after: number, last: number): Mark[] {
    const end = indexAfter(this.all, last)
    return this.all.slice(Math.max(indexAfter(this.all, after), end - MAX_SCANNED), end)
  }

  /** The marks that follow a row, up to a time. */
  following(row: number, until: number): Mark[] {
    const start = indexAfter(this.all, row)
    let end = start
    while (end - start < MAX_SCANNED && (this.all[end]?.time ?? Infinity) <= until) end++
    return this.all.slice(start, end)
  }

  /** A leader's own marks, from its election at a row until near another row. */
  reign(id: number, term: number, electedRow: number, row: number): Reign {
    const { marks = [], ends = [] } = this.servers.get(id) ?? {}
    const next = indexAfter(ends, electedRow)
    // A follower's line may announce the leader before its own campaign is merged.
    const end = ends
      .slice(next, next + MAX_SCANNED)
      .find((mark) => mark.kind === 'start' || !isBefore(mark, term))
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

function isBefore({ kind, term = Infinity }: Mark, ledTerm: number): boolean {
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
