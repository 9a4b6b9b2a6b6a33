/**
 * What a starting server does, given its directory, its flags and its peers' responses.
 * The numbers are the rows of the table under "Start-up" in docs/running.md.
 */
import { hasStarted } from '../cluster-identity.ts'
import type { PeerStatus } from './admin.ts'
import type { Rejection } from './identity.ts'

/** `why` is for the operator. */
export type Decision =
  /** It votes in a first election, and campaigns if it may lead. */
  | { readonly state: 'found'; readonly mayLead: boolean }
  /** It accepts only this cluster, and asks to be added if it knows whom to ask. */
  | { readonly state: 'join'; readonly cluster: string; readonly through: string | null }
  /** It does what its log says. */
  | { readonly state: 'resume'; readonly why?: string }
  /** It doesn't campaign. Without a cluster it doesn't vote, and may even be closed. */
  | { readonly state: 'wait'; readonly isClosed?: boolean; readonly why?: string }
  | { readonly state: 'stop'; readonly why: string; readonly rejection?: Rejection }

export interface Facts {
  readonly id: number
  readonly directory: string
  readonly isEmpty: boolean
  /** The directory's cluster ID. */
  readonly cluster: string | null
  /** Whether it has seen the entry commit that makes it a member with data. */
  readonly isStarted: boolean
  readonly rejection: Rejection | null
  /** `--cluster` counts only if it lists this server. */
  readonly flag: '--join' | '--cluster' | null
  /** The cluster of an earlier decision to join. */
  readonly awaited: string | null
  /** Those that responded. Null until it has asked. */
  readonly peers: readonly Peer[] | null
  readonly failures: readonly Failure[]
  /** Whether a peer that has still not responded may be presumed down. */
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
}

/** The first row that applies decides. */
export function decide(facts: Facts): Decision {
  const { id, isEmpty, cluster, isStarted, rejection, flag, failures } = facts
  const peers = facts.peers ?? []
  const witnesses = witnessesIn(facts)
  const usable = witnesses.filter((peer) => peer.cluster !== rejection?.cluster)
  const informed = usable.filter(
    (peer) => peer.cluster === usable[0]?.cluster && hasHeardOf(id, peer),
  )
  const contact = informed[0] ?? (isStarted ? undefined : usable[0])
  const isLed = usable.some(knowsLeader)

  // 1 to 3: it lacks the data that its ID once had.
  if (isEmpty && isStarted) return { state: 'stop', why: missingLog(facts) }
  const objector = isEmpty && witnesses.find((peer) => hasStarted(id, peer))
  if (objector) {
    const rejection = { cluster: objector.cluster, by: nameOf(objector) }
    return { state: 'stop', why: lostData(facts, rejection), rejection }
  }
  if (rejection && !(isEmpty && contact)) {
    if (isEmpty && !facts.peers) return { state: 'wait', isClosed: true }
    return { state: 'stop', why: lostData(facts, rejection) }
  }

  // 4 and 5: --join points at the wrong place.
  if (flag === '--join' && !isLed) {
    const rival = peers.find(knowsLeader)
    if (cluster && rival?.cluster)
      return { state: 'stop', why: otherCluster(facts, rival) }
    const refusal = !isStarted && failures.find(({ isFinal }) => isFinal)
    if (refusal) return { state: 'stop', why: cannotJoin(facts, refusal.reason) }
  }

  // 6 to 8: it asks to be added only where that can't overwrite a member's data.
  const amnesiac = witnesses.find((peer) => leads(peer) && !hasHeardOf(id, peer))
  if (isStarted && amnesiac) return { state: 'resume', why: oldCopy(facts, amnesiac) }
  const mayAsk = flag === '--join' || (flag === '--cluster' && (isEmpty || cluster))
  const through = mayAsk && contact && needsAdding(facts, contact) ? contact : null
  if (through)
    return { state: 'join', cluster: through.cluster, through: through.address }
  if (!isEmpty) return { state: 'resume', ...(flag === '--join' && noLeader(facts)) }

  // 9 to 13: it's empty, and a cluster may exist.
  if (cluster && !isLed)
    return { state: 'wait', ...(facts.hasWaited && { why: emptyLog(facts) }) }
  if (contact) return { state: 'join', cluster: contact.cluster, through: null }
  if (flag === '--join')
    return { state: 'wait', isClosed: !facts.awaited, ...noLeader(facts) }
  const stranger = peers.find((peer) => peer.cluster !== null)
  if (stranger) return { state: 'wait', why: wrongId(facts, stranger) }
  const haveAllResponded = peers.length > 0 && failures.length === 0
  if (flag === null || facts.awaited || !(haveAllResponded || facts.hasWaited))
    return { state: 'wait' }

  // 14: a peer with entries, such as one upgraded from part 6, must win the election.
  return { state: 'found', mayLead: peers.every(({ log }) => log.last === 0) }
}

