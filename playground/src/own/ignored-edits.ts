/**
 * The playground slows the cluster down so that people can watch it, by passing each
 * server its own timing (see timing.ts). That overrides the defaults in raft.ts, so an
 * edit to one of them changes nothing. This finds such edits, for the page to point out.
 */
import { typescriptLanguage } from '@codemirror/lang-javascript'

const OVERRIDDEN_CONSTANTS = ['DEFAULT_TIMING', 'LEASE_PROMISE_MS']

/** Adding or removing these tokens doesn't change a value. */
const COSMETIC_TOKENS = new Set([',', ';', 'LineComment', 'BlockComment'])

/** The names of the overridden constants whose values differ in two versions of raft.ts. */
export function ignoredEdits(original: string, edited: string): string[] {
  const [before, after] = [topLevelValues(original), topLevelValues(edited)]
  return OVERRIDDEN_CONSTANTS.filter(
    (name) => before.has(name) && before.get(name) !== after.get(name),
  )
}

/** Maps the name of each top-level variable to the tokens after its `=`. */
function topLevelValues(source: string): Map<string, string> {
  const { topNode } = typescriptLanguage.parser.parse(source)
  const exported = topNode.getChildren('ExportDeclaration')
  const values = new Map<string, string>()
  for (const parent of [topNode, ...exported]) {
    for (const declaration of parent.getChildren('VariableDeclaration')) {
      const tokens: string[] = []
      declaration.cursor().iterate(({ node, name, from, to }) => {
        const isToken = node.firstChild === null
        if (isToken && !COSMETIC_TOKENS.has(name)) tokens.push(source.slice(from, to))
      })
      const [_keyword, name = ''] = tokens
      values.set(name, tokens.slice(tokens.indexOf('=') + 1).join(' '))
    }
  }
  return values
}
