/** Splits a test's body into steps. Blocks are entered, but callbacks are not. */
import type { Node } from 'oxc-parser'
import { isFunction, nameOf } from '../../../base/source/syntax-tree.ts'
import type { FunctionNode } from './test-bodies.ts'

export interface Step {
  /** An expression, a declaration, a `throw`, or a whole loop without braces. */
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
  /** The innermost loop around it, or the one whose head it is. */
  readonly loop: Loop | null
  readonly isCleanup: boolean
}

interface Loop {
  readonly node: Node & { readonly body: Node }
  /** Where its labels start. They must stay directly in front of it. */
  readonly start: number
}

interface Context extends Pick<Step, 'loop' | 'isCleanup'> {
  readonly catchBlocks: Node[]
}

export function findSteps({ body }: FunctionNode): {
  steps: Step[]
  catchBlocks: Node[]
} {
  const catchBlocks: Node[] = []
  const steps = stepsOfBody(body, { loop: null, isCleanup: false, catchBlocks })
  return { steps, catchBlocks }
}

/** An arrow function's body may be a bare expression. */
function stepsOfBody(body: Node, context: Context): Step[] {
  return body.type === 'BlockStatement'
    ? stepsOf(body, context)
    : stepsOfExpression(body, body, context)
}

function stepsOf(
  node: Node | null | undefined,
  context: Context,
  start = node?.start ?? 0,
): Step[] {
  switch (node?.type) {
    case 'BlockStatement':
      return node.body.flatMap((each) => stepsOf(each, context))
    case 'ExpressionStatement':
      return stepsOfExpression(node.expression, node, context)
    case 'ThrowStatement':
      return [toStep(node, node, 'statement', context)]
    case 'ReturnStatement':
      return node.argument ? stepsOfExpression(node.argument, node, context) : []
    case 'VariableDeclaration':
      return node.declarations.some(({ init }) => init && !isFunction(init))
        ? [toStep(node, node, 'initializer', context)]
        : []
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
      if (node.handler) context.catchBlocks.push(node.handler.body)
      return [
        ...stepsOf(node.block, context),
        ...stepsOf(node.handler?.body, context),
        ...stepsOf(node.finalizer, { ...context, isCleanup: true }),
      ]
    case 'LabeledStatement':
      return stepsOf(node.body, context, start)
    case 'ForStatement':
    case 'WhileStatement':
    case 'DoWhileStatement':
      return stepsOfLoop({ node, start }, node.test, context)
    case 'ForInStatement':
    case 'ForOfStatement':
      return stepsOfLoop({ node, start }, node.right, context)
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
function stepsOfLoop(loop: Loop, head: Node | null, outer: Context): Step[] {
  const { node } = loop
  const { body } = node
  if (body.type === 'ExpressionStatement' || body.type === 'EmptyStatement')
    return [toStep(node, node, 'statement', outer)]
  const context = { ...outer, loop }
  const steps = stepsOf(body, context)
  if (!head) return steps
  return node.type === 'DoWhileStatement'
    ? [...steps, toStep(head, head, 'condition', context)]
    : [toCondition(head, node, body, context), ...steps]
}

/** Whether a step is what a `for … of` with braces iterates over. */
export function isIterated({ node, loop }: Step): boolean {
  return loop?.node.type === 'ForOfStatement' && loop.node.right === node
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
  { loop, isCleanup }: Context,
): Step {
  return { node, start, end, use, loop, isCleanup }
}
