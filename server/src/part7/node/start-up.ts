/**
 * What a starting server does, given its directory, its flags and its peers' responses.
 * bootstrap.ts repeats the decision until the server is a member and has a leader.
 * docs/start-up.md lists the cases of lost data that go undetected.
 */
import { hasStarted } from '../../../../part7/src/rpc/cluster-identity.ts'
import type { Rejection } from '../cluster/identity.ts'
import { type MachineId, settingName } from '../embedding.ts'
import type { PeerStatus } from '../http/admin.ts'

/**
 * `row` numbers the case in `decide`. `why` is for the operator, and must never advise
 * deleting a directory, which could hold the only copy of the data.
 *
 * A waiting server starts no election, and votes only if it has a cluster ID or is
 * joining. If `isClosed`, it accepts no requests from peers at all.
 */
export type Decision = { readonly row: number; readonly why?: string } & (
  | { readonly state: 'found'; readonly mayLead: boolean }
  | {
      readonly state: 'join'
      readonly contact: ClusterPeer
      readonly requestsJoin: boolean
    }
  | { readonly state: 'resume' }
  | { readonly state: 'wait'; readonly isClosed?: boolean; readonly needsQuorum?: true }
  | { readonly state: 'stop'; readonly why: string; readonly rejection?: Rejection }
)

export interface Facts {
  readonly id: number
  readonly directory: string
  readonly machine?: MachineId
  readonly isEmpty: boolean
  /** The directory's cluster ID. */
  readonly cluster: string | null
  /** Whether it has seen the entry commit that makes it a member with data. */
  readonly isStarted: boolean
  /** Recorded on disk when its cluster finds its data missing or out of date. */
  readonly rejection: Rejection | null
  /** According to its log. */
  readonly memberIds?: readonly number[]
  /** `--cluster`, or its default, counts only if it lists this server. `--join` wins. */
  readonly flag: '--join' | '--cluster' | null
  /** Whether this process has decided to join before. A restart resets it. */
  readonly isJoining: boolean
  /** Whether a leader is in contact with this server. */
  readonly hasLeader: boolean
  /** Those that responded. Null until it has asked. */
  readonly peers: readonly Peer[] | null
  readonly failures: readonly Failure[]
  /** Whether a silent peer may be presumed down. */
  readonly hasWaited: boolean
}

export interface Peer extends PeerStatus {
  readonly address: string
  /** The ID that `--cluster` or the log has for that address. */
  readonly listedId: number | undefined
  /** Whether it lists the starting server as a member, with its present address. */
  readonly listsOurAddress: boolean
}

/** Why an address gave no status. It's final if the address itself must be wrong. */
export interface Failure {
  readonly reason: string
  readonly isFinal?: boolean
  /** A cluster responded, but it runs another state machine. */
  readonly isOtherMachine?: boolean
}

type ClusterPeer = Peer & { readonly cluster: string }

