/** Formats cluster configurations and membership changes. */
import type { LoggedConfiguration } from './event.ts'

/** Returns a log entry's configuration, or null if it has no valid one. */
export function entryConfiguration(entry: object): LoggedConfiguration | null {
  const { configuration } = entry as { configuration?: unknown }
  const { members } = (configuration ?? {}) as { members?: unknown }
  const isValid = Array.isArray(members) && members.every(isMember)
  return isValid ? (configuration as LoggedConfiguration) : null
}

function isMember(value: unknown): boolean {
  const { id } = (value ?? {}) as { id?: unknown }
  return typeof id === 'number'
}

/** Describes the change from the previous members, or lists the new ones if unknown. */
export function describeMembershipChange(
  { members }: LoggedConfiguration,
  before: readonly number[] | undefined,
): string {
  const ids = members.map(({ id }) => id)
  if (!before) return describeMembers(ids)
  const added = ids.filter((id) => !before.includes(id)).map((id) => `add server ${id}`)
  const removed = before.filter((id) => !ids.includes(id))
  const changes = [...added, ...removed.map((id) => `remove server ${id}`)]
  return changes.join(', ') || describeMembers(ids)
}

export function describeMembers(ids: readonly number[]): string {
  return `members ${ids.join(', ') || 'none'}`
}
