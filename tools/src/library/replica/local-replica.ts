/** What the pieces of one replica share. */
import type { Logger } from 'pino'
import type { Clock } from '../../../../part7/src/messages.ts'
import type { LoggedChecks } from './checks/logged-checks.ts'
import type { Trust } from './checks/trust.ts'
import type { CheckEntry, StoreEvents } from './machine-store.ts'
import type { Warnings } from './warnings.ts'
import type { WorkQueue } from './work-queue.ts'

export interface LocalReplica<S = object> {
  readonly events: StoreEvents
  readonly warnings: Warnings
  readonly trust: Trust
  readonly work: WorkQueue
  readonly state: () => S
}

export interface MonitorOptions extends LocalReplica {
  readonly id: number
  readonly clock: Clock
  readonly logger: Logger
  readonly checks: LoggedChecks
  /** The last entry that was on disk at the start. */
  readonly lastReplayedIndex: number
  readonly memberIds: () => readonly number[]
  /** Makes one attempt, and resolves to whether the entry is known to be committed. */
  readonly propose: (entry: CheckEntry) => Promise<boolean>
}
