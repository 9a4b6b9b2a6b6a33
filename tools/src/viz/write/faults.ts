import type { Fault } from '../shared/event.ts'
import type { FaultSpan } from '../shared/format.ts'

/** What a fault affects: a server ID, or the whole network. */
type Place = number | 'network'

interface Opening {
  readonly place: Place
  readonly kind: string
  readonly to: number | undefined
  readonly label: string
  readonly endLabel: string
}

type Labels = readonly [begins: string, ends: string]
type Matches = (opening: Opening) => boolean

type Span = Omit<FaultSpan, 'lane'> & { readonly place: Place }

/** Pairs the simulator's fault events into spans with a first and a last row. */
export class FaultSpans {
  private readonly open = new Map<string, Opening & { fromRow: number }>()
  private readonly closed: Span[] = []
  private readonly servers: () => readonly number[]

  /** @param servers returns every server ID, since a partition marks all their lanes. */
  constructor(servers: () => readonly number[]) {
    this.servers = servers
  }

  add(row: number, fault: Fault): void {
    const { kind, groups } = fault
    const place = placeOf(fault)
    const ended = kindEndedBy(fault)
    if (kind === 'heal') {
      this.endWhere(row, (span) => span.kind === 'partition' || span.kind === 'cut')
    } else if (ended !== null) {
      const isIt = (span: Opening) => span.kind === ended && span.to === fault.to
      this.endWhere(row, (span) => span.place === place && isIt(span), fault.label)
    } else if (groups) {
      this.partition(row, groups)
    } else {
      // A crash also ends a pause, because the paused process is gone.
      const before = kind === 'crash' ? 'pause' : kind === 'clock' ? 'clock' : null
      this.endWhere(row, (span) => span.place === place && span.kind === before)
      this.begin(row, place, fault, labelsOf(fault))
    }
  }

  /** Returns all spans. Faults still active last until the end of the run. */
  finish(rows: number): Span[] {
    const lasting = [...this.open.values()].map((opening) => ({
      ...opening,
      toRow: rows,
    }))
    return [...this.closed, ...lasting].sort((a, b) => a.fromRow - b.fromRow)
  }

  private begin(row: number, place: Place, { kind, to }: Fault, labels: Labels): void {
    const [label, endLabel] = labels
    const key = `${place} ${kind} ${label}`
    if (this.open.has(key)) return
    this.open.set(key, { place, kind, to, label, endLabel, fromRow: row })
  }

  private endWhere(row: number, ends: Matches, endLabel?: string): void {
    for (const [key, opening] of [...this.open]) {
      if (!ends(opening)) continue
      this.open.delete(key)
      this.closed.push({ ...opening, ...(endLabel && { endLabel }), toRow: row })
    }
  }

  private partition(row: number, groups: readonly (readonly number[])[]): void {
    this.endWhere(row, ({ kind }) => kind === 'partition')
    for (const id of this.servers()) {
      const group = groups.find((members) => members.includes(id)) ?? [id]
      const labels = [`only {${group.join(', ')}}`, 'healed'] as const
      this.begin(row, id, { kind: 'partition' }, labels)
    }
  }
}

/** The kind of fault that this event ends, or null if it starts one. */
export function kindEndedBy(fault: Fault): string | null {
  return ENDS.get(fault.kind) ?? (isOver(fault) ? fault.kind : null)
}

function placeOf({ peer, from }: Fault): Place {
  return peer ?? from ?? 'network'
}

function isOver({ kind, rate, over }: Fault): boolean {
  return over === true || (kind === 'clock' && rate === 1)
}

/** Maps each recovery event to the kind of fault it ends on the same target. */
const ENDS: ReadonlyMap<string, string> = new Map([
  ['reconnect', 'disconnect'],
  ['restart', 'crash'],
  ['resume', 'pause'],
  ['keep-calls', 'drop-calls'],
  ['mend', 'cut'],
  ['reliable', 'unreliable'],
  ['fast-link', 'slow-link'],
  ['fast-machine', 'slow-machine'],
  ['fast-disk', 'slow-disk'],
])

/** Describes a fault event with the affected server and the marker's label. */
export function faultText(fault: Fault): string {
  const { kind, peer, from, to, after: _, ...more } = fault
  const way = from === undefined ? '' : ` ${from}${wayTo(to)}`
  const ended = kindEndedBy(fault)
  const [begins, ends] = labelsOf({ ...more, kind: ended ?? kind }, way)
  const what = ended === null ? begins : (fault.label ?? ends)
  return peer === undefined ? what : `S${peer} ${what}`
}

/** The labels for a fault's start and end markers. */
function labelsOf(fault: Fault, way = wayTo(fault.to)): Labels {
  const { kind, after, rate, label } = fault
  switch (kind) {
    case 'heal':
      return ['healed', 'healed']
    case 'disconnect':
      return ['isolated', 'reconnected']
    case 'crash':
      return [label ?? 'crashes', 'restarts']
    case 'pause':
      return ['pauses', 'resumes']
    case 'cut':
      return [`no link${way}`, `link${way}`]
    case 'unreliable':
      return ['unreliable', 'reliable']
    case 'drop-calls':
      return [`requests lost${after ? ` after ${after}` : ''}`, 'requests resume']
    // Operator requests are instantaneous, so they have no span.
    case 'add-server':
      return ['asked to join', 'asked to join']
    case 'remove-server':
      return ['asked to leave', 'asked to leave']
    case 'transfer':
      return ['asked to lead', 'asked to lead']
    case 'clock':
      return [`clock × ${rate}`, 'clock × 1']
    case 'slow-link':
      return [`slow link${way}`, `fast link${way}`]
    case 'slow-machine':
      return ['slow machine', 'fast machine']
    case 'slow-disk':
      return ['slow disk', 'fast disk']
    default:
      return [label ?? `${kind}${way}`, `${kind}${way} ends`]
  }
}

function wayTo(to: number | undefined): string {
  return to === undefined ? '' : ` to ${to}`
}
