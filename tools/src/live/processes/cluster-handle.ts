import type { Fault } from '../../base/testlog/event.ts'
import type { Namespaces } from './namespaces.ts'
import type { DirectedLink, RelayNetwork } from './network.ts'
import type { ClusterQuorum } from './quorum.ts'
import type { ProcessState, ServerStatus } from './server-state.ts'

/** What `ClusterAdmin` and `FaultInjector` need from the cluster that owns them. */
export interface ClusterHandle {
  readonly folder: string
  readonly ids: readonly number[]
  readonly links: readonly DirectedLink[]
  readonly network: RelayNetwork
  readonly namespaces: Namespaces | null
  address(id: number): string
  processState(id: number): ProcessState
  status(id: number): Promise<ServerStatus | null>
  statuses(): Promise<ServerStatus[]>
  quorum(running: readonly ServerStatus[]): ClusterQuorum
  launch(id: number): void
  resume(id: number): void
  markRemoved(ids: readonly number[]): void
  logFault(msg: string, fault: Fault): void
}
