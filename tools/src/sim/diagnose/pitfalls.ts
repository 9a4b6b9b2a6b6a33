/** Classic pitfalls, mostly JavaScript's. They pass the type checker, and fail somewhere else. */
import type { Node } from 'oxc-parser'
import {
  fieldsAt,
  isInInitializer,
  nameOf,
  type Visit,
  walk,
} from '../../base/source/syntax-tree.ts'
import type { Diagnosis } from './diagnosis.ts'

type Advice = Pick<Diagnosis, 'problem' | 'fix'>
type Check = (visit: Visit, visits: readonly Visit[]) => Advice | null

export function pitfallsIn(text: string, file: string): Diagnosis[] {
  const visits = walk(text, file)
  return visits.flatMap((visit) =>
    CHECKS.flatMap((check) => check(visit, visits) ?? []).map(
      ({ problem, fix = '' }) => {
        const { method, line } = visit.site()
        return { file, line, problem: `${method} ${problem}`, fix }
      },
    ),
  )
}

const unboundMethod: Check = ({ node, parent }, visits) => {
  if (node.type !== 'MemberExpression' || node.object.type !== 'ThisExpression')
    return null
  const call = parent?.node
  // A later argument `this` binds it, as in forEach.
  if (call?.type !== 'CallExpression' || !call.arguments.includes(node)) return null
  if (call.arguments.at(-1)?.type === 'ThisExpression') return null
  const name = nameOf(node.property)
  const method = visits.find(
    ({ node }) =>
      node.type === 'MethodDefinition' &&
      node.kind === 'method' &&
      nameOf(node.key) === name,
  )?.node
  const isThisInMethod = ({ node }: Visit) =>
    method &&
    node.type === 'ThisExpression' &&
    method.start < node.start &&
    node.end < method.end
  if (!visits.some(isThisInMethod)) return null
  return {
    problem: `passes this.${name} as a callback, so it runs without its "this"`,
    fix: `Wrap it in an arrow function: (…) => this.${name}(…)`,
  }
}

const defaultSort: Check = ({ node }, visits) => {
  if (node.type !== 'CallExpression' || node.arguments.length > 0) return null
  if (!['sort', 'toSorted'].includes(methodCalled(node))) return null
  // Typed arrays do sort as numbers.
  if (visits.some(({ node }) => /\d+Array$/.test(nameOf(node) ?? ''))) return null
  return {
    problem:
      'sorts without a comparator, which compares numbers as text: 10 comes before 9',
    fix: 'For numbers, write .sort((a, b) => a - b)',
  }
}

const noEffect: Check = ({ node }) => {
  if (node.type !== 'ExpressionStatement') return null
  const problem = 'has a statement that does nothing'
  if (node.expression.type === 'MemberExpression') {
    return { problem, fix: 'To call a method, add parentheses.' }
  }
  const isComparison = node.expression.type === 'BinaryExpression'
  return isComparison ? { problem, fix: 'To change a value, assign it with =.' } : null
}

const discardedCopy: Check = ({ node }) => {
  const method = node.type === 'ExpressionStatement' ? methodCalled(node.expression) : ''
  if (!/^(concat|slice|filter|to(Sorted|Spliced|Reversed))$/.test(method)) return null
  return {
    problem: `discards the result of ${method}, which returns a new array and leaves the old one unchanged`,
    fix: 'To change an array in place, use a method such as push or splice.',
  }
}

const fieldReadTooEarly: Check = (visit) => {
  const { node } = visit
  if (node.type !== 'MemberExpression' || node.object.type !== 'ThisExpression')
    return null
  const name = nameOf(node.property)
  const field = fieldsAt(visit).find(({ key }) => nameOf(key) === name)
  if (!field || field.value || !isInInitializer(visit)) return null
  return {
    problem: `reads this.${name} before the constructor sets it`,
    fix: `Assign the field in the constructor, after this.${name}.`,
  }
}

const assignmentAsCondition: Check = (visit) => {
  const { node, parent } = visit
  if (node.type !== 'AssignmentExpression' || node.operator !== '=') return null
  // A second pair of parentheses shows that it is intended.
  if (parent?.node.type === 'ParenthesizedExpression' || !isCondition(visit)) return null
  return { problem: 'assigns in a condition', fix: 'To compare, write ===.' }
}

const positionAsCondition: Check = (visit, visits) => {
  if (!isCondition(visit)) return null
  const name = nameOf(visit.node)
  const declaration = visits.findLast(
    ({ node }) =>
      node.type === 'VariableDeclarator' &&
      node.end < visit.node.start &&
      nameOf(node.id) === name,
  )
  const isLocal = name && declaration?.site().method === visit.site().method
  const value =
    isLocal && declaration.node.type === 'VariableDeclarator'
      ? declaration.node.init
      : visit.node
  const searchMethod = methodCalled(value)
  if (!/^(find(Last)?Index|(lastI|i)ndexOf)$/.test(searchMethod)) return null
  return {
    problem: `tests the result of ${searchMethod} for truth, but 0 is a position and -1 is true`,
    fix: 'Compare it with -1, which means "not found".',
  }
}

const changedTiming: Check = ({ node }, visits) => {
  if (node.type !== 'VariableDeclarator' || nameOf(node.id) !== 'DEFAULT_TIMING')
    return null
  const numbers = visits.flatMap(({ node: inner }) =>
    inner.type === 'Literal' && node.start < inner.start && inner.end < node.end
      ? [Number(inner.value)]
      : [],
  )
  if (numbers.sort((a, b) => a - b).join() === '50,150,300') return null
  return {
    problem:
      'changes DEFAULT_TIMING, which the cluster scenarios and the explorer rely on',
    fix:
      'They allow small changes, but a big one can fail correct code. To rule that out,\n' +
      'restore electionTimeout: [150, 300] and heartbeatInterval: 50.',
  }
}

const CHECKS = [
  changedTiming,
  unboundMethod,
  defaultSort,
  noEffect,
  discardedCopy,
  fieldReadTooEarly,
  assignmentAsCondition,
  positionAsCondition,
]

function isCondition({ node, parent }: Visit): boolean {
  if (!parent) return false
  const outer = parent.node
  if (outer.type === 'UnaryExpression') return outer.operator === '!'
  if (outer.type === 'LogicalExpression')
    return outer.operator !== '??' && isCondition(parent)
  return outer.type !== 'SwitchCase' && 'test' in outer && outer.test === node
}

/** The name of the method that the node calls; empty for any other node. */
function methodCalled(node: Node | null): string {
  if (node?.type !== 'CallExpression' || node.callee.type !== 'MemberExpression')
    return ''
  return nameOf(node.callee.property) ?? ''
}
