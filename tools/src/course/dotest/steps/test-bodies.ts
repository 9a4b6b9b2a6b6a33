/** Finds the functions in a test file that are the bodies of its tests. */
import type { CallExpression, Node } from 'oxc-parser'
import {
  declaredName,
  isFunction,
  nameOf,
  type Visit,
} from '../../../base/source/syntax-tree.ts'

/** These define a test wherever they are called. */
const DEFINES_TEST = /^(test|it|scenario)\b/

export type FunctionNode = Node & { readonly body: Node }

export interface TestBody {
  readonly node: FunctionNode
  /** The code to show for it: the test's definition, or the function's declaration. */
  readonly excerpt: Node
  /** It only calls another function in this file, which counts as the body instead. */
  readonly delegates: boolean
}

/** Whether this is a call that runs its callback while the tests are being collected. */
export function isGroup(node: Node | undefined, text: string): boolean {
  return /^(describe|suite)\b|\.forEach$/.test(calleeOf(node, text))
}

function calleeOf(node: Node | undefined, text: string): string {
  return node?.type === 'CallExpression' ? text.slice(node.start, node.callee.end) : ''
}

export function findTestBodies(visits: readonly Visit[], text: string): TestBody[] {
  const declared = declaredFunctions(visits)
  const bodies = new Map<Node, TestBody>()
  const add = (node: FunctionNode, excerpt: Node): void => {
    if (bodies.has(node)) return
    const callee = declared.get(nameOf(soleCall(node)?.callee ?? null))
    bodies.set(node, { node, excerpt, delegates: callee !== undefined })
    if (callee) add(callee.node, callee.declaration)
  }
  for (const call of findTestCalls(visits, text)) {
    for (const argument of call.arguments.slice(1)) {
      // As in `scenario(name, 3, crashAll)` and `scenario(name, 3, sequentialPuts(30))`.
      const named = declared.get(nameOf(argument))
      const factory = argument.type === 'CallExpression' && nameOf(argument.callee)
      const maker = factory ? declared.get(factory) : undefined
      const made = maker && returnedFunction(maker.node)
      if (isFunction(argument)) add(argument as FunctionNode, call)
      else if (named) add(named.node, named.declaration)
      else if (maker && made) add(made, maker.declaration)
    }
  }
  return [...bodies.values()]
}

/**
 * The calls that may define a test. Any call that runs during collection may, since a file
 * can have its own wrapper around `test`. The call inside that wrapper is then left out.
 */
function findTestCalls(visits: readonly Visit[], text: string): CallExpression[] {
  const runsDuringCollection = ({ parent }: Visit): boolean =>
    !parent ||
    (runsDuringCollection(parent) &&
      (!isFunction(parent.node) || isGroup(parent.parent?.node, text)))
  const definitions = visits.filter((visit) => {
    const callee = calleeOf(visit.node, text)
    const isStatement = /^(ExpressionStatement|ArrowFunctionExpression)$/.test(
      `${visit.parent?.node.type}`,
    )
    if (!callee || !isStatement || isGroup(visit.node, text)) return false
    return DEFINES_TEST.test(callee) || runsDuringCollection(visit)
  })
  const wrappers = definitions
    .map(({ node }) => node as CallExpression)
    .filter((call) => call.arguments.slice(1).some(isFunction))
    .map(({ callee }) => nameOf(callee))
  return definitions
    .filter((visit) => !wrappers.includes(visit.site().method))
    .map(({ node }) => node as CallExpression)
}

interface Declared {
  readonly node: FunctionNode
  readonly declaration: Node
}

/** By name. A name that is declared twice is left out, since we don't resolve scopes. */
function declaredFunctions(visits: readonly Visit[]): Map<string | null, Declared> {
  const declared = new Map<string | null, Declared>()
  const seen = new Set<string | null>([null])
  for (const { node, parent } of visits) {
    const isVariable = parent?.node.type === 'VariableDeclarator'
    if (!isFunction(node) || !(node as FunctionNode).body) continue
    if (!isVariable && node.type !== 'FunctionDeclaration') continue
    const declaration = isVariable ? parent.node : node
    const name = declaredName(declaration)
    if (seen.has(name)) declared.delete(name)
    else declared.set(name, { node: node as FunctionNode, declaration })
    seen.add(name)
  }
  return declared
}

/** The call that is all there is to a function, with or without `await` or `return`. */
function soleCall({ body }: FunctionNode): CallExpression | null {
  const statements: readonly Node[] = body.type === 'BlockStatement' ? body.body : [body]
  let node: Node | null | undefined = statements.length === 1 ? statements[0] : null
  if (node?.type === 'ExpressionStatement') node = node.expression
  else if (node?.type === 'ReturnStatement') node = node.argument
  if (node?.type === 'AwaitExpression') node = node.argument
  return node?.type === 'CallExpression' ? node : null
}

function returnedFunction({ body }: FunctionNode): FunctionNode | null {
  const last = body.type === 'BlockStatement' ? body.body.at(-1) : body
  const value = last?.type === 'ReturnStatement' ? last.argument : last
  return value && isFunction(value) ? (value as FunctionNode) : null
}
