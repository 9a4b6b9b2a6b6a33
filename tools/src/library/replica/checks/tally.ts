/** Compares the hashes that servers have reported for one state check. */
import { quorumSize } from '../../../base/events/raft.ts'
import type { HashReport } from '../machine-store.ts'

export interface Tally {
  /** The servers that share a state, largest group first. */
  readonly sides: readonly (readonly number[])[]
  /** The others that have this server's state. */
  readonly agreeing: readonly number[]
  /** Whether this server and those are a majority of the members. */
  readonly isInMajority: boolean
  /** A majority of the members that has another state, or else empty. */
  readonly outvoting: readonly number[]
  /** Whether a member has another state, which no server has accepted. */
  readonly hasRival: boolean
  /** The others that would be rivals if this server's state changed. */
  readonly witnesses: readonly number[]
}

export function tally(
  reports: readonly HashReport[],
  ownId: number,
  memberIds: readonly number[],
): Tally {
  const hasNaN = reports.some(({ hash, canonical = hash }) => canonical !== hash)
  // Without `canonical`, an unfamiliar hash may differ only in the bits of a NaN.
  const stateOf = ({ hash }: HashReport) =>
    reports.find((each) => each.hash === hash && each.canonical)?.canonical ??
    (hasNaN ? undefined : hash)
  const votes = reports.filter(stateOf)
  const groups = [...new Set(votes.map(stateOf))]
    .map((state) => votes.filter((vote) => stateOf(vote) === state))
    .sort((a, b) => b.length - a.length)
  const isMember = (id: number) => memberIds.includes(id)
  const isMajority = (ids: readonly number[]) =>
    ids.filter(isMember).length >= quorumSize(memberIds.length)
  const ownGroup = groups.find((group) => idsOf(group).includes(ownId))
  const ownSide = idsOf(ownGroup ?? [])
  const agreeing = ownSide.filter((id) => id !== ownId)
  const others = groups.filter((group) => ownGroup && group !== ownGroup)
  // In a rolling deploy, the servers that accept a new state mustn't silence the others.
  const outvoting = others
    .map((group) => idsOf(group.filter(({ isAccepted }) => !isAccepted)))
    .find(isMajority)
  const isUnaccepted = (group: HashReport[]) => !group.some((each) => each.isAccepted)
  return {
    sides: groups.map(idsOf),
    agreeing,
    isInMajority: isMajority(ownSide),
    outvoting: outvoting?.filter(isMember) ?? [],
    hasRival: others.filter(isUnaccepted).flatMap(idsOf).some(isMember),
    witnesses: isUnaccepted(ownGroup ?? []) ? agreeing : [],
  }
}

export function describeSides(sides: Tally['sides']): string {
  return `the replicas' states differ (${sides.map(nameServers).join(' versus ')})`
}

export function nameServers(ids: readonly number[]): string {
  return `server${ids.length > 1 ? 's' : ''} ${ids.join(', ')}`
}

function idsOf(reports: readonly HashReport[]): number[] {
  return reports.map(({ server }) => server).sort((a, b) => a - b)
}
