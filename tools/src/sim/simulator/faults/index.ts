/** The registry of faults, shared by the tests, the explorer and the playground. */
import type { Simulation } from '../simulation.ts'
import type { FaultKind, FaultLocation } from './fault.ts'
import * as members from './members.ts'
import * as network from './network.ts'
import * as servers from './servers.ts'
import * as slow from './slow.ts'

/** Keyed by the names used in schedules. The explorer's draws depend on this order. */
export const FAULTS = {
  crash: servers.crash,
  pause: servers.pause,
  disconnect: servers.disconnect,
  cut: network.cut,
  partition: network.partition,
  loss: network.loss,
  duplication: network.duplication,
  delay: network.delay,
  clock: servers.clock,
  'slow-link': slow.slowLink,
  'slow-machine': slow.slowMachine,
  'slow-disk': slow.slowDisk,
  unreliable: network.unreliable,
  'drop-calls': network.dropCalls,
  'add-server': members.addServer,
  'remove-server': members.removeServer,
  transfer: members.transfer,
}

export type FaultName = keyof typeof FAULTS

/** A fault: its kind, and the fields of that kind. */
export type Fault = {
  readonly [K in FaultName]: { readonly kind: K } & FieldsOf<(typeof FAULTS)[K]>
}[FaultName]

/** Identifies the fault to end. */
export type FaultEnding = {
  readonly [K in FaultName]: { readonly kind: K } & FaultLocation<
    FieldsOf<(typeof FAULTS)[K]>
  >
}[FaultName]

type FieldsOf<T> = T extends FaultKind<infer F, string> ? F : never

export const FAULT_NAMES = Object.keys(FAULTS) as FaultName[]

export function getFaultKind(fault: {
  readonly kind: FaultName
}): FaultKind<Fault, string> {
  return FAULTS[fault.kind] as FaultKind<never, string> as FaultKind<Fault, string>
}

/** Starts a fault of any kind, and writes it to the test log. */
export function beginFault(simulation: Simulation, fault: Fault): void {
  assertTargetsExist(simulation, fault)
  getFaultKind(fault).begin(simulation, fault)
}

/** Ends a fault, given its kind and location. */
export function endFault(simulation: Simulation, ending: FaultEnding): void {
  assertTargetsExist(simulation, ending)
  getFaultKind(ending).end(simulation, ending)
}

/**
 * Starts a fault, if that is currently possible.
 *
 * @returns a function that ends the fault if it is still active, or null if there is
 * nothing to end.
 */
export function injectFault(simulation: Simulation, fault: Fault): (() => void) | null {
  const kind = getFaultKind(fault)
  if (kind.canBegin && !kind.canBegin(simulation, fault)) return null
  const machine =
    kind.endsWithCrash && 'server' in fault ? simulation.machine(fault.server) : null
  beginFault(simulation, fault)
  if (kind.endsByItself) return null
  return () => {
    if (machine?.crashed) return
    if (kind.canEnd && !kind.canEnd(simulation, fault)) return
    kind.end(simulation, fault)
  }
}

/** A scenario can pass `undefined` as an ID, which `faultTargets` would skip. */
function assertTargetsExist(simulation: Simulation, fault: object): void {
  const missing = Object.entries(fault).filter(
    ([name, id]) => id === undefined && ['server', 'from', 'to'].includes(name),
  )
  simulation.mustHave(...faultTargets(fault), ...missing.map(([, id]) => id))
}

/** The IDs of the servers that a fault targets. */
export function faultTargets(fault: object): readonly number[] {
  const { server, from, to, groups } = fault as Partial<TargetFields>
  if (server !== undefined) return [server]
  if (groups) return groups.flat()
  return from === undefined || to === undefined ? [] : [from, to]
}

/** Returns the same fault with its server IDs mapped to others. */
export function retargetFault<F extends object>(
  fault: F,
  mapId: (id: number) => number,
): F {
  const { server, from, to, groups } = fault as Partial<TargetFields>
  if (server !== undefined) return { ...fault, server: mapId(server) }
  if (groups) return { ...fault, groups: groups.map((group) => group.map(mapId)) }
  if (from === undefined || to === undefined) return fault
  return { ...fault, from: mapId(from), to: mapId(to) }
}

/** Restricts a fault to a cluster of this size. Returns [] if it doesn't fit. */
export function fitFaultToCluster<F extends object>(fault: F, clusterSize: number): F[] {
  const { groups } = fault as Partial<TargetFields>
  if (groups) {
    const remaining = groups.map((group) => group.filter((id) => id < clusterSize))
    return [{ ...fault, groups: remaining.filter((group) => group.length > 0) }]
  }
  return faultTargets(fault).every((id) => id < clusterSize) ? [fault] : []
}

/** The fields in which faults name their targets. */
interface TargetFields {
  readonly server: number
  readonly from: number
  readonly to: number
  readonly groups: readonly (readonly number[])[]
}
