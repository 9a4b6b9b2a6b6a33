/** The states that `--after` can start a search from. The numbers in them can vary. */
import { quorumSize } from '../../base/events/raft.ts'
import type { ClusterState } from './search.ts'
import type { ServerState } from './server-model.ts'

type StatePredicate = (
  servers: readonly ServerState[],
  numbers: readonly number[],
) => boolean

export const START_STATES: Readonly<Record<string, StatePredicate>> = {
  'a server leads term 1': (servers, [term]) =>
    servers.some((server) => isLeader(server, term)),

  'a leader of term 1 has an entry that nobody else has': (servers, [term]) =>
    servers.some((server) => {
      const { before } = server.seen
      const { lastIndex } = before
      const lastEntry = before.entryAt(lastIndex)
      const isOwnEntry = isLeader(server, term) && lastEntry?.term === term
      return (
        isOwnEntry &&
        servers.every((other) => other === server || !hasEntry(other, lastIndex, term))
      )
    }),

  'a majority has an entry of term 1, and another server one of term 2': (
    servers,
    [olderTerm, newerTerm],
  ) =>
    servers.some(({ seen }) => {
      const index = seen.before.lastIndex
      const holders = servers.filter((other) => hasEntry(other, index, olderTerm))
      return (
        holders.length >= quorumSize(servers.length) &&
        servers.some((other) => hasEntry(other, index, newerTerm))
      )
    }),

  'entry 1 is committed': (servers, [index = 0]) =>
    servers.some(({ seen }) => seen.before.commitIndex >= index),
}

/** Scenarios from the paper, as sequences of states to reach in order. */
export const START_SEQUENCES: Readonly<Record<string, readonly string[]>> = {
  'figure 8 (c)': [
    'a leader of term 1 has an entry that nobody else has',
    'a leader of term 2 has an entry that nobody else has',
    'a majority has an entry of term 1, and another server one of term 2',
  ],
}

/** @returns a predicate for the described state, or null if it is unknown. */
export function parseStartState(
  description: string,
): ((cluster: ClusterState) => boolean) | null {
  const withoutNumbers = (text: string) => text.trim().replace(NUMBER_PATTERN, '#')
  const template = Object.keys(START_STATES).find(
    (other) => withoutNumbers(other) === withoutNumbers(description),
  )
  if (template === undefined) return null
  const numbers = [...description.matchAll(NUMBER_PATTERN)].map(Number)
  return ({ servers }) => START_STATES[template]?.(servers, numbers) ?? false
}

const NUMBER_PATTERN = /\d+/g

function isLeader({ seen: { before } }: ServerState, term: number | undefined): boolean {
  return before.role === 'Leader' && before.term === term
}

function hasEntry(
  { seen }: ServerState,
  index: number,
  term: number | undefined,
): boolean {
  return seen.before.entryAt(index)?.term === term
}
