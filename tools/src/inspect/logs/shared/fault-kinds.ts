import { describeRate } from '../../../base/testlog/command.ts'
import type { Fault } from './event.ts'

/** Maps each recovery event to the kind of fault it ends on the same target. */
const ENDED_KINDS: ReadonlyMap<string, string> = new Map([
  ['reconnect', 'disconnect'],
  ['restart', 'crash'],
  ['resume', 'pause'],
  ['keep-calls', 'drop-calls'],
  ['mend', 'cut'],
  ['reliable', 'unreliable'],
  ['fast-link', 'slow-link'],
  ['fast-machine', 'slow-machine'],
  ['fast-disk', 'slow-disk'],
  ['empty-disk', 'full-disk'],
  ['put-cable', 'pull-cable'],
  ['good-cable', 'narrow-cable'],
])

/** The kind of fault that this event ends, or null if it starts one. */
export function kindEndedBy({ kind, rate, over }: Fault): string | null {
  const marksEnd = over === true || (kind === 'clock' && rate === 1)
  return ENDED_KINDS.get(kind) ?? (marksEnd ? kind : null)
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
  if (verb !== null) return `${server} ${verb}`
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
