import { describeRate } from '../testlog/command.ts'
import type { Fault } from './event.ts'

/** The labels of a fault's start and end markers. */
export type FaultLabels = readonly [begins: string, ends: string]

/** A kind of fault, the kind of event that ends it, and the labels of their markers. */
type FaultKind = readonly [
  kind: string,
  endedBy: string | null,
  begins?: string,
  ends?: string,
]

const KINDS: readonly FaultKind[] = [
  ['disconnect', 'reconnect', 'isolated', 'reconnected'],
  ['crash', 'restart', 'crashes', 'restarts'],
  ['pause', 'resume', 'pauses', 'resumes'],
  ['drop-calls', 'keep-calls', 'requests lost', 'requests resume'],
  ['cut', 'mend', 'no link', 'link'],
  ['unreliable', 'reliable', 'unreliable', 'reliable'],
  ['slow-link', 'fast-link', 'slow link', 'fast link'],
  ['slow-machine', 'fast-machine', 'slow machine', 'fast machine'],
  ['slow-disk', 'fast-disk', 'slow disk', 'fast disk'],
  ['full-disk', 'empty-disk'],
  ['pull-cable', 'put-cable', 'network down', 'network up'],
  ['narrow-cable', 'good-cable', 'bandwidth limited', 'network restored'],
  [
    'unruly-cable',
    'good-cable',
    'packets delayed, duplicated and reordered',
    'network restored',
  ],
  // These are instantaneous, so nothing ends them.
  ['heal', null, 'healed'],
  ['add-server', null, 'asked to join'],
  ['remove-server', null, 'asked to leave'],
  ['removed', null, 'removed'],
  ['transfer', null, 'asked to lead'],
  ['restore', null, 'new cluster'],
]

function findKind(name: string): FaultKind {
  return KINDS.find(([kind]) => kind === name) ?? [name, null]
}

/** The kind of fault that this event ends, or null if it starts one. */
export function kindEndedBy({ kind, rate, over }: Fault): string | null {
  const marksEnd = over === true || (kind === 'clock' && rate === 1)
  return KINDS.find(([, endedBy]) => endedBy === kind)?.[0] ?? (marksEnd ? kind : null)
}

/** Whether an event ends or replaces a fault that is in effect. */
export function endsFault(event: Fault, active: Fault): boolean {
  const { kind } = event
  if (kind === 'heal') return active.kind === 'partition' || active.kind === 'cut'
  if (!isSameTarget(event, active)) return false
  const [, endedBy] = findKind(active.kind)
  if (kind === endedBy || kindEndedBy(event) === active.kind) return true
  // A crash also ends a pause, because the paused process is gone.
  if (kind === 'crash') return active.kind === 'pause'
  return kind === active.kind && (kind === 'partition' || kind === 'clock')
}

export function isSameTarget(a: Fault, b: Fault): boolean {
  return a.peer === b.peer && a.from === b.from && a.to === b.to
}

/** @param link names the link that the fault affects, if any, such as " to 2". */
export function faultLabels(
  { kind, after, rate, label }: Fault,
  link: string,
): FaultLabels {
  if (kind === 'clock') return [`clock × ${describeRate(rate)}`, 'clock × 1']
  const [, , begins, ends = begins] = findKind(kind)
  if (!begins || !ends) return [label ?? kind + link, `${kind}${link} ends`]
  if (kind === 'crash') return [label ?? begins, ends]
  return [`${begins}${link}${after ? ` after ${after}` : ''}`, ends + link]
}

/** By kind of fault: what it does to one server, and to several if the words differ. */
const SERVER_VERBS: ReadonlyMap<string, readonly [one: string, several?: string]> =
  new Map([
    ['crash', ['crashed']],
    ['removed', ['left the cluster']],
    ['pause', ['was paused', 'were paused']],
    ['resume', ['resumed']],
    ['disconnect', ['was isolated', 'were isolated']],
    ['reconnect', ['was reconnected', 'were reconnected']],
    ['drop-calls', ['began to lose its requests', 'began to lose their requests']],
    ['slow-machine', ['became slow']],
  ])

/** What follows the servers' names; null for a fault that needs other words. */
export function serverFaultVerb(kind: string, count = 1): string | null {
  const [one = null, several = one] = SERVER_VERBS.get(kind) ?? []
  return count > 1 ? several : one
}

/**
 * Says that a fault began or ended.
 *
 * @param otherwise what to say of an unfamiliar kind of fault.
 */
export function describeFault(
  fault: Fault,
  server = `server ${fault.peer}`,
  otherwise = `the fault "${fault.label ?? fault.kind}" began`,
): string {
  const { kind, from, to, groups = [], rate } = fault
  const link = `the link from ${from} to ${to}`
  const sides = groups.filter((ids) => ids.length > 0)
  const verb = serverFaultVerb(kind)
  if (verb !== null && !fault.over) return `${server} ${verb}`
  switch (kind) {
    case 'partition':
      return `the network was partitioned into ${sides.map((ids) => `{${ids.join(', ')}}`).join(' ')}`
    case 'cut':
      return `${link} was cut`
    case 'unreliable':
      return 'the network became unreliable'
    case 'clock':
      return `${server}'s clock was set to ${describeRate(rate)}× speed`
    case 'slow-link':
      return `${link} became slow`
    case 'slow-disk':
      return `${server}'s disk became slow`
    case 'heal':
      return 'the network healed'
    case 'reliable':
      return 'the network became reliable'
    default:
      return otherwise
  }
}

/** Older logs include faults on the link from a server to itself, which nothing uses. */
export function isSelfLink({ from, to }: Fault): boolean {
  return from !== undefined && from === to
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

export function destinationSuffix(to: number | undefined): string {
  return to === undefined ? '' : ` to ${to}`
}
