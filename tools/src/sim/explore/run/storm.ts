import type { Rpc, Simulation } from '../../simulator/index.ts'

const WINDOW_MS = 100
/** Per link and window. Heartbeats and vote requests alone are a handful. */
const MAX_REQUESTS = 30

/**
 * Ends a duplication fault once it sets off a storm of requests.
 *
 * A leader may retry after every rejection (Figure 2). When the network duplicates
 * requests and replies, those retries multiply with each step of the backoff, although
 * each chain of them ends. Code that really loops keeps going without the duplicates,
 * and still violates Bounded Work. From part 3 on, a leader has one batch in flight per
 * peer, so duplicates must not multiply its requests.
 */
export class StormGuard {
  private readonly simulation: Simulation
  private readonly requestsByLink = new Map<string, number>()
  private windowEndsAt = 0

  constructor(simulation: Simulation) {
    this.simulation = simulation
  }

  noteSent({ kind, from, to }: Rpc): void {
    const { network, clock, part } = this.simulation
    if (network.faults.duplication === 0) return
    if (kind !== 'request' || part.transport !== 'calls') return
    if (clock.now() >= this.windowEndsAt) {
      this.windowEndsAt = clock.now() + WINDOW_MS
      this.requestsByLink.clear()
    }
    const link = `${from}>${to}`
    const count = (this.requestsByLink.get(link) ?? 0) + 1
    this.requestsByLink.set(link, count)
    if (count > MAX_REQUESTS) network.faults = { ...network.faults, duplication: 0 }
  }
}
