/** Walks a TypeScript file, keeping track of the function that each node is in. */
import {
  type CallExpression,
  type Node,
  type PropertyDefinition,
  parseSync,
  visitorKeys,
} from 'oxc-parser'
import { lineAt } from './text.ts'

/** A location in a source file. */
export interface Site {
  readonly method: string
  /** Relative to the part or to the repository. */
  readonly file: string
  readonly line: number
}

export interface Visit {
  readonly node: Node
  readonly parent: Visit | null
  site(): Site
}

/** @returns the nodes in source order; none if the file has a syntax error. */
export function walk(text: string, file: string): Visit[] {
  const { program, errors } = parseSync(file, text)
  const visits: Visit[] = []
  const enter = (node: Node, parent: Visit | null, method: string): void => {
    const site = () => ({ method, file, line: lineAt(text, node.start) })
    const visit = { node, parent, site }
    visits.push(visit)
    const innerMethod = definedName(node) ?? method
    for (const child of childrenOf(node)) enter(child, visit, innerMethod)
  }
  if (errors.length === 0) enter(program, null, 'top-level code')
  return visits
}

/** Whether the code gives up control itself, as opposed to in a nested function. */
export function suspends(node: Node): boolean {
  if (isAwait(node) || node.type === 'YieldExpression') return true
  return !isFunction(node) && childrenOf(node).some(suspends)
}

export function isAwait(node: Node): boolean {
  return (
    node.type === 'AwaitExpression' || (node.type === 'ForOfStatement' && node.await)
  )
}

/** Whether the node runs as a field's initializer does, before the constructor's body. */
export function isInInitializer({ parent }: Visit): boolean {
  if (!parent || isFunction(parent.node)) return false
  return parent.node.type === 'PropertyDefinition' || isInInitializer(parent)
}

/** The fields of the class that `this` refers to at the node. */
export function fieldsAt({ node, parent }: Visit): PropertyDefinition[] {
  if (node.type === 'ClassBody')
    return node.body.filter(
      (member): member is PropertyDefinition => member.type === 'PropertyDefinition',
    )
  const isStatic = 'static' in node && node.static
  return parent && !isStatic && node.type !== 'FunctionDeclaration'
    ? fieldsAt(parent)
    : []
}

/** Whether the name declares a variable, parameter, function, class or import. */
export function isDeclaration({ node, parent }: Visit): boolean {
  if (!parent) return false
  const owner = parent.node
  if (owner.type === 'AssignmentPattern') return owner.left === node
  if ('local' in owner) return owner.type !== 'ExportSpecifier' && owner.local === node
  return (
    ('id' in owner && owner.id === node) ||
    ('params' in owner && (owner.params as readonly Node[]).includes(node)) ||
    owner.type === 'ArrayPattern' ||
    parent.parent?.node.type === 'ObjectPattern'
  )
}

/** Whether the name is in an import of one of the learner's files. */
export function isRelativeImport({ parent }: Visit): boolean {
  const statement = parent?.parent?.node
  return (
    statement?.type === 'ImportDeclaration' && statement.source.value.startsWith('.')
  )
}

export function isFunction(node: Node | null): boolean {
  return node?.type.includes('Function') ?? false
}

export function isLoop(node: Node): node is Node & { readonly body: Node } {
  return /^(For|ForIn|ForOf|While|DoWhile)Statement$/.test(node.type)
}

/** @returns null unless the node defines a named function, method or field. */
function definedName(node: Node): string | null {
  switch (node.type) {
    case 'FunctionDeclaration':
      return nameOf(node.id)
    case 'VariableDeclarator':
      return isFunction(node.init) ? nameOf(node.id) : null
    case 'MethodDefinition':
    case 'PropertyDefinition':
      return nameOf(node.key)
    default:
      return null
  }
}

export function nameOf(key: Node | null): string | null {
  if (key?.type === 'PrivateIdentifier') return `#${key.name}`
  return key?.type === 'Identifier' ? key.name : null
}

/** For a statement that declares several variables, this is the first one's name. */
export function declaredName(node: Node): string | null {
  const [variable] = node.type === 'VariableDeclaration' ? node.declarations : []
  return nameOf(
    variable?.id ?? ('key' in node ? node.key : 'id' in node ? node.id : null),
  )
}

/** The node if it is a call, or else the call that a statement consists of. */
export function callOf(node: Node): CallExpression | null {
  const inner = node.type === 'ExpressionStatement' ? node.expression : node
  return inner.type === 'CallExpression' ? inner : null
}

export function childrenOf(node: Node): Node[] {
  return (visitorKeys[node.type] ?? [])
    .flatMap((key): Node | Node[] => Reflect.get(node, key))
    .filter(Boolean)
}
