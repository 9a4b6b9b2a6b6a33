import type { ClientEnvironment } from 'tools/simulator/part'
import type { Simulation } from 'tools/simulator/simulation'

/**
 * Stands in for a real client's service discovery, whose requests would change the runs
 * in stored links. A message goes to the leader instead of its addressee only if no
 * server that the client knows could take it there, as after they were all replaced.
 */
export function discoverLeader(
  simulation: Simulation,
  { servers, send }: ClientEnvironment,
): ClientEnvironment['send'] {
  const { network, part } = simulation
  const known = new Set(servers)
  const isReachable = (id: number) =>
    simulation.ids.includes(id) && simulation.machine(id).isUp && network.isConnected(id)
  const redirectOf = (id: number): number => {
    const consensus = Object(part.consensus?.(simulation.server(id)))
    return consensus.leaderId ?? id
  }
  return (to, ...request) => {
    known.add(to)
    const leader = simulation.leader()
    if (leader === null || !isReachable(leader)) return send(to, ...request)
    const { members = simulation.ids } = simulation.view(leader)
    const hearsLeader = (id: number) =>
      id === leader || (members.includes(id) && network.hasLink(leader, id))
    const canFindLeader = [...known]
      .filter(isReachable)
      .flatMap((id) => [id, redirectOf(id)])
      .some((id) => isReachable(id) && hearsLeader(id))
    send(canFindLeader ? to : leader, ...request)
  }
}
