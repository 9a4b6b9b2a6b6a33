import { endFault, getFaultKind } from '../../simulator/faults/index.ts'
import { InvariantViolation, type Rpc, type Simulation } from '../../simulator/index.ts'
import type { ScheduledFault } from '../schedules/schedule.ts'
import { CatchUpChecker, citeLag } from './catch-up.ts'

/** How often to check whether the cluster has recovered. */
const POLL_MS = 50
/**
 * How long recovery may take: enough for dozens of elections, plus time per entry of the
 * longest log, since part 2 backs up one entry per heartbeat.
 */
const RECOVERY_BASE_MS = 10_000
const RECOVERY_MS_PER_ENTRY = 200
/** How long all requested membership changes may take. */
const MEMBERSHIP_TIMEOUT_MS = 60_000
/** Every follower hears from its leader within this time, even on the slowest clock. */
const HEARTBEAT_WAIT_MS = 150
const STABILITY_ATTEMPTS = 10
/** Longer than any election timeout, so a leader that lasts this long is stable. */
const STABLE_MS = 400

interface Leadership {
  readonly leader: number
  readonly term: number
}

/**
 * The liveness check that ends a run: once faults stop, the cluster must make progress.
 */
export class Recovery {
  hasBegun = false
  private readonly simulation: Simulation
  private readonly activeFaults: ReadonlyMap<ScheduledFault, () => void>
  private commandCount = 0
  /** Set while a leader catches up its followers over a lossless network. */
  private catchUp: CatchUpChecker | null = null

  /** `activeFaults` maps each fault to a function that ends it, oldest first. */
  constructor(
    simulation: Simulation,
    activeFaults: ReadonlyMap<ScheduledFault, () => void>,
  ) {
    this.simulation = simulation
    this.activeFaults = activeFaults
  }

  noteSent(rpc: Rpc): void {
    this.catchUp?.noteSent(rpc)
  }

  /**
   * Ends the temporary faults. The rest, such as a crashed or isolated minority or
   * drifting clocks, must not prevent progress. Then ends those too.
   *
   * @throws InvariantViolation if the cluster doesn't recover.
   */
  async run(commandsSoFar: number): Promise<void> {
    this.hasBegun = true
    this.commandCount = commandsSoFar
    this.simulation.crashes.disarm()
    for (const [fault, undo] of this.activeFaults) if (!outlastsFaultPhase(fault)) undo()
    this.restoreMajority()
    const { ids, operator } = this.simulation
    const areAllUp = this.reachableMembers().length === ids.length
    // After a membership change, a majority may need the servers that are down.
    const mustProgressDegraded =
      !operator.hasBegun && (!areAllUp || this.activeFaults.size > 0)
    if (mustProgressDegraded) await this.awaitProgress()
    for (const undo of this.activeFaults.values()) undo()
    for (const id of ids) this.restoreServer(id)
    await operator.end(MEMBERSHIP_TIMEOUT_MS)
    await this.awaitStability()
  }

  /**
   * A leader must stay in power once every follower has heard from it. Until then, a
   * timer left over from the fault phase may legitimately depose it.
   */
  private async awaitStability(): Promise<void> {
    const since = this.simulation.clock.now()
    for (let attempt = 0; attempt < STABILITY_ATTEMPTS; attempt += 1) {
      const leadership = await this.awaitProgress()
      await this.simulation.sleep(HEARTBEAT_WAIT_MS)
      if (!this.stillLeads(leadership)) continue
      const stableSince = this.simulation.clock.now()
      await this.simulation.sleep(STABLE_MS)
      if (this.stillLeads(leadership)) return
      const { leader, term } = leadership
      const view = this.simulation.view(leader)
      throw new InvariantViolation(
        'Availability',
        `server ${leader} was leader of term ${term} in a healthy cluster, ` +
          `but within ${STABLE_MS} ms it is ${view.role} in term ${view.term}`,
        { kind: 'timeout', since: stableSince },
        {
          kind: 'stall',
          since: stableSince,
          missing: `server ${leader} did not stay leader`,
        },
      )
    }
    throw new InvariantViolation(
      'Availability',
      `all servers and links are healthy, but ${STABILITY_ATTEMPTS} leaders in a row ` +
        `did not last for ${HEARTBEAT_WAIT_MS} ms`,
      { kind: 'stall', since, missing: 'no leader lasted' },
    )
  }

  private stillLeads({ leader, term }: Leadership): boolean {
    const view = this.simulation.view(leader)
    return view.role === 'Leader' && view.term === term
  }

