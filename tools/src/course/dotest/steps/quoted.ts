/**
 * V8 quotes the compiled code in errors such as "votes[0].reply is not a function" and
 * "peers is not iterable". A marker around such code would show up in the message.
 */
import type { Node } from 'oxc-parser'
import { childrenOf, isFunction } from '../../../base/source/syntax-tree.ts'

/** The parts of a node that must get no marker, because an error in it quotes them. */
export function quotedBy(node: Node): Node[] {
  switch (node.type) {
    case 'CallExpression':
    case 'NewExpression':
      return withoutAwaits(quoteOf(node.callee))
    case 'TaggedTemplateExpression':
      return quoteOf(node.tag)
    case 'SpreadElement':
      return quoteOf(node.argument)
    case 'ForOfStatement':
      return quoteOf(node.right)
    case 'VariableDeclarator':
      return node.init ? destructuredBy(node.id, node.init) : []
    case 'AssignmentExpression':
      return destructuredBy(node.left, node.right)
    default:
      return []
  }
}

/** The nodes that V8 looks at to quote this one. It leaves out a call's arguments. */
export function quoteOf(node: Node): Node[] {
  if (node.type === 'AwaitExpression' || isFunction(node)) return [node]
  const parts = node.type === 'CallExpression' ? [node.callee] : childrenOf(node)
  return [node, ...parts.flatMap(quoteOf)]
}

function destructuredBy({ type }: Node, value: Node): Node[] {
  if (type === 'ArrayPattern') return quoteOf(value)
  return type === 'ObjectPattern' ? withoutAwaits(quoteOf(value)) : []
}

/**
 * V8 calls an `await` an "(intermediate value)". Unless the value is iterated over, it
 * says the same of a marker that is called with `?.`.
 */
function withoutAwaits(nodes: readonly Node[]): Node[] {
  return nodes.filter(({ type }) => type !== 'AwaitExpression')
}
