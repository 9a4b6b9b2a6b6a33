/**
 * Identifiers in the parts' sources that changed after a release. Old exercise folders and
 * playground links still use the old ones. An entry's names must be distinctive, because
 * they are replaced as whole words.
 */
export type IdentifierMap = ReadonlyMap<string, string>

export const RENAMED_IDENTIFIERS: IdentifierMap = new Map(
  Object.entries({
    holdsToLeader: 'heardLeaderRecently',
  }),
)

const WORD = /[\w$]+/g

/** The renames that `code` still needs: it has the old name and not the new one. */
export function pendingRenames(code: string): IdentifierMap {
  const words = new Set(code.match(WORD))
  return new Map(
    [...RENAMED_IDENTIFIERS].filter(([from, to]) => words.has(from) && !words.has(to)),
  )
}

export function replaceIdentifiers(code: string, renames: IdentifierMap): string {
  if (renames.size === 0) return code
  return code.replaceAll(WORD, (word) => renames.get(word) ?? word)
}
