/** What a server with a fixed membership needs from a part, beyond `Part`. */
import type { Logger } from 'pino'
import type { AppliedEntry } from '../node/applied.ts'
import type { Consensus, Heartbeat } from '../node/status.ts'
import type { Blockable, NodeOptions } from '../node/wiring.ts'
import type { Clock, Gauges, Report, ServedPart } from '../part.ts'

/** The type parameters are the part's `KeyValueService`, `ConsensusModule` and `FileStorage`. */
export interface FixedPart<S extends Service, C extends Raft, F extends File>
  extends ServedPart<S> {
  readonly loadServer: () => Promise<{
    readonly KeyValueService: new (options: ServiceOptions<C>) => S
    readonly FileStorage: new (path: string) => F
    readonly Server: new (options: ServerOptions<S, F>) => RaftServer<C>
  }>
}

export interface Service {
  gauge(): Gauges
  apply(entry: AppliedEntry): void
  onChange(report: Report): void
}

export type Raft = Consensus &
  Blockable['consensus'] & {
    /** Only with snapshots. */
    takeSnapshot?(): unknown
    readonly snapshots?: { whenTaken(callback: (index: number | null) => void): void }
  }

export interface File {
  close(): void
}

interface ServiceOptions<C> {
  readonly clock: Clock
  readonly consensus: () => C
  readonly timeoutMs: number
}

/** A part ignores the options of features that it lacks. */
interface ServerOptions<S, F> extends Pick<NodeOptions, 'lease' | 'timing'> {
  readonly id: number
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
  readonly storage: F
  readonly stateMachine: S
  readonly apply: (entry: AppliedEntry) => void
  readonly onChange: (report: Report) => void
  readonly onHeartbeat: (message: Heartbeat) => void
}

export interface RaftServer<C> {
  carry: unknown
  readonly consensus: C
  listen(address: string): Promise<string>
  connect(id: number, address: string): void
  start(): void
  stop(): Promise<void>
}
