/** Compares plain data. Order counts, because `apply` can see it by iterating. */
import { isDeepStrictEqual } from 'node:util'
import { entriesOf, kindOf, show, stepTo } from '../replica/values/plain-data.ts'

export interface Difference {
  readonly path: string
  readonly a: string
  readonly b: string
}

/** @param compared the pairs seen so far, since the data may have cycles. */
export function firstDifference(
  a: unknown,
  b: unknown,
  path: string,
  compared = new Map<unknown, Set<unknown>>(),
): Difference | null {
  const kind = kindOf(a)
  if (kind !== kindOf(b) || !['Object', 'Array', 'Map', 'Set'].includes(kind)) {
    const isSame = isDeepStrictEqual(a, b) || (kind === 'Date' && show(a) === show(b))
    return isSame ? null : { path, a: show(a), b: show(b) }
  }
  const partners = compared.get(a) ?? new Set()
  if (partners.has(b)) return null
  compared.set(a, partners.add(b))
  const [entriesA, entriesB] = [
    [...entriesOf(a as object, kind)],
    [...entriesOf(b as object, kind)],
  ]
  for (let i = 0; i < Math.max(entriesA.length, entriesB.length); i += 1) {
    const [entryA, entryB] = [entriesA[i], entriesB[i]]
    const childPath = path + stepTo((entryA ?? entryB)?.[0], kind)
    const describe = (entry?: [unknown, unknown]) => (entry ? show(entry[1]) : 'missing')
    if (!entryA || !entryB)
      return { path: childPath, a: describe(entryA), b: describe(entryB) }
    const difference =
      firstDifference(entryA[0], entryB[0], `key ${i} of ${path}`, compared) ??
      firstDifference(entryA[1], entryB[1], childPath, compared)
    if (difference) return difference
  }
  return null
}
