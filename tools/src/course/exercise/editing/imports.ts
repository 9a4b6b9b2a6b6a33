/** Carries a student's imports over, along with the code that uses them. */
import { type ImportDeclaration, parseSync } from 'oxc-parser'
import { walk } from '../../../base/source/syntax-tree.ts'
import { withEdits } from '../../../base/source/text.ts'
import { blockOf, memoize } from './parse.ts'

/** Whether a module no longer exports a name. */
export type IsGone = (specifier: string, name: string) => boolean

interface ImportFilters {
  readonly isGone?: IsGone | undefined
  /** Whether to add an import that nothing uses. */
  readonly isWanted?: (name: string) => boolean
}

/** Adds the imports of `studentText` that `text` uses and doesn't have. */
export function withOwnImports(
  text: string,
  studentText: string,
  file: string,
  { isGone = () => false, isWanted = () => false }: ImportFilters = {},
): string {
  const existing = importsOf(text, file)
  const declared = new Set([
    ...importedNames(text, file),
    ...blockOf(text, file).members.map(({ name }) => name),
  ])
  const addedImports = importsOf(studentText, file).flatMap((node) => {
    const { specifiers, source, importKind } = node
    const isPresent = existing.some((other) => other.source.value === source.value)
    if (specifiers.length === 0 && isPresent) return []
    const needed = specifiers.filter(
      (each) =>
        !declared.has(each.local.name) &&
        (namesUsedIn(text, file).has(each.local.name) || isWanted(each.local.name)) &&
        !(
          'imported' in each &&
          'name' in each.imported &&
          isGone(source.value, each.imported.name)
        ),
    )
    if (needed.length === specifiers.length)
      return [studentText.slice(node.start, node.end)]
    const keyword = importKind === 'type' ? 'import type' : 'import'
    return needed.map(({ type, start, end }) => {
      const name = studentText.slice(start, end)
      const clause = type === 'ImportSpecifier' ? `{ ${name} }` : name
      return `${keyword} ${clause} from '${source.value}'`
    })
  })
  const start = existing[0]?.start ?? 0
  return withEdits(
    text,
    addedImports.map((line) => ({ start, text: `${line}\n` })),
  )
}

/** Marks them as types, so that the file loads, and the compiler still reports them. */
export function withGoneImportsErased(
  text: string,
  file: string,
  isGone: IsGone,
): string {
  const { staticImports } = parseSync(file, text).module
  const edits = staticImports.flatMap(({ moduleRequest, entries }) =>
    entries.flatMap(({ isType, importName: { name, start } }) =>
      !isType && name && start && isGone(moduleRequest.value, name)
        ? { start, text: 'type ' }
        : [],
    ),
  )
  return withEdits(text, edits)
}

/** The names that may refer to an import. Strings, comments and properties don't. */
const namesUsedIn = memoize((text, file): ReadonlySet<string> => {
  const names = walk(text, file).flatMap(({ node, parent }) => {
    if (node.type !== 'Identifier' || !parent) return []
    const owner: Partial<Record<'key' | 'property' | 'right' | 'computed', unknown>> & {
      type: string
    } = parent.node
    const isProperty =
      !owner.computed &&
      (owner.key === node ||
        owner.property === node ||
        (owner.type === 'TSQualifiedName' && owner.right === node))
    return isProperty || owner.type.startsWith('Import') ? [] : [node.name]
  })
  return new Set(names)
})

/** @returns null if the file also exports all the names of another. */
export const exportedNames = memoize((text, file): readonly string[] | null => {
  const entries = parseSync(file, text).module.staticExports.flatMap(
    (each) => each.entries,
  )
  if (entries.some(({ importName }) => importName.kind === 'AllButDefault')) return null
  return entries.flatMap(({ exportName }) => exportName.name ?? [])
})

export function importedNames(text: string, file: string): string[] {
  return importsOf(text, file).flatMap(({ specifiers }) =>
    specifiers.map(({ local }) => local.name),
  )
}

export const importsOf = memoize((text, file): readonly ImportDeclaration[] =>
  parseSync(file, text).program.body.filter((node) => node.type === 'ImportDeclaration'),
)
