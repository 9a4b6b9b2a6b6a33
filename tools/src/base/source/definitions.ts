import {
  type ClassElement,
  parseSync,
  type Statement,
  type TSSignature,
} from 'oxc-parser'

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
  const { program } = parseSync(file, text)
  return program.body.flatMap((statement) =>
    declaredNames(statement).map(({ name, node }) => ({
      name,
      kind: kindOf(node),
      firstLine: lineAt(text, node.start),
      lastLine: lineAt(text, node.end),
    })),
  )
}

/** Describes the first syntax error in a TypeScript file, or returns null. */
export function findSyntaxError(text: string, file: string): string | null {
  if (file.endsWith('.proto')) return null
  const [error] = parseSync(file, text).errors
  if (!error) return null
  return `line ${lineAt(text, error.labels[0]?.start ?? 0)}: ${error.message}`
}

/** The offsets of a function or method body, including its braces. */
export interface FunctionBody {
  /** As in a `Definition`. */
  readonly name: string
  readonly start: number
  readonly end: number
}

export function findFunctionBodies(text: string, file: string): FunctionBody[] {
  const { program } = parseSync(file, text)
  return program.body.flatMap(declaredNames).flatMap(({ name, node }) => {
    const body = functionBody(node)
    return body ? [{ name, start: body.start, end: body.end }] : []
  })
}

type Node = Statement | ClassElement | TSSignature

interface NamedNode {
  readonly name: string
  readonly node: Node
}

function kindOf(node: Node): Definition['kind'] {
  const { type } = (node.type === 'ExportNamedDeclaration' && node.declaration) || node
  if (type === 'ClassDeclaration') return 'class'
  if (type === 'PropertyDefinition') return 'field'
  return type.endsWith('Signature') ? 'signature' : 'other'
}

function functionBody(
  node: Node,
): { readonly start: number; readonly end: number } | null {
  if (node.type === 'ExportNamedDeclaration') {
    return node.declaration ? functionBody(node.declaration) : null
  }
  if (node.type === 'FunctionDeclaration') return node.body
  return node.type === 'MethodDefinition' ? node.value.body : null
}

function declaredNames(statement: Statement): NamedNode[] {
  const isExport = statement.type === 'ExportNamedDeclaration'
  const definition = (isExport && statement.declaration) || statement
  const toNamedNode = (name: string) => ({ name, node: statement })
  switch (definition.type) {
    case 'ClassDeclaration':
    case 'TSInterfaceDeclaration': {
      const name = definition.id?.name ?? ''
      return [
        toNamedNode(name),
        ...definition.body.body.flatMap((m) => classMember(name, m)),
      ]
    }
    case 'FunctionDeclaration':
    case 'TSTypeAliasDeclaration':
      return definition.id ? [toNamedNode(definition.id.name)] : []
    case 'VariableDeclaration':
      return definition.declarations.flatMap(({ id }) =>
        id.type === 'Identifier' ? [toNamedNode(id.name)] : [],
      )
    case 'ExpressionStatement': {
      const title = testTitle(definition.expression)
      return title === null ? [] : [toNamedNode(`'${title}'`)]
    }
    default:
      return []
  }
}

function classMember(owner: string, node: ClassElement | TSSignature): NamedNode[] {
  if (!('key' in node)) return []
  const { key } = node
  if (key.type === 'PrivateIdentifier') return [{ name: `${owner}.#${key.name}`, node }]
  return key.type === 'Identifier' ? [{ name: `${owner}.${key.name}`, node }] : []
}

/** Extracts the name from a call such as test('a leader …', …). */
function testTitle(
  call: Extract<Statement, { type: 'ExpressionStatement' }>['expression'],
): string | null {
  if (call.type !== 'CallExpression' || call.callee.type !== 'Identifier') return null
  if (!['test', 'scenario'].includes(call.callee.name)) return null
  const [first] = call.arguments
  return first?.type === 'Literal' && typeof first.value === 'string'
    ? first.value
    : null
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length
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