/** The first row that applies decides. */
export function decide(facts: Facts): Decision {
  const { id, isEmpty, cluster, isStarted, rejection, flag, isJoining, failures } = facts
  const peers = facts.peers ?? []
  const clusterPeers = clusterPeersIn(facts)
  const contact = contactAmong(clusterPeers, facts)
  const isLed = facts.hasLeader || clusterPeers.some(knowsLeader)

  // A server that has forgotten its votes and entries must not act under its old ID.
  // Its own directory may show that (1), or a peer may, after a lost disk (2).
  if (isEmpty && isStarted) return { row: 1, state: 'stop', why: missingLog(facts) }
  const objector = clusterPeers.find((peer) => hasStarted(id, peer))
  if (isEmpty && objector) {
    const rejection = { cluster: objector.cluster, by: nameOf(objector) }
    return { row: 2, state: 'stop', why: lostData(facts, rejection), rejection }
  }
  // A rejected log is an old copy (3). A rejected empty directory may still join another
  // cluster, such as a restored one, so it asks its peers (4) before it gives up (5).
  if (rejection && !isEmpty)
    return { row: 3, state: 'stop', why: lostData(facts, rejection) }
  if (rejection && !facts.peers) return { row: 4, state: 'wait', isClosed: true }
  if (rejection && !contact && !isJoining)
    return { row: 5, state: 'stop', why: lostData(facts, rejection) }

  const rival = peers.find((peer) => peer.cluster && knowsLeader(peer))
  if (flag === '--join' && cluster && !isLed && rival)
    return besideRival(facts, rival, clusterPeers)
  const finalFailure = failures.find(({ isFinal, isOtherMachine }) =>
    flag === '--join' ? isFinal : isOtherMachine && !cluster && !contact,
  )
  // Waiting won't fix a permanent error, such as a 401 or another state machine.
  if (!isStarted && !isLed && finalFailure)
    return { row: 7, state: 'stop', why: cannotJoin(facts, finalFailure.reason) }

  // A leader has every committed entry, including the one that added us. If it hasn't
  // heard of us, it may run from an old copy, and joining it would cost us our log.
  const copy = clusterPeers.find((peer) => leads(peer) && !hasHeardOf(id, peer))
  if (isStarted && copy) return { row: 8, state: 'resume', why: oldCopy(facts, copy) }
  // `--join` can add a server or move it (9), but `--cluster` can only add one (10).
  if (contact && knowsLeader(contact) && !contact.listsOurAddress) {
    if (flag === '--join') return { row: 9, state: 'join', contact, requestsJoin: true }
    const isNew = !isStarted && !hasStarted(id, contact)
    // Entries without a cluster ID are from part 6, or from a first election.
    if (flag === '--cluster' && isNew && (isEmpty || cluster))
      return { row: 10, state: 'join', contact, requestsJoin: true }
  }
  if (!isEmpty || (cluster && facts.hasLeader)) return { row: 11, state: 'resume' }

  // The log may have been deleted, and there is no leader to tell us.
  if (cluster && !isLed && !isJoining && facts.peers)
    return { row: 12, state: 'wait', why: emptyLog(facts) }
  // Without asking to be added, accept requests only from the contact's cluster.
  if (contact) return { row: 13, state: 'join', contact, requestsJoin: false }
  // The remaining rows avoid founding a second cluster beside an existing one. A peer
  // with a cluster ID but an unexpected server ID means that `--cluster` is wrong (15),
  // and a silent peer may have data (16).
  if (flag !== '--cluster' || cluster || isJoining)
    return {
      row: 14,
      state: 'wait',
      isClosed: flag === '--join' && !cluster && !isJoining,
    }
  const stranger = peers.find((peer) => peer.cluster)
  if (stranger) return { row: 15, state: 'wait', why: wrongId(facts, stranger) }
  const haveAllResponded = peers.length > 0 && failures.length === 0
  if (!haveAllResponded && !facts.hasWaited) return { row: 16, state: 'wait' }
  // A peer with entries, such as one upgraded from part 6, must win the election.
  return { row: 17, state: 'found', mayLead: peers.every(({ log }) => log.last === 0) }
}

/** The rival may be a member that lost its directory, and founded a cluster again. */
function besideRival(
  facts: Facts,
  rival: Peer,
  clusterPeers: readonly ClusterPeer[],
): Decision {
  const { directory, cluster, machine, memberIds = [] } = facts
  const problem =
    `${directory} belongs to cluster ${cluster}, but ${nameOf(rival)} to cluster ` +
    rival.cluster
  const help = guide('Two clusters')
  const upIds = [facts, ...clusterPeers].map(({ id }) => id)
  // With no other members, it's more likely this server that founded one by mistake.
  if (memberIds.some((id) => id !== facts.id)) {
    if (2 * memberIds.filter((id) => upIds.includes(id)).length > memberIds.length)
      return {
        row: 6,
        state: 'resume',
        why: `${problem}; resuming with its own members; ${help}`,
      }
    if (!facts.hasWaited) return { row: 6, state: 'wait', needsQuorum: true }
  }
  const why =
    `${problem}. To keep its data, start this server and any other members without ` +
    `${settingName('join', machine)}. To join the other cluster, move ${directory} ` +
    `aside, since it may be the only copy; ${help}`
  return { row: 6, state: 'stop', why }
}

