/** Decides whether a step acts or checks, and which of its values are worth showing. */
import type { CallExpression, Node, VariableDeclarator } from 'oxc-parser'
import { childrenOf, isFunction, nameOf } from '../../../base/source/syntax-tree.ts'
import type { StepKind } from '../../../sim/harness/steps/sites.ts'
import { quotedBy, quoteOf } from './quoted.ts'
import { isIterated, type Step } from './statements.ts'

/** Such as `checkCommitted` and `expectHealthy`, but not `checkpoint`. */
const CHECK_NAME = /^(check|expect|assert)([A-Z]|$)/
/** Expressions whose value can't be read off the source. */
const OPAQUE = /^(Identifier|(Member|Chain|Binary|Conditional|Logical)Expression)$/

export interface StepAnalysis {
  readonly kind: StepKind
  /** The expressions that throw unless a check holds, each with its `await`. */
  readonly checks: readonly Node[]
  /** What the step gives to `expect`, or else what it computes. */
  readonly result: Node | null
  /** For a destructured call, which gets no marker: code for the variables' values. */
  readonly variables: string | null
  /** Whether that call is a check. */
  readonly isDestructuredCheck: boolean
  /** The arguments that the source only names. */
  readonly named: readonly Node[]
  readonly comparedFields: readonly string[] | null
  readonly methods: readonly string[]
}

export function analyzeStep(step: Step): StepAnalysis {
  const nodes = evaluatedNodes(step.node)
  const quoted = [
    ...nodes.flatMap(quotedBy),
    ...(isIterated(step) ? quoteOf(step.node) : []),
  ]
  const mayMark = (node: Node): boolean => !quoted.includes(node)
  const calls = nodes.filter((node) => node.type === 'CallExpression')
  const matcher = calls.find(expectOf)
  const checks = outermost(calls.filter(isCheck))
  const [subject] = (matcher && expectOf(matcher)?.arguments) ?? []
  const result = subject ?? (step.use === 'condition' ? null : computedBy(step.node))
  const withAwait = (call: Node): Node =>
    nodes.find((node) => node.type === 'AwaitExpression' && node.argument === call) ??
    call
  const throwing = checks.filter(mustThrow).map(withAwait)
  const { id, init } = soleDeclarator(step.node) ?? {}
  const isUnmarked = id && init === result && result && !mayMark(result)
  return {
    // The head of a `for … of` begins again in every round, but checks only once.
    kind: checks.length > 0 && !isIterated(step) ? 'check' : kindOf(step, nodes),
    checks: throwing.filter(mayMark),
    result: result && result.type !== 'SpreadElement' && mayMark(result) ? result : null,
    variables: isUnmarked ? valuesOf(id) : null,
    isDestructuredCheck: Boolean(isUnmarked && throwing.includes(result)),
    named: calls
      .flatMap((call): readonly Node[] =>
        // A variable as the second argument of `expect` says which case this is.
        isExpect(call) ? call.arguments.slice(1).filter(nameOf) : call.arguments,
      )
      .filter(isOpaque)
      .sort((a, b) => a.start - b.start),
    comparedFields: matcher ? comparedFields(matcher) : null,
    methods: calls.flatMap(({ callee }) => propertyOf(callee) ?? []),
  }
}

/** Parents come before their children. A callback may run at any time, so it is left out. */
function evaluatedNodes(node: Node): Node[] {
  return isFunction(node) ? [] : [node, ...childrenOf(node).flatMap(evaluatedNodes)]
}

/** In `expect(h.checkSingleLeader()).rejects`, the outer check decides what should happen. */
function outermost(checks: readonly CallExpression[]): CallExpression[] {
  return checks.filter((inner) =>
    checks.every((outer) => outer === inner || !evaluatedNodes(outer).includes(inner)),
  )
}

function kindOf({ node, use }: Step, nodes: readonly Node[]): StepKind {
  const hasCall = nodes.some(isCallOrAwait)
  if (use === 'statement') return hasCall || nodes.some(setsField) ? 'action' : 'quiet'
  const value = use === 'initializer' && computedBy(node)
  if (!value) return 'quiet'
  // A list's `map` or `filter` only prepares what a later step uses.
  const isListMethod =
    value.type === 'CallExpression' && value.arguments.some(isFunction)
  return isListMethod ? 'quiet' : 'value'
}

