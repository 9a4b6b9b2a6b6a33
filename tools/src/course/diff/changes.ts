/** Splits a file's diff by declaration. */
import { findSyntaxError } from '../../base/source/definitions.ts'
import { type ChangedFile, changedFile } from './compare.ts'
import { type Declaration, findDeclarations } from './declarations.ts'
import { changedRows, type Row } from './rows.ts'

export interface Change {
  readonly path: string
  /**
   * As in the new file, unless it was removed. Absent for lines outside any declaration,
   * such as imports.
   */
  declaration?: Declaration | undefined
  /** All of its lines, including unchanged ones. */
  readonly rows: Row[]
  /** Set if a syntax error kept the file from being split. */
  readonly isWholeFile?: boolean
}

export function isChanged({ rows }: Change): boolean {
  return rows.some(({ kind }) => kind !== '')
}

/**
 * Everything in file order, including unchanged declarations. Blank lines between
 * declarations are left out.
 */
export function splitChanges({
  path,
  before,
  after,
}: Omit<ChangedFile, 'diff'>): Change[] {
  if ([before, after].some((text) => findSyntaxError(text, path))) {
    const rows = changedRows(changedFile(path, before, after))
    return [{ path, rows, isWholeFile: true }]
  }
  const [oldLines, newLines] = [describeLines(before, path), describeLines(after, path)]
  const scopes = [oldLines, newLines].map((lines) => lines.map(({ scope }) => scope))
  const changes: Change[] = []
  let current: Change | undefined
  for (const row of changedRows(changedFile(path, before, after, scopes))) {
    const { declaration, isBlank } =
      newLines[(row.newLine ?? 0) - 1] ?? oldLines[(row.oldLine ?? 0) - 1] ?? {}
    if (isBlank && !declaration) {
      if (row.kind === '' && !current?.declaration) current?.rows.push(row)
      continue
    }
    // Other rows can come between the deleted and the added lines of a declaration.
    const candidates = declaration ? changes : [current]
    current = candidates.find((each) => each?.declaration?.name === declaration?.name)
    if (!current) {
      current = { path, declaration, rows: [] }
      changes.push(current)
    }
    // If a declaration has moved, its deleted lines may have come first.
    if (row.newLine) current.declaration = declaration
    current.rows.push(row)
  }
  return changes.map(dropStrayMarks)
}

/** If a change only adds or only deletes, its marked words came from a neighbor. */
function dropStrayMarks(change: Change): Change {
  const kinds = change.rows.map(({ kind }) => kind)
  if (kinds.includes('ins') && kinds.includes('del')) return change
  const unmark = (row: Row) => ({
    ...row,
    html: row.html.replace(/<\/?(ins|del)>/g, ''),
  })
  return { ...change, rows: change.rows.map(unmark) }
}

/**
 * Lines match only within a scope. Otherwise, the closing brace of an old method could
 * match that of a new one, and both would be shown torn.
 */
function describeLines(text: string, path: string) {
  const declarations = findDeclarations(text, path)
  return text.split('\n').map((line, i) => {
    const next = declarations.find(({ lastLine }) => i < lastLine)
    const declaration = next && next.firstLine <= i + 1 ? next : undefined
    const isBlank = line.trim() === ''
    return { declaration, isBlank, scope: (isBlank ? next : declaration)?.name ?? '' }
  })
}
