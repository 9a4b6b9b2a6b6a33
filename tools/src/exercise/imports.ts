/** Carries a student's imports over, along with the code that uses them. */
import { type ImportDeclaration, parseSync } from 'oxc-parser'
import { parseDeclarations } from './declarations.ts'

/** Adds the imports of `own` that `text` uses and doesn't have. */
export function withOwnImports(text: string, studentText: string, file: string): string {
  const existing = importsOf(text, file)
  const { members } = parseDeclarations(text, file)
  const declared = new Set([
    ...importedNames(text, file),
    ...members.map(({ name }) => name),
  ])
  const words = new Set(members.flatMap(({ text }) => text.match(/[\w$]+/g) ?? []))
  const addedImports = importsOf(studentText, file).flatMap((node) => {
    const { specifiers, source, importKind } = node
    const needed = specifiers.filter(
      ({ local }) => words.has(local.name) && !declared.has(local.name),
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
  const insertAt = existing[0]?.start ?? 0
  return (
    text.slice(0, insertAt) +
    addedImports.map((line) => `${line}\n`).join('') +
    text.slice(insertAt)
  )
}

export function importedNames(text: string, file: string): string[] {
  return importsOf(text, file).flatMap(({ specifiers }) =>
    specifiers.map(({ local }) => local.name),
  )
}

function importsOf(text: string, file: string): ImportDeclaration[] {
  const { body } = parseSync(file, text).program
  return body.filter((statement) => statement.type === 'ImportDeclaration')
}