  private restoreMajority(): void {
    const { ids, lost, network } = this.simulation
    let allowedDown = Math.floor((ids.length - 1) / 2)
    for (const id of ids) {
      const isDown = lost.has(id) || !network.isConnected(id)
      if (isDown && allowedDown > 0) allowedDown -= 1
      else this.restoreServer(id)
    }
  }

  private restoreServer(server: number): void {
    const { network } = this.simulation
    if (!network.isConnected(server))
      endFault(this.simulation, { kind: 'disconnect', server })
    if (this.simulation.machine(server).crashed)
      endFault(this.simulation, { kind: 'crash', server })
  }

  /** The cluster members that are running and connected. */
  private reachableMembers(): number[] {
    const { ids, network } = this.simulation
    const leader = this.simulation.leader()
    const configured = (leader !== null && this.simulation.view(leader).members) || ids
    return configured.filter(
      (id) => this.simulation.machine(id).isUp && network.isConnected(id),
    )
  }

  /**
   * Waits until all reachable members follow one leader and have applied a final
   * command.
   *
   * @throws InvariantViolation if that takes too long.
   */
  private async awaitProgress(): Promise<Leadership> {
    const { simulation } = this
    const logLengths = simulation.ids.map((id) => simulation.view(id).lastIndex)
    const limitMs = RECOVERY_BASE_MS + RECOVERY_MS_PER_ENTRY * Math.max(...logLengths)
    const since = simulation.clock.now()
    let deadline = since + limitMs
    let probe = { leader: -1, term: -1, command: '', since }
    while (simulation.clock.now() < deadline) {
      await simulation.sleep(POLL_MS)
      const members = this.reachableMembers()
      const leader = this.soleLeader(members)
      if (leader === null) continue
      const { term } = simulation.view(leader)
      if (probe.leader !== leader || probe.term !== term) {
        this.commandCount += 1
        probe = {
          leader,
          term,
          command: `last ${this.commandCount}`,
          since: simulation.clock.now(),
        }
        if (simulation.part.transport === 'stream') {
          this.catchUp = new CatchUpChecker(simulation, leader, members)
          deadline = Math.max(deadline, this.catchUp.endsAt + POLL_MS)
        }
        simulation.submit(leader, probe.command)
      }
      this.catchUp?.check()
      if (members.every((id) => this.hasApplied(id, probe))) {
        this.catchUp = null
        return probe
      }
    }
    const members = this.reachableMembers()
    const leader = this.soleLeader(members)
    const missing =
      'no leader was followed by all connected servers long enough to make progress'
    throw new InvariantViolation(
      'Availability',
      this.describeStall(members, limitMs),
      leader === null || leader !== probe.leader
        ? { kind: 'stall', since, missing, servers: members }
        : citeLag(simulation, leader, members, probe.since),
    )
  }

  /** The server that leads all `members`, if there is one. */
  private soleLeader(members: readonly number[]): number | null {
    const views = members.map((id) => this.simulation.view(id))
    const leaders = members.filter((_, i) => views[i]?.role === 'Leader')
    const [leader] = leaders
    if (leader === undefined || leaders.length > 1) return null
    const { term } = this.simulation.view(leader)
    const areFollowing = views.every(
      (view) =>
        view.term === term && (view.role === 'Leader' || view.role === 'Follower'),
    )
    return areFollowing ? leader : null
  }

  /** A server may also have received the entry in a snapshot. */
  private hasApplied(
    id: number,
    probe: { readonly leader: number; readonly command: string; readonly term: number },
  ): boolean {
    const { part, history } = this.simulation
    if (!part.submit) return true
    // Clients may still finish requests that they began before the faults stopped.
    const entry = history
      .appliedBy(probe.leader)
      .findLast(({ command, term }) => command === probe.command || term < probe.term)
    const isCommitted = entry?.command === probe.command
    return isCommitted && this.simulation.view(id).lastApplied >= entry.index
  }

  private describeStall(members: readonly number[], limitMs: number): string {
    const hasLog = this.simulation.part.submit !== undefined
    const states = members.map((id) => {
      const { role, term, commitIndex, lastIndex } = this.simulation.view(id)
      const progress = `, committed ${commitIndex} of ${lastIndex} entries`
      return `server ${id} is ${role} in term ${term}${hasLog ? progress : ''}`
    })
    const leader = this.soleLeader(members)
    const problem =
      leader === null ? 'there is no common leader' : 'some followers still lag'
    return (
      `a majority is up and connected, but after ${limitMs / 1000} s ${problem}: ` +
      states.join('; ')
    )
  }
}

/** Whether a fault stays active when the others stop. */
function outlastsFaultPhase(fault: ScheduledFault): boolean {
  return fault.forMs === undefined && getFaultKind(fault).mayStay === true
}
