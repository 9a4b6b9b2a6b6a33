import type { Fault } from '../testlog/event.ts'
import type { Namespaces } from './namespaces.ts'
import type { Link, Network } from './network.ts'
import type { Condition, Status } from './server.ts'

/** What `ClusterAdmin` and `FaultInjector` need from the cluster that owns them. */
export interface ClusterHandle {
  readonly folder: string
  readonly ids: readonly number[]
  readonly links: readonly Link[]
  readonly network: Network
  readonly namespaces: Namespaces | null
  address(id: number): string
  condition(id: number): Condition
  status(id: number): Promise<Status | null>
  launch(id: number): void
  resume(id: number): void
  markRemoved(ids: readonly number[]): void
  logFault(msg: string, fault: Fault): void
}