/** The peers that can speak for this server's cluster. */
function clusterPeersIn({ cluster, flag, peers }: Facts): ClusterPeer[] {
  return (peers ?? []).filter((peer): peer is ClusterPeer => {
    if (!peer.cluster) return false
    if (cluster) return peer.cluster === cluster
    // One without a leader may be a survivor of a cluster that a restore has replaced.
    if (flag === '--join') return knowsLeader(peer)
    // After a lost disk, the same address comes back with a new ID.
    return [peer.id, ...peer.removed].some((id) => id === peer.listedId)
  })
}

/**
 * The peer to join through. One that hasn't heard of us, while another has, may be an
 * old copy or follow one.
 */
function contactAmong(
  clusterPeers: readonly ClusterPeer[],
  facts: Facts,
): ClusterPeer | undefined {
  const rank = (peer: Peer) => Number(leads(peer)) + Number(knowsLeader(peer))
  const ranked = clusterPeers
    .filter(({ cluster }) => cluster !== facts.rejection?.cluster)
    .sort((a, b) => rank(b) - rank(a))
  const [best] = ranked
  const informed = ranked.find(
    (peer) => peer.cluster === best?.cluster && hasHeardOf(facts.id, peer),
  )
  return informed ?? (facts.isStarted ? undefined : best)
}

const leads = (peer: Peer): boolean => peer.leader === peer.id
const knowsLeader = (peer: Peer): boolean => peer.leader !== null

function hasHeardOf(id: number, peer: Peer): boolean {
  return hasStarted(id, { ...peer, unstarted: [] })
}

const nameOf = ({ id, address }: Peer): string => `server ${id} at ${address}`
const guide = (heading: string): string => `see "${heading}" in docs/running.md`

function missingLog({ id, directory, cluster }: Facts): string {
  return (
    `server ${id} has no data: its log is missing from ${directory}, although it had ` +
    `entries of cluster ${cluster}. Put the log back, or move ${directory} aside and ` +
    guide('A lost disk')
  )
}

function emptyLog({ directory, cluster }: Facts): string {
  return (
    `${directory} belongs to cluster ${cluster}, but its log is empty, and no peer ` +
    `knows a leader. If the log was deleted, ${guide('A lost disk')}; to start over, ` +
    "move every server's directory aside"
  )
}

function lostData(
  { id, directory, isEmpty, machine }: Facts,
  { cluster, by }: Rejection,
): string {
  const source = `according to ${by} (recorded in ${directory}/rejected)`
  const problem = isEmpty
    ? `server ${id} has no data in ${directory}, but cluster ${cluster} has already had ` +
      `a server ${id}`
    : `server ${id} has the wrong data in ${directory}, such as an old copy: cluster ` +
      `${cluster} has a history that this log can't be part of`
  const name = (setting: string) => settingName(setting, machine)
  // Copying files back lifts the rejection of an empty directory, but not of an old copy.
  const restoreHint = isEmpty
    ? ''
    : `; if you have put that back, delete ${directory}/rejected`
  return (
    `${problem}, ${source}. ` +
    `Point ${name('data')} at its latest data${restoreHint}. If that data is ` +
    `gone, replace this member under a new ${name('id')}, since IDs are never reused: ` +
    `${guide('A lost disk')}, or "${machine ? 'Backups' : 'Quorum loss'}" if most ` +
    'servers lost theirs. To abandon that cluster, stop all its servers, ' +
    `and move ${directory} aside along with their directories`
  )
}

export function cannotJoin(
  facts: Pick<Facts, 'id' | 'directory'>,
  reason: string,
): string {
  return `server ${facts.id} cannot join with the directory ${facts.directory}: ${reason}`
}

function oldCopy({ id, directory }: Facts, peer: Peer): string {
  return (
    `${nameOf(peer)} leads this cluster but hasn't heard of server ${id}, which keeps ` +
    `its data in ${directory}. If that server runs from an old copy of its directory, ` +
    `stop it, and ${guide('An old copy')}`
  )
}

function wrongId({ directory, machine }: Facts, peer: Peer): string {
  const list = settingName('cluster', machine)
  return (
    `${list} lists server ${peer.listedId} at ${peer.address}, but that is server ` +
    `${peer.id} of cluster ${peer.cluster}; ${directory} stays empty until you correct ` +
    `the ID or the address in ${list}`
  )
}
