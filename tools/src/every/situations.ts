/** The states that `--after` can start a search from. The numbers in them can vary. */
import type { Situation } from './search.ts'
import type { State } from './server.ts'

type Holds = (servers: readonly State[], numbers: readonly number[]) => boolean

export const SITUATIONS: Readonly<Record<string, Holds>> = {
  'a server leads term 1': (servers, [term]) =>
    servers.some((server) => leads(server, term)),

  'a leader of term 1 has an entry that nobody else has': (servers, [term]) =>
    servers.some((server) => {
      const { before } = server.seen
      const { lastIndex } = before
      const last = before.entryAt(lastIndex)
      const isOwn = leads(server, term) && last?.term === term
      return (
        isOwn && servers.every((one) => one === server || !has(one, lastIndex, term))
      )
    }),

  'a majority has an entry of term 1, and another server one of term 2': (
    servers,
    [older, newer],
  ) =>
    servers.some(({ seen }) => {
      const index = seen.before.lastIndex
      const having = servers.filter((one) => has(one, index, older))
      return (
        having.length * 2 > servers.length &&
        servers.some((one) => has(one, index, newer))
      )
    }),

  'entry 1 is committed': (servers, [index = 0]) =>
    servers.some(({ seen }) => seen.before.commitIndex >= index),
}

/** Scenarios from the paper, as sequences of states to reach in order. */
export const STORIES: Readonly<Record<string, readonly string[]>> = {
  'figure 8 (c)': [
    'a leader of term 1 has an entry that nobody else has',
    'a leader of term 2 has an entry that nobody else has',
    'a majority has an entry of term 1, and another server one of term 2',
  ],
}

/** @returns a predicate for the described state, or null if it is unknown. */
export function situationNamed(
  sentence: string,
): ((cluster: Situation) => boolean) | null {
  const shapeOf = (text: string) => text.trim().replace(NUMBERS, '#')
  const known = Object.keys(SITUATIONS).find((one) => shapeOf(one) === shapeOf(sentence))
  if (known === undefined) return null
  const numbers = [...sentence.matchAll(NUMBERS)].map(Number)
  return ({ servers }) => SITUATIONS[known]?.(servers, numbers) ?? false
}

const NUMBERS = /\d+/g

function leads({ seen: { before } }: State, term: number | undefined): boolean {
  return before.role === 'Leader' && before.term === term
}

function has({ seen }: State, index: number, term: number | undefined): boolean {
  return seen.before.entryAt(index)?.term === term
}
