/** The named declarations and tests of a source file, with their lines. */
import { type Node, parseSync } from 'oxc-parser'
import { isUnnamed, parseDeclarations } from './declarations.ts'
import { callOf, nameOf } from './syntax-tree.ts'
import { lineAt } from './text.ts'

/** A definition in a source file. The line range is 1-based and inclusive. */
export interface Definition {
  /** `Peer`, `Peer.requestVote`, or a test name in single quotes. */
  readonly name: string
  /** A `signature` is a member of an interface. */
  readonly kind: 'class' | 'field' | 'signature' | 'other'
  readonly firstLine: number
  readonly lastLine: number
}

/** Finds the definitions in a TypeScript or .proto file, excluding their comments. */
export function findDefinitions(text: string, file: string): Definition[] {
  if (file.endsWith('.proto')) return protoDefinitions(text)
  return parseDeclarations(text, file)
    .members.flatMap((each) => [each, ...(each.block?.members ?? [])])
    .flatMap((declaration) => {
      const { node, start } = declaration
      const name = isUnnamed(declaration) ? quotedTestName(node) : declaration.name
      if (name === null) return []
      const [firstLine, lastLine] = [lineAt(text, start), lineAt(text, node.end)]
      return { name, kind: kindOf(node), firstLine, lastLine }
    })
}

/** The name of the innermost definition that contains a line; empty if there is none. */
export function nameAt(definitions: readonly Definition[], line: number): string {
  return (
    definitions.findLast((d) => d.firstLine <= line && line <= d.lastLine)?.name ?? ''
  )
}

/** Leaves out each class and interface whose members are listed. */
export function innermost(definitions: readonly Definition[]): Definition[] {
  return definitions.filter(({ name }) =>
    definitions.every((other) => !other.name.startsWith(`${name}.`)),
  )
}

/** Describes the first syntax error in a TypeScript file, or returns null. */
export function findSyntaxError(text: string, file: string): string | null {
  if (file.endsWith('.proto')) return null
  const [error] = parseSync(file, text).errors
  if (!error) return null
  return `line ${lineAt(text, error.labels[0]?.start ?? 0)}: ${error.message}`
}

function kindOf({ type }: Node): Definition['kind'] {
  if (type === 'ClassDeclaration') return 'class'
  if (type === 'PropertyDefinition') return 'field'
  return type.endsWith('Signature') ? 'signature' : 'other'
}

/** Extracts the name from a statement such as test('a leader …', …). */
function quotedTestName(statement: Node): string | null {
  const call = callOf(statement)
  if (!call || !['test', 'scenario'].includes(nameOf(call.callee) ?? '')) return null
  const [first] = call.arguments
  return first?.type === 'Literal' && typeof first.value === 'string'
    ? `'${first.value}'`
    : null
}

/** Assumes that messages, services and their closing braces are not indented. */
function protoDefinitions(text: string): Definition[] {
  const lines = text.split('\n')
  return lines.flatMap((line, index) => {
    const name = /^(?:message|service) (\w+)/.exec(line)?.[1]
    if (name === undefined) return []
    const lastLine = lines.indexOf('}', index) + 1
    return [{ name, kind: 'other', firstLine: index + 1, lastLine }]
  })
}
