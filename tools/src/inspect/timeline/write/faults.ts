import { describeRate } from '../../../base/testlog/command.ts'
import type { Fault } from '../../logs/shared/event.ts'
import { isSelfLink, kindEndedBy } from '../../logs/shared/fault-kinds.ts'
import type { FaultSpan } from '../page-format.ts'

/** What a fault affects: a server ID, or the whole network. */
type FaultTarget = number | 'network'

interface ActiveFault {
  readonly place: FaultTarget
  readonly kind: string
  readonly to: number | undefined
  readonly label: string
  readonly endLabel: string
}

type Labels = readonly [begins: string, ends: string]
type FaultPredicate = (active: ActiveFault) => boolean

type Span = Omit<FaultSpan, 'lane'> & { readonly place: FaultTarget }

/** Pairs the simulator's fault events into spans with a first and a last row. */
export class FaultSpans {
  private readonly openSpans = new Map<string, ActiveFault & { fromRow: number }>()
  private readonly closedSpans: Span[] = []
  private readonly servers: () => readonly number[]

  /** @param servers returns every server ID, since a partition marks all their lanes. */
  constructor(servers: () => readonly number[]) {
    this.servers = servers
  }

  add(row: number, fault: Fault): void {
    if (isSelfLink(fault)) return
    const { kind, groups } = fault
    const target = faultTarget(fault)
    const endedKind = kindEndedBy(fault)
    if (kind === 'heal') {
      this.endWhere(row, (span) => span.kind === 'partition' || span.kind === 'cut')
    } else if (kind === 'removed') {
      const isAffected = (span: ActiveFault) =>
        span.place === target || span.to === target
      this.endWhere(row, isAffected, 'removed')
    } else if (endedKind !== null) {
      const isSameFault = (span: ActiveFault) =>
        (span.kind === endedKind && span.to === fault.to) ||
        (kind === 'good-cable' && span.kind === 'unruly-cable')
      this.endWhere(
        row,
        (span) => span.place === target && isSameFault(span),
        fault.label,
      )
    } else if (groups) {
      this.partition(row, groups)
    } else {
      // A crash also ends a pause, because the paused process is gone.
      const replacedKind = kind === 'crash' ? 'pause' : kind === 'clock' ? 'clock' : null
      this.endWhere(row, (span) => span.place === target && span.kind === replacedKind)
      this.begin(row, target, fault, faultLabels(fault))
    }
  }

  /** Returns all spans. Faults still active last until the end of the run. */
  finish(rows: number): Span[] {
    const ongoing = [...this.openSpans.values()].map((active) => ({
      ...active,
      toRow: rows,
    }))
    return [...this.closedSpans, ...ongoing].sort((a, b) => a.fromRow - b.fromRow)
  }

  private begin(
    row: number,
    target: FaultTarget,
    { kind, to }: Fault,
    labels: Labels,
  ): void {
    const [label, endLabel] = labels
    const key = `${target} ${kind} ${label}`
    if (this.openSpans.has(key)) return
    this.openSpans.set(key, { place: target, kind, to, label, endLabel, fromRow: row })
  }

  private endWhere(row: number, shouldEnd: FaultPredicate, endLabel?: string): void {
    for (const [key, active] of [...this.openSpans]) {
      if (!shouldEnd(active)) continue
      this.openSpans.delete(key)
      this.closedSpans.push({ ...active, ...(endLabel && { endLabel }), toRow: row })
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

function faultTarget({ peer, from }: Fault): FaultTarget {
  return peer ?? from ?? 'network'
}

/** Describes a fault event with the affected server and the marker's label. */
export function faultText(fault: Fault, initial = 'S'): string {
  if (isSelfLink(fault)) return 'no effect'
  const { kind, peer, from, to, after: _, ...more } = fault
  const direction = from === undefined ? '' : ` ${from}${destinationSuffix(to)}`
  const endedKind = kindEndedBy(fault)
  const [startLabel, endLabel] = faultLabels(
    { ...more, kind: endedKind ?? kind },
    direction,
  )
  const description = endedKind === null ? startLabel : (fault.label ?? endLabel)
  return peer === undefined ? description : `${initial}${peer} ${description}`
}

/** The labels for a fault's start and end markers. */
function faultLabels(fault: Fault, direction = destinationSuffix(fault.to)): Labels {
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
      return [`no link${direction}`, `link${direction}`]
    case 'unreliable':
      return ['unreliable', 'reliable']
    case 'drop-calls':
      return [`requests lost${after ? ` after ${after}` : ''}`, 'requests resume']
    // Operator requests are instantaneous, so they have no span.
    case 'add-server':
      return ['asked to join', 'asked to join']
    case 'remove-server':
      return ['asked to leave', 'asked to leave']
    case 'removed':
      return ['removed', 'removed']
    case 'transfer':
      return ['asked to lead', 'asked to lead']
    case 'restore':
      return ['new cluster', 'new cluster']
    case 'clock':
      return [`clock × ${describeRate(rate)}`, 'clock × 1']
    case 'slow-link':
      return [`slow link${direction}`, `fast link${direction}`]
    case 'slow-machine':
      return ['slow machine', 'fast machine']
    case 'pull-cable':
      return ['network down', 'network up']
    case 'narrow-cable':
      return ['bandwidth limited', 'network restored']
    case 'unruly-cable':
      return ['packets delayed, duplicated and reordered', 'network restored']
    case 'slow-disk':
      return ['slow disk', 'fast disk']
    default: {
      const name = `${kind}${direction}`
      return [label ?? name, `${name} ends`]
    }
  }
}

function destinationSuffix(to: number | undefined): string {
  return to === undefined ? '' : ` to ${to}`
}
