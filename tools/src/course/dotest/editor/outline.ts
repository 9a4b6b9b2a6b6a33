/** Finds the statements of a test file that define its tests, without running it. */
import { type CallExpression, type Node, parseSync } from 'oxc-parser'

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

const RUNS_CALLBACK = /^(describe|suite)\b|\.forEach$/

export function outline(text: string): Statement[] {
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)]
  const lineOf = (offset: number) => lineStarts.findLastIndex((at) => at <= offset) + 1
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
        declares: declaredName(node),
        call: call && { ...call, offset: node.start, line: lineOf(node.start) },
      }
    })
  return toStatements(parseSync('test.ts', text).program.body, 0)
}

export function callsIn(statements: readonly Statement[]): NamedCall[] {
  return statements.flatMap(({ call, children }) => call ?? callsIn(children))
}

function bodiesOf(node: Node, text: string): Node[] {
  switch (node.type) {
    case 'BlockStatement':
      return [node]
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
      return [node.body]
    case 'IfStatement':
      return node.alternate ? [node.consequent, node.alternate] : [node.consequent]
  }
  const call = callOf(node)
  const isGroup = call && RUNS_CALLBACK.test(text.slice(call.start, call.callee.end))
  return isGroup ? call.arguments.flatMap((each) => functionBody(each) ?? []) : []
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

function declaredName(node: Node): string | null {
  if (node.type === 'FunctionDeclaration') return node.id?.name ?? null
  const id = node.type === 'VariableDeclaration' ? node.declarations[0]?.id : null
  return id?.type === 'Identifier' ? id.name : null
}

function callOf(node: Node): CallExpression | null {
  const inner = node.type === 'ExpressionStatement' ? node.expression : node
  return inner.type === 'CallExpression' ? inner : null
}

function functionBody(node: Node): Node | null {
  const isFunction =
    node.type === 'ArrowFunctionExpression' || node.type === 'FunctionExpression'
  return isFunction ? node.body : null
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
