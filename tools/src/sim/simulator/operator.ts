import type { Clock } from './clock.ts'
import { InvariantViolation } from './invariants/invariant.ts'
import type { Machine } from './machine.ts'
import type { MembershipChangeRequest, Part, Server } from './part.ts'

/** The parts of the simulation that the operator uses. */
interface OperatedCluster {
  readonly clock: Clock
  readonly part: Part
  leader(): number | null
  machine(id: number): Machine
  server(id: number): Server
  sleep(ms: number): Promise<void>
}

/** The delay before retrying a change that is not settled. */
const RETRY_MS = 50
/** A server that doesn't respond within this time may have crashed. */
const TIMEOUT_MS = 100

/**
 * Simulates an impatient administrator. It sends membership changes to the apparent
 * leader one at a time, and retries each until it is done or permanently rejected.
 */
export class Operator {
  /** Whether any change was ever requested. */
  hasBegun = false

  private readonly simulation: OperatedCluster
  private readonly pendingChanges: MembershipChangeRequest[] = []
  private isBusy = false

  constructor(simulation: OperatedCluster) {
    this.simulation = simulation
  }

  requestChange(change: MembershipChangeRequest): void {
    this.hasBegun = true
    this.pendingChanges.push(change)
    if (this.isBusy) return
    this.isBusy = true
    this.submitNext()
  }

  /** Requests a leadership transfer once. If it fails, the old leader simply stays. */
  transferLeadership(to: number): void {
    this.runOnLeader((server) => this.simulation.part.members?.handOver(server, to))
  }

  /** Waits for all changes. @throws InvariantViolation if one is still pending. */
  async end(limitMs: number): Promise<void> {
    const since = this.simulation.clock.now()
    while (this.isBusy) {
      const [change] = this.pendingChanges
      if (change && this.simulation.clock.now() >= since + limitMs) {
        const [verb, id] =
          'add' in change ? ['added', change.add] : ['removed', change.remove]
        const missing = `server ${id} was never ${verb}`
        throw new InvariantViolation(
          'Availability',
          `all servers and links have been healthy for ${limitMs / 1000} s, but a ` +
            `membership change is still pending: ${missing}`,
          { kind: 'stall', since, missing, servers: [id] },
        )
      }
      await this.simulation.sleep(RETRY_MS)
    }
  }

  private submitNext(): void {
    const [change] = this.pendingChanges
    if (!change) {
      this.isBusy = false
      return
    }
    const { clock, part } = this.simulation
    let isFinished = false
    const finishAttempt = (isSettled: boolean) => {
      if (isFinished) return
      isFinished = true
      clock.clearTimeout(timer)
      this.pendingChanges.shift()
      // Retry after the other changes, possibly on a different leader.
      if (!isSettled) this.pendingChanges.push(change)
      clock.setTimeout(() => this.submitNext(), RETRY_MS)
    }
    const timer = clock.setTimeout(() => finishAttempt(false), TIMEOUT_MS)
    this.runOnLeader((server) => part.members?.change(server, change, finishAttempt))
  }

  private runOnLeader(work: (server: Server) => void): void {
    const id = this.simulation.leader()
    if (id === null || !this.simulation.machine(id).isUp) return
    this.simulation.machine(id).run(() => work(this.simulation.server(id)))
  }
}
