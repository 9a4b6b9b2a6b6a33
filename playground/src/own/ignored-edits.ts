/** Finds edits that can't take effect, because the page passes in its own timing. */

/** The constants in raft.ts that the fields of `TIMING` replace. */
const REPLACED_CONSTANTS = ['DEFAULT_TIMING', 'LEASE_PROMISE_MS']

/** @returns the names of the replaced constants whose values differ. */
export function ignoredEdits(original: string, edited: string): string[] {
  return REPLACED_CONSTANTS.filter((name) => {
    const value = valueIn(original, name)
    return value !== undefined && value !== valueIn(edited, name)
  })
}

/** The initializer, without its layout or comments. */
function valueIn(source: string, name: string): string | undefined {
  const code = source.replace(/\/\/.*|\/\*[\s\S]*?\*\//g, '')
  const declaration = new RegExp(String.raw`\b${name}\b[^=\n]*=\s*(\{[^}]*\}|.*)`)
  return declaration.exec(code)?.[1]?.replace(/[\s;]|,(?=\s*[}\]])/g, '')
}
