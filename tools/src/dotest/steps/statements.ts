/** Splits a test's body into steps. Blocks are entered, but callbacks are not. */
import type { Node } from 'oxc-parser'
import { isFunction, nameOf } from '../../diagnose/syntax-tree.ts'
import type { FunctionNode } from './test-bodies.ts'

export interface Step {
  /** What the markers go around: an expression, or a whole loop without braces. */
  readonly node: Node
  /** The range of the source that its row shows. */
  readonly start: number
  readonly end: number
  /**
   * - `statement`: it runs for its effect.
   * - `initializer`: its value goes into a variable.
   * - `condition`: it is the head of an `if`, a `switch` or a loop.
   */
  readonly use: 'statement' | 'initializer' | 'condition'
  readonly outermostLoop: Node | null
  readonly isCleanup: boolean
}

type Context = Pick<Step, 'outermostLoop' | 'isCleanup'>

export function findSteps({ body }: FunctionNode): Step[] {
  return stepsOfBody(body, { outermostLoop: null, isCleanup: false })
}

/** An arrow function's body may be a bare expression. */
function stepsOfBody(body: Node, context: Context): Step[] {
  return body.type === 'BlockStatement'
    ? stepsOf(body, context)
    : stepsOfExpression(body, body, context)
}

function stepsOf(node: Node | null | undefined, context: Context): Step[] {
  switch (node?.type) {
    case 'BlockStatement':
      return node.body.flatMap((each) => stepsOf(each, context))
    case 'ExpressionStatement':
      return stepsOfExpression(node.expression, node, context)
    case 'ReturnStatement':
    case 'ThrowStatement':
      return node.argument ? stepsOfExpression(node.argument, node, context) : []
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ init }) =>
        init && !isFunction(init) ? toStep(init, node, 'initializer', context) : [],
      )
    case 'IfStatement':
      return [
        toCondition(node.test, node, node.consequent, context),
        ...stepsOf(node.consequent, context),
        ...stepsOf(node.alternate, context),
      ]
    case 'SwitchStatement':
      return [
        toCondition(node.discriminant, node, node.cases[0], context),
        ...node.cases
          .flatMap(({ consequent }) => consequent)
          .flatMap((each) => stepsOf(each, context)),
      ]
    case 'TryStatement':
      return [
        ...stepsOf(node.block, context),
        ...stepsOf(node.handler?.body, context),
        ...stepsOf(node.finalizer, { ...context, isCleanup: true }),
      ]
    case 'LabeledStatement':
      return stepsOf(node.body, context)
    case 'ForStatement':
    case 'WhileStatement':
    case 'DoWhileStatement':
      return stepsOfLoop(node, node.test, node.body, context)
    case 'ForInStatement':
    case 'ForOfStatement':
      return stepsOfLoop(node, node.right, node.body, context)
    default:
      return []
  }
}

/** `referenceOnly` runs its callback at once or not at all, like the block of an `if`. */
function stepsOfExpression(node: Node, shown: Node, context: Context): Step[] {
  const isBlock =
    node.type === 'CallExpression' && nameOf(node.callee) === 'referenceOnly'
  const [callback = null] = isBlock ? node.arguments : []
  return isFunction(callback)
    ? stepsOfBody((callback as FunctionNode).body, context)
    : [toStep(node, shown, 'statement', context)]
}

/** A loop without braces reads best as one step. */
function stepsOfLoop(loop: Node, head: Node | null, body: Node, outer: Context): Step[] {
  if (body.type === 'ExpressionStatement' || body.type === 'EmptyStatement')
    return [toStep(loop, loop, 'statement', outer)]
  const context = { ...outer, outermostLoop: outer.outermostLoop ?? loop }
  const steps = stepsOf(body, context)
  if (!head) return steps
  return loop.type === 'DoWhileStatement'
    ? [...steps, toStep(head, head, 'condition', context)]
    : [toCondition(head, loop, body, context), ...steps]
}

/** Its row shows the statement up to where the body begins. */
function toCondition(
  node: Node,
  statement: Node,
  body: Node | undefined,
  context: Context,
): Step {
  const shown = { start: statement.start, end: body?.start ?? statement.end }
  return toStep(node, shown, 'condition', context)
}

function toStep(
  node: Node,
  { start, end }: Pick<Node, 'start' | 'end'>,
  use: Step['use'],
  context: Context,
): Step {
  return { node, start, end, use, ...context }
}
