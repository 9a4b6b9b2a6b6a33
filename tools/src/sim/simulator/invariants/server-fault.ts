/** Decides who is at fault when an invariant's check throws: the check or a server. */
import type { Entry, ServerView } from '../view.ts'
import type { ObservedServer } from './invariant.ts'

/** Whether a server's state has the types that `ServerView` promises. */
export function isWellFormed({ now, before }: ObservedServer): boolean {
  try {
    const { term, votedFor, commitIndex, lastApplied, firstIndex, lastIndex } = now
    const numbers = [term, commitIndex, lastApplied, firstIndex, lastIndex]
    const ids = [votedFor ?? 0, ...(now.members ?? [])]
    if (![...numbers, ...ids].every(isCount)) return false
    for (let index = firstIndex; index <= lastIndex; index += 1) {
      const entry = now.entryAt(index)
      if (!isWellFormedEntry(entry)) return false
      if (!isWellFormedEntry(before.entryAt(index) ?? entry)) return false
    }
    return typeof now.role === 'string'
  } catch {
    return false
  }
}

export function isWellFormedEntry(entry: Entry | undefined): boolean {
  const { term, command, configuration } = Object(entry)
  if (!isCount(term) || (command !== null && typeof command !== 'string')) return false
  if (!configuration) return true
  const { members, removed } = configuration
  return (
    Array.isArray(removed) &&
    Array.isArray(members) &&
    members.every((member) => isCount(member?.id))
  )
}

/** Runs a check again, to see whether its exception comes out of the server's own code. */
export function throwsInView(
  server: ObservedServer,
  check: (server: ObservedServer) => unknown,
): boolean {
  let hasThrown = false
  const watched = (read: () => unknown): unknown => {
    try {
      return read()
    } catch (error) {
      hasThrown = true
      throw error
    }
  }
  const now = new Proxy<ServerView>(server.now, {
    get(view, key) {
      const member = watched(() => Reflect.get(view, key))
      if (typeof member !== 'function') return member
      return (...args: unknown[]) => watched(() => member.apply(view, args))
    },
  })
  try {
    check(Object.create(server, { now: { value: now } }))
  } catch {
    // The caller already has this error.
  }
  return hasThrown
}

function isCount(value: unknown): boolean {
  return Number.isInteger(value) && (value as number) >= 0
}
