import type { Clock } from './clock.ts'
import type { Machine } from './machine.ts'
import type { ChangeOfMembers, Part, Server } from './part.ts'
import { InvariantViolation } from './rules/rule.ts'

/** The parts of the simulation that the operator uses. */
interface Cluster {
  readonly clock: Clock
  readonly part: Part
  leader(): number | null
  machine(id: number): Machine
  server(id: number): Server
  sleep(ms: number): Promise<void>
}

/** The delay before retrying a change that is not settled. */
const AGAIN_MS = 50
/** A server that doesn't respond within this time may have crashed. */
const PATIENCE_MS = 100

/**
 * Simulates an impatient administrator. It sends membership changes to the apparent
 * leader one at a time, and retries each until it is done or permanently rejected.
 */
export class Operator {
  /** Whether any change was ever requested. */
  hasBegun = false

  private readonly world: Cluster
  private readonly wishes: ChangeOfMembers[] = []
  private isBusy = false

  constructor(world: Cluster) {
    this.world = world
  }

  ask(wish: ChangeOfMembers): void {
    this.hasBegun = true
    this.wishes.push(wish)
    if (this.isBusy) return
    this.isBusy = true
    this.goOn()
  }

  /** Requests a leadership transfer once. If it fails, the old leader simply stays. */
  handOver(to: number): void {
    this.atLeader((server) => this.world.part.members?.handOver(server, to))
  }

  /** Waits for all changes. @throws InvariantViolation if one is still pending. */
  async end(limitMs: number): Promise<void> {
    const endsAt = this.world.clock.now() + limitMs
    while (this.isBusy) {
      if (this.world.clock.now() >= endsAt) {
        throw new InvariantViolation(
          'Availability',
          `all servers and links have been healthy for ${limitMs / 1000} s, but this ` +
            `membership change is still pending: ${JSON.stringify(this.wishes[0])}`,
        )
      }
      await this.world.sleep(AGAIN_MS)
    }
  }

  private goOn(): void {
    const [wish] = this.wishes
    if (!wish) {
      this.isBusy = false
      return
    }
    const { clock, part } = this.world
    let isOver = false
    const again = (isSettled: boolean) => {
      if (isOver) return
      isOver = true
      clock.clearTimeout(timer)
      this.wishes.shift()
      // Retry after the other changes, possibly on a different leader.
      if (!isSettled) this.wishes.push(wish)
      clock.setTimeout(() => this.goOn(), AGAIN_MS)
    }
    const timer = clock.setTimeout(() => again(false), PATIENCE_MS)
    this.atLeader((server) => part.members?.change(server, wish, again))
  }

  private atLeader(work: (server: Server) => void): void {
    const id = this.world.leader()
    if (id === null || !this.world.machine(id).isUp) return
    this.world.machine(id).run(() => work(this.world.server(id)))
  }
}
