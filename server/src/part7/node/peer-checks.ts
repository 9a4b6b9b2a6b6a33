/**
 * How a server asks others for their status, and what a leader checks before it lets one
 * take a member's place. cluster-identity.ts has the rule behind that.
 */
import type { Reply } from '../../../../part7/src/client.ts'
import type { Clock, Outcome } from '../../../../part7/src/messages.ts'
import type { ConsensusModule } from '../../../../part7/src/raft.ts'
import { hasStarted } from '../../../../part7/src/rpc/cluster-identity.ts'
import { classifyRequestError, HttpTransport, realClock } from '../../http/transport.ts'
import { fromRaftMember, type Member, portOf, toRaftMember } from '../../members.ts'
import type { ServerTls } from '../../tls.ts'
import { type PeerStatus, toReply } from '../http/admin.ts'

/** How a server reaches the HTTP API of others. The simulator has its own. */
export interface PeerNetwork {
  readonly clock: Clock
  readonly random: () => number
  connect(): Pick<HttpTransport, 'request' | 'close'>
}

export function realNetwork(tls: ServerTls | null): PeerNetwork {
  const connect = () => new HttpTransport(tls?.secrets)
  return { clock: realClock, random: Math.random, connect }
}

const RESPONSE_TIMEOUT_MS = 2_000
const FIELDS = { '/status': ['members', 'removed', 'log'], '/members': ['removed'] }

/** Gives `work` a transport of its own, and a signal that aborts after the timeout. */
export async function withTransport<T>(
  { clock, connect }: PeerNetwork,
  timeoutMs: number,
  work: (transport: Pick<HttpTransport, 'request'>, timeout: AbortSignal) => Promise<T>,
): Promise<T> {
  const transport = connect()
  const timeout = new AbortController()
  const timer = clock.setTimeout(() => timeout.abort(), timeoutMs)
  try {
    return await work(transport, timeout.signal)
  } finally {
    clock.clearTimeout(timer)
    await transport.close()
  }
}

export function fetchOnce<T>(
  network: PeerNetwork,
  server: string,
  path: keyof typeof FIELDS,
): Promise<Reply<T>> {
  return withTransport(network, RESPONSE_TIMEOUT_MS, (transport, signal) =>
    transport
      .request(server, { method: 'GET', path }, signal)
      .then((response) => toReply<T>(server, response, FIELDS[path]))
      .catch((error) => classifyRequestError(error, server, signal)),
  )
}

async function fetchStatus(
  network: PeerNetwork,
  server: string,
): Promise<PeerStatus | null> {
  const reply = await fetchOnce<PeerStatus>(network, server, '/status')
  return reply.outcome === 'done' ? reply.result : null
}

/**
 * The leader's check before it adds a server or changes a member's address.
 *
 * @returns the reason to reject the change, or null.
 */
export async function checkNewAddress(
  network: PeerNetwork,
  consensus: ConsensusModule,
  member: Member,
): Promise<Outcome | null> {
  const { id } = member
  const { address } = toRaftMember(member)
  const { configurations } = consensus
  const findListed = () => configurations.members.find((each) => each.id === id)
  const listed = findListed()
  const isRemoved = configurations.latest.configuration.removed.includes(id)
  if (consensus.role !== 'Leader')
    return { outcome: 'not done', reason: 'this server is not the leader' }
  if (isRemoved || listed?.address === address) return null
  const previous = listed && (await fetchStatus(network, fromRaftMember(listed).http))
  // Read this first. A member that kept its Raft port receives more entries meanwhile.
  const acknowledged = listed && (consensus.matchIndex.get(id) ?? 0)
  const found = await fetchStatus(network, member.http)
  // Another request may have added this ID in the meantime.
  const isMove = (findListed()?.address ?? address) !== address
  if (!found) {
    // A new server needn't be running yet: it counts only once it has caught up.
    if (!isMove) return null
    const reason = `server ${id} is already a member, and nothing responds at ${address}`
    return { outcome: 'not done', reason: `${reason}; ${MOVE_ADVICE}` }
  }
  const problem =
    findMismatch(found, member, configurations.cluster) ??
    (isMove ? findTakeover(found, previous, consensus, acknowledged) : null)
  if (problem === null) return null
  const reason = `the server at ${address} ${problem}`
  return { outcome: 'not done', reason, isFinal: true }
}

const MOVE_ADVICE =
  'to move a member, stop it and start it at the new address with its data directory; ' +
  'to add a server, give it a new ID'

function findMismatch(
  found: PeerStatus,
  { id, raft }: Member,
  cluster: string | null,
): string | null {
  if (found.id !== id) return `is server ${found.id}, not server ${id}`
  if (found.cluster !== null && cluster !== null && found.cluster !== cluster)
    return `belongs to cluster ${found.cluster}; move its directory aside, and use --join`
  const port = portOf(found.raft)
  return port === portOf(raft) ? null : `has the Raft port ${port}`
}

/** @param previous the response from the member's current address, if any. */
function findTakeover(
  found: PeerStatus,
  previous: PeerStatus | null | undefined,
  { configurations, matchIndex }: ConsensusModule,
  acknowledged = matchIndex.get(found.id) ?? 0,
): string | null {
  const { id, cluster, raft } = found
  const isSecond = previous?.id === id && previous.cluster && previous.raft !== raft
  if (isSecond) return `is a second server ${id}; ${MOVE_ADVICE}`
  if (!hasStarted(id, configurations.latest.configuration)) return null
  // A learner that never became this member has entries too, and so does an old copy.
  const hasData =
    cluster !== null &&
    found.members.some((member) => member.id === id) &&
    found.log.last >= Math.max(1, acknowledged)
  return hasData ? null : `lacks the data of server ${id}; ${MOVE_ADVICE}`
}
