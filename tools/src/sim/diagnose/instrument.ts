/** Compiles the checks of `guard.ts` into a learner's code, keeping line numbers. */
import type { Node } from 'oxc-parser'
import {
  isLoop,
  nameOf,
  suspends,
  type Visit,
  walk,
} from '../../base/source/syntax-tree.ts'
import { type TextEdit, withEdits } from '../../base/source/text.ts'

/** A loop this short only counts its iterations, so it runs at full speed. */
const UNCHECKED_ITERATIONS = 16

/** The methods that schedule another event. */
const EVENT_KIND_BY_METHOD = new Map([
  ['setTimeout', 'timers'],
  ['requestVote', 'RPCs'],
  ['appendEntries', 'RPCs'],
  ['installSnapshot', 'RPCs'],
])

/**
 * The result needs `installGuard`. A file with a syntax error is left as it is, so that
 * the compiler reports the right column.
 *
 * @param file its name in reports.
 */
export function instrument(text: string, file: string): string {
  const edits = walk(text, file).flatMap((each) => [
    ...guardLoop(each),
    ...guardEvent(each),
  ])
  return withEdits(text, edits)
}

function guardLoop(visit: Visit): TextEdit[] {
  const { node } = visit
  if (!isLoop(node)) return []
  const guard = `__loop??=__raftGuard.loop(${siteKey(visit)},${suspends(node)})`
  const check = `if(++__count>=__next)__next=(${guard}).check(__count)`
  const counters = `let __count=0,__next=${UNCHECKED_ITERATIONS},__loop`
  return [
    { start: startWithLabels(visit), text: `{${counters};` },
    { start: node.body.start, text: `{${check};` },
    { start: node.body.end, text: '}' },
    { start: node.end, text: '}' },
  ]
}

/** A label must stay directly in front of its loop. */
function startWithLabels({ node, parent }: Visit): number {
  return parent?.node.type === 'LabeledStatement' ? startWithLabels(parent) : node.start
}

function guardEvent(visit: Visit): TextEdit[] {
  const { node } = visit
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression')
    return []
  const kind = EVENT_KIND_BY_METHOD.get(nameOf(node.callee.property) ?? '')
  const [firstArg] = node.arguments
  if (!kind || !firstArg || firstArg.type === 'SpreadElement') return []
  return [
    ...(kind === 'timers' ? watchTimer(visit, node.arguments) : []),
    {
      start: firstArg.start,
      text: `__raftGuard.countEvent(${siteKey(visit)},'${kind}',(`,
    },
    { start: firstArg.end, text: '))' },
  ]
}

function watchTimer(visit: Visit, args: readonly Node[]): TextEdit[] {
  const [callback, delay] = args
  if (!callback || !delay || args.length > 2) return []
  return [
    { start: callback.start, text: `...__raftGuard.watchTimer(${siteKey(visit)},this,` },
    { start: delay.end, text: ')' },
  ]
}

/** A string literal, which costs no allocation and can be the key of a map. */
function siteKey({ site }: Visit): string {
  return JSON.stringify(JSON.stringify(site()))
}
