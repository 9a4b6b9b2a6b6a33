/** Compares the hashes that servers have reported for one state check. */
import type { HashReport } from './machine-store.ts'

export interface Tally {
  /** The servers that share a state, largest group first. */
  readonly sides: readonly (readonly number[])[]
  /** The others that have this server's state. */
  readonly agreeing: readonly number[]
  /** Whether this server and those are a majority of the members. */
  readonly isInMajority: boolean
  /** A majority of the members that has another state, or else empty. */
  readonly outvoting: readonly number[]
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
  const isMajority = (ids: readonly number[]) =>
    2 * ids.filter((id) => memberIds.includes(id)).length > memberIds.length
  const ownGroup = groups.find((group) => idsOf(group).includes(ownId))
  const ownSide = idsOf(ownGroup ?? [])
  // In a rolling deploy, the servers that accept a new state mustn't silence the others.
  const outvoting = groups
    .filter((group) => ownGroup && group !== ownGroup)
    .map((group) => idsOf(group.filter(({ isAccepted }) => !isAccepted)))
    .find(isMajority)
  return {
    sides: groups.map(idsOf),
    agreeing: ownSide.filter((id) => id !== ownId),
    isInMajority: isMajority(ownSide),
    outvoting: outvoting?.filter((id) => memberIds.includes(id)) ?? [],
  }
}

export function nameServers(ids: readonly number[]): string {
  return `server${ids.length > 1 ? 's' : ''} ${ids.join(', ')}`
}

function idsOf(reports: readonly HashReport[]): number[] {
  return reports.map(({ server }) => server).sort((a, b) => a - b)
}
