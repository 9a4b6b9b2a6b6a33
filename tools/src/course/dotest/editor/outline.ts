/** Finds the statements of a test file that define its tests, without running it. */
import { type Node, parseSync } from 'oxc-parser'
import {
  callOf,
  declaredName,
  isFunction,
  isLoop,
} from '../../../base/source/syntax-tree.ts'
import { lineAt } from '../../../base/source/text.ts'
import { type FunctionNode, isGroup } from '../steps/test-bodies.ts'

/** A statement that runs while the file's tests are collected. Lines are 1-based. */
export interface Statement {
  /** Includes the comments above the statement. */
  readonly firstLine: number
  readonly lastLine: number
  /** The body of a loop, a condition or a `describe`. */
  readonly children: readonly Statement[]
  readonly call: NamedCall | null
  /** The name of the function or variable, if this declares one. */
  readonly declares: string | null
}

/** A call of a plain function, whose first argument may be a test's name. */
interface NamedCall {
  readonly callee: string
  /** Whether it passes a name and a body, as `scenario(name, 3, body)` does. */
  readonly isTest: boolean
  readonly offset: number
  readonly line: number
  /** The fixed pieces of the test's name. Computed text goes between them. */
  readonly name: readonly string[]
}

export function outline(text: string): Statement[] {
  const lineOf = (offset: number) => lineAt(text, offset)
  const toStatements = (nodes: readonly Node[], blockStart: number): Statement[] =>
    nodes.map((node, i) => {
      const gap = text.slice(nodes[i - 1]?.end ?? blockStart, node.start)
      // A comment at the end of a line is about that line.
      const comments = /(?<=^|\n\s*)\/[/*].*/s.exec(gap)?.[0] ?? ''
      const children = bodiesOf(node, text).flatMap((body) =>
        toStatements(body.type === 'BlockStatement' ? body.body : [body], body.start),
      )
      const call = children.length === 0 ? namedCallOf(node, nodes) : null
      return {
        firstLine: lineOf(node.start - comments.length),
        lastLine: lineOf(node.end),
        children,
        declares: /^(Function|Variable)/.test(node.type) ? declaredName(node) : null,
        call: call && { ...call, offset: node.start, line: lineOf(node.start) },
      }
    })
  return toStatements(parseSync('test.ts', text).program.body, 0)
}

export function callsIn(statements: readonly Statement[]): NamedCall[] {
  return statements.flatMap(({ call, children }) => call ?? callsIn(children))
}

function bodiesOf(node: Node, text: string): Node[] {
  if (node.type === 'BlockStatement') return [node]
  if (isLoop(node)) return [node.body]
  if (node.type === 'IfStatement')
    return node.alternate ? [node.consequent, node.alternate] : [node.consequent]
  const call = callOf(node)
  return call && isGroup(call, text)
    ? call.arguments.flatMap((each) => functionBody(each) ?? [])
    : []
}

function namedCallOf(
  node: Node,
  siblings: readonly Node[],
): Pick<NamedCall, 'callee' | 'isTest' | 'name'> | null {
  const call = callOf(node)
  if (call?.callee.type !== 'Identifier') return null
  const [name, ...rest] = call.arguments
  // A scenario's body may be defined elsewhere.
  const isTest = call.callee.name === 'scenario' || rest.some(functionBody)
  const pieces = name ? piecesOf(initializerOf(name, siblings)) : []
  return { callee: call.callee.name, isTest, name: pieces }
}

function functionBody(node: Node): Node | null {
  return isFunction(node) ? (node as FunctionNode).body : null
}

/** A loop often puts a long name in a variable first. */
function initializerOf(node: Node, siblings: readonly Node[]): Node {
  if (node.type !== 'Identifier') return node
  const variable = siblings
    .flatMap((each) => (each.type === 'VariableDeclaration' ? each.declarations : []))
    .find(({ id }) => id.type === 'Identifier' && id.name === node.name)
  return variable?.init ?? node
}

function piecesOf(name: Node): string[] {
  if (name.type === 'Literal') return [String(name.value)]
  if (name.type !== 'TemplateLiteral') return ['', '']
  return name.quasis.map(({ value }) => value.cooked ?? '')
}
