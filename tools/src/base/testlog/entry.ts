/** Describes log entries: their commands, configurations and positions. */
import { describeCommand } from './command.ts'
import type { LoggedEntry } from './event.ts'
import { stringifyValue } from './text.ts'

export interface MemberChange {
  readonly verb: 'add' | 'remove'
  readonly server: number
}

/** The server IDs in a log entry's configuration, or null if it has no valid one. */
export function entryMembers(entry: object | null | undefined): number[] | null {
  const members: unknown = (entry as LoggedEntry | null)?.configuration?.members
  if (!Array.isArray(members)) return null
  const ids = members.map((member) => member?.id)
  return ids.every((id) => typeof id === 'number') ? ids : null
}

/** Empty if the previous members are unknown. */
export function memberChanges(
  ids: readonly number[],
  before: readonly number[] = ids,
): MemberChange[] {
  const added = ids.filter((id) => !before.includes(id))
  const removed = before.filter((id) => !ids.includes(id))
  return [
    ...added.map((server) => ({ verb: 'add' as const, server })),
    ...removed.map((server) => ({ verb: 'remove' as const, server })),
  ]
}

/** Describes the change from the previous members, or lists the new ones if unknown. */
export function describeMembers(
  ids: readonly number[],
  before?: readonly number[],
): string {
  const changes = memberChanges(ids, before).map(
    ({ verb, server }) => `${verb} server ${server}`,
  )
  return changes.join(', ') || `members ${ids.join(', ') || 'none'}`
}

/** An entry's command, or its members in parentheses, for a list of entries. */
export function describeListedEntry(
  entry: { readonly command?: unknown } | null,
): string {
  const ids = entryMembers(entry)
  return ids ? `(${describeMembers(ids)})` : describeCommand(entry?.command)
}

/** Such as `3@t1`, or only the index if the term is unknown. */
export function formatPosition(index: unknown, term: unknown): string {
  return stringifyValue(index) + (term === undefined ? '' : `@t${stringifyValue(term)}`)
}
