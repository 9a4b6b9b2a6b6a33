/** What each of the user's actions does to the simulated cluster. */
import { pressFaultButton } from 'tools/simulator/faults/buttons'
import { beginFault, endFault, injectFault } from 'tools/simulator/faults/index'
import type { Simulation } from 'tools/simulator/simulation'
import type { Action } from '../action.ts'
import type { Part } from '../part.ts'
import type { Client } from './client.ts'
import type { Membership } from './membership.ts'
import { findInFlight, type Traffic } from './traffic.ts'
import { UNACCEPTED, type Unaccepted } from './unaccepted.ts'
import type { LeaderView, RequestedChanges } from './waiting-changes.ts'
import type { WatchedClock } from './watched-clock.ts'

/** Staggered election timers are far enough apart for the first to win. */
const FIRST_TIMEOUT_MS = 100
const TIMEOUT_STAGGER_MS = 150
/** How long from now aligned election timers fire. */
const ALIGNED_TIMEOUT_MS = 100

/** The pieces of a run that actions work on. */
interface Cluster {
  readonly part: Part
  readonly simulation: Simulation
  readonly client: Client
  readonly traffic: Traffic
  readonly serverClocks: ReadonlyMap<number, WatchedClock>
  readonly membership: Membership
  readonly requestedChanges: RequestedChanges
}

export function performAction(cluster: Cluster, action: Action): void {
  const { simulation, client } = cluster
  switch (action.do) {
    case 'ask':
      client.send(action)
      return
    case 'drop':
    case 'delay':
      interceptMessage(cluster, action)
      return
    case 'hold':
      client.holdResponses()
      return
    case 'release':
      client.releaseResponses()
      return
    case 'add':
      addServer(cluster)
      return
    case 'align':
      simulation.note('fault', 'all election timers will fire at once')
      setTimers(cluster, () => ALIGNED_TIMEOUT_MS)
      return
    case 'spread':
      simulation.note('fault', 'the election timers will fire one at a time')
      setTimers(cluster, (i) => FIRST_TIMEOUT_MS + i * TIMEOUT_STAGGER_MS)
      return
    case 'unreliable':
      beginFault(simulation, { kind: 'unreliable' })
      return
    case 'reliable':
      endFault(simulation, { kind: 'unreliable' })
      return
    default:
      if (action.server < simulation.ids.length) performOnServer(cluster, action)
  }
}

function performOnServer(
  cluster: Cluster,
  action: Extract<Action, { server: number }>,
): void {
  const { part, simulation, serverClocks, requestedChanges } = cluster
  const { server } = action
  const machine = simulation.machine(server)
  switch (action.do) {
    case 'timeout':
      simulation.note('fault', `server ${server}’s election timer fires early`)
      machine.run(() => void serverClocks.get(server)?.fireElectionTimer())
      return
    case 'submit':
      submit(cluster, server, action.command)
      return
    case 'snapshot':
      machine.run(() => void part.adapter.takeSnapshot?.(simulation.server(server)))
      return
    case 'remove':
      if (!part.adapter.members) return
      requestedChanges.add({ kind: 'remove', server })
      beginFault(simulation, { kind: 'remove-server', server })
      return
    case 'lead':
      if (part.adapter.members) beginFault(simulation, { kind: 'transfer', server })
      return
    case 'cut':
    case 'mend':
      if (action.other < simulation.ids.length) changeLink(simulation, action)
      return
    default:
      pressFaultButton(simulation, action.do, server)
  }
}

function addServer({ part, simulation, requestedChanges }: Cluster): void {
  if (!part.adapter.members) return
  const server = simulation.ids.length
  injectFault(simulation, { kind: 'add-server' })
  if (simulation.ids.includes(server)) requestedChanges.add({ kind: 'add', server })
}

/** Cuts or heals both directions. Only tests use one-way partitions. */
function changeLink(
  simulation: Simulation,
  { do: kind, server, other }: Action & { do: 'cut' | 'mend' },
): void {
  const change = kind === 'cut' ? beginFault : endFault
  change(simulation, { kind: 'cut', from: server, to: other })
  change(simulation, { kind: 'cut', from: other, to: server })
}

function interceptMessage(
  { simulation, traffic }: Cluster,
  action: Action & { do: 'drop' | 'delay' },
): void {
  const message = findInFlight(traffic.messages, action)
  const name = `the ${action.message} from ${action.from} to ${action.to}`
  if (!message) simulation.note('fault', `${name} is not in flight`)
  else if (action.do === 'drop') {
    simulation.note('fault', `${name} is dropped`)
    traffic.drop(message, simulation.clock.now())
  } else {
    simulation.note('fault', `${name} is delayed by ${action.ms} ms`)
    traffic.delay(message, simulation.clock.now(), action.ms)
  }
}

function setTimers(cluster: Cluster, dueInMs: (i: number) => number): void {
  const clocks = cluster.simulation.ids.map((id) => cluster.serverClocks.get(id))
  const running = clocks.filter((clock) => clock?.electionTimer)
  for (const [i, clock] of running.entries()) clock?.setElectionTimer(dueInMs(i))
}

function submit(cluster: Cluster, id: number, command: string): void {
  const { part, simulation } = cluster
  const note = (unaccepted: Unaccepted) => {
    const text = `server ${id} ${UNACCEPTED[unaccepted].says}`
    simulation.note('submit', text, { command, unaccepted })
  }
  const machine = simulation.machine(id)
  if (!machine.isUp) note(machine.crashed ? 'crashed' : 'paused')
  // A paused machine runs this when it resumes, and only then is the outcome known.
  machine.run(() => {
    machine.handling = 'command'
    const index = part.adapter.submit?.(simulation.server(id), command) ?? null
    if (index === null) note(rejectionAt(cluster, id))
  })
}

function rejectionAt({ part, simulation, membership }: Cluster, id: number): Unaccepted {
  const { role, isHandingOver }: LeaderView = simulation.view(id)
  if (!part.hasLog) return 'no log'
  if (role === 'Leader') return isHandingOver ? 'transfer' : 'leader'
  return membership.isRemoved(id) ? 'removed' : 'not leader'
}
