/** What a simulation runs, and the hooks through which its caller takes part. */
import type { Logger } from 'pino'
import type { Rpc } from '../../base/testlog/event.ts'
import type { Clock } from './clock.ts'
import type { OnTravel } from './network.ts'
import type { Part, Server, ServerDependencies, Timing } from './part.ts'
import type { Random } from './random.ts'

export interface SimulationOptions<S extends Server> {
  readonly part: Part<S>
  readonly size: number
  readonly seed: number
  /** 'simulated' by default. */
  readonly network?: 'simulated' | 'grpc'
  /** The simulated message latency; 1 to 5 ms by default. */
  readonly latencyMs?: readonly [min: number, max: number]
  /** Overrides a message's latency with one delay per delivery; null keeps it random. */
  readonly delaysOf?: ((rpc: Rpc) => readonly number[] | null) | undefined
  /** @param checked the names of the invariants that apply. It grows during the run. */
  readonly logger: (clock: Clock, checked: readonly string[]) => Logger
  /** What the log calls a server's place in the network; 'server' by default. */
  readonly noun?: string
  /** The same for all servers, or chosen whenever one boots. */
  readonly timing?:
    | Timing
    | ((id: number, restarts: number) => Timing | undefined)
    | undefined
  /** Serves reads under a leader lease, in parts that support it. */
  readonly lease?: boolean | undefined
  /** Invariants to skip, by name, so that a scenario can show the consequences. */
  readonly except?: readonly string[] | undefined
  /** Overrides how a server is built, for example to use real sockets. */
  readonly build?: ((dependencies: ServerDependencies) => S) | undefined
  /** Opens a storage backend to use instead of the part's simulated disk. */
  readonly openStorage?: ((id: number) => object) | undefined
  /** Wraps the random stream that a server picks its election timeouts from. */
  readonly luck?: ((random: Random) => Random) | undefined
  /** Called before and after every write to a disk; may throw a PowerFailure. */
  readonly onWrite?: ((id: number) => void) | undefined
  /** Waits for the microtask queue to drain, in environments other than Node. */
  readonly nextTurn?: () => Promise<void>
  /** Called after each event that violated no invariant. */
  readonly onEvent?: (id: number) => void
  /** Called when a server has sent a message, even if it is lost. */
  readonly onSend?: (rpc: Rpc) => void
  /** With real sockets: throws a SetupError if a message would not arrive intact. */
  readonly checkMessage?: ((rpc: Rpc) => void) | undefined
  /** Called when a message departs, so that it can be animated, dropped or delayed. */
  readonly onTravel?: OnTravel
}