type Witness = Peer & { readonly cluster: string }

/** The peers that can speak for this server's cluster, with the best informed first. */
function witnessesIn({ cluster, flag, peers }: Facts): Witness[] {
  const isWitness = (peer: Peer): peer is Witness => {
    if (peer.cluster === null) return false
    if (cluster !== null) return peer.cluster === cluster
    // One without a leader may be a survivor of a cluster that a restore has replaced.
    if (flag === '--join') return knowsLeader(peer)
    // After a lost disk, the same address comes back with a new ID.
    return [peer.id, ...peer.removed].some((id) => id === peer.listedId)
  }
  const rank = (peer: Peer) => Number(leads(peer)) + Number(knowsLeader(peer))
  return (peers ?? []).filter(isWitness).sort((a, b) => rank(b) - rank(a))
}

/** Only `--join` moves a member that has started, or is told that it was removed. */
function needsAdding({ id, flag }: Facts, peer: Peer): boolean {
  if (!knowsLeader(peer) || peer.listsOurAddress) return false
  return flag === '--join' || !hasStarted(id, peer)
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
    `entries of cluster ${cluster}. Put the log back, or delete ${directory} and ` +
    guide('A lost disk')
  )
}

function emptyLog({ directory, cluster }: Facts): string {
  return (
    `${directory} belongs to cluster ${cluster}, but its log is empty, and no peer ` +
    `knows a leader. If the log was deleted, ${guide('A lost disk')}; to start over, ` +
    "delete every server's directory"
  )
}

function lostData(
  { id, directory, isEmpty }: Facts,
  { cluster, by }: Rejection,
): string {
  const source = `according to ${by} (recorded in ${directory}/rejected)`
  const problem = isEmpty
    ? `server ${id} has no data in ${directory}, but cluster ${cluster} has already had ` +
      `a server ${id}`
    : `server ${id} has the wrong data in ${directory}, such as an old copy: cluster ` +
      `${cluster} has a history that this log can't be part of`
  return (
    `${problem}, ${source}. Start it with its current --data. If that is gone, give it ` +
    `a new --id, since IDs are never reused: ${guide('A lost disk')}, or "Quorum loss" ` +
    'if most servers lost theirs. To start over, stop every server of that cluster ' +
    `and delete ${directory}`
  )
}

function otherCluster({ directory, cluster }: Facts, peer: Peer): string {
  return (
    `${directory} belongs to cluster ${cluster}, but ${nameOf(peer)} to cluster ` +
    `${peer.cluster}; correct --join, or give this server an empty directory with --data`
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

function wrongId({ directory }: Facts, peer: Peer): string {
  return (
    `--cluster lists server ${peer.listedId} at ${peer.address}, but that is server ` +
    `${peer.id} of cluster ${peer.cluster}; ${directory} stays empty until you correct ` +
    '--cluster or stop that server'
  )
}

function noLeader({ peers, failures }: Facts): { why?: string } {
  if (!peers || peers.some(knowsLeader)) return {}
  const reasons = [
    ...peers.map(({ address }) => `${address} knows no leader`),
    ...failures.map(({ reason }) => reason),
  ]
  return { why: `retrying the join: ${reasons.join('; ') || 'it names only itself'}` }
}