function soleDeclarator(node: Node): VariableDeclarator | undefined {
  const isSole = node.type === 'VariableDeclaration' && node.declarations.length === 1
  return isSole ? node.declarations[0] : undefined
}

/** `{ term, id }` for `{ term, leaderId: id = 0 }`, and `[b]` for `[, b]`. */
function valuesOf(pattern: Node): string {
  const namesIn = (node: Node): string[] => {
    if (node.type === 'Identifier') return [node.name]
    if (node.type === 'Property') return namesIn(node.value)
    if (node.type === 'AssignmentPattern') return namesIn(node.left)
    return node.type.startsWith('TS') ? [] : childrenOf(node).flatMap(namesIn)
  }
  const names = namesIn(pattern).join()
  return pattern.type === 'ArrayPattern' ? `[${names}]` : `{${names}}`
}

function isCallOrAwait({ type }: Node): boolean {
  return /^(Call|New|Await|Chain)Expression$/.test(type)
}

function setsField(node: Node): boolean {
  return node.type === 'AssignmentExpression' && node.left.type === 'MemberExpression'
}

function computedBy(node: Node): Node | null {
  const init = soleDeclarator(node)?.init
  if (init) return computedBy(init)
  if (node.type === 'AssignmentExpression') return computedBy(node.right)
  if (node.type === 'ExpressionStatement') return computedBy(node.expression)
  if (node.type.endsWith('Statement') && 'body' in node)
    return computedBy(node.body as Node)
  return isCallOrAwait(node) ? node : null
}

function isOpaque(node: Node): boolean {
  const isTemplate = node.type === 'TemplateLiteral' && node.expressions.length > 0
  const isNamed = (OPAQUE.test(node.type) || isTemplate) && nameOf(node) !== 'undefined'
  return isNamed && !evaluatedNodes(node).some(({ type }) => type === 'CallExpression')
}

function isCheck(call: CallExpression): boolean {
  const { callee } = call
  const owner = callee.type === 'MemberExpression' ? nameOf(callee.object) : null
  // `console.assert` only prints.
  if (isExpect(call) || owner === 'console') return false
  if (expectOf(call) || owner === 'assert') return true
  return CHECK_NAME.test(propertyOf(callee) ?? nameOf(callee) ?? '')
}

/** `expect.soft` goes on after a failure, and `h?.checkNoLeader()` may not run at all. */
function mustThrow(call: CallExpression): boolean {
  const isSoft = propertyOf(expectOf(call)?.callee) === 'soft'
  return !isSoft && !isOptional(call)
}

function isOptional(node: Node): boolean {
  if (node.type === 'CallExpression') return node.optional || isOptional(node.callee)
  return node.type === 'MemberExpression' && (node.optional || isOptional(node.object))
}

/** Whether this is `expect(…)`, `expect.soft(…)` or `expect.poll(…)`, without a matcher. */
function isExpect({ callee }: CallExpression): boolean {
  if (callee.type !== 'MemberExpression') return nameOf(callee) === 'expect'
  return (
    nameOf(callee.object) === 'expect' && /^(soft|poll)$/.test(`${propertyOf(callee)}`)
  )
}

/** For a matcher such as `expect(x).not.toBe(1)`, the `expect(x)` at its start. */
function expectOf({ callee }: CallExpression): CallExpression | null {
  let node: Node = callee
  while (node.type === 'MemberExpression') node = node.object
  return node.type === 'CallExpression' && isExpect(node) ? node : null
}

function comparedFields({
  callee,
  arguments: [expected],
}: CallExpression): string[] | null {
  if (propertyOf(callee) !== 'toMatchObject' || expected?.type !== 'ObjectExpression')
    return null
  const names = expected.properties.map((each) =>
    each.type === 'Property' && !each.computed ? nameOf(each.key) : null,
  )
  return names.every((name) => name !== null) ? names : null
}

function propertyOf(node: Node | undefined): string | null {
  return node?.type === 'MemberExpression' && !node.computed
    ? nameOf(node.property)
    : null
}
