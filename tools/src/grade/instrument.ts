/** Compiles the checks of `guard.ts` into the student's code, keeping line numbers. */
import { join } from 'node:path'
import { type Node, parseSync, visitorKeys } from 'oxc-parser'
import type { Site } from './runaway.ts'

const GUARD_MODULE = join(import.meta.dirname, 'guard.ts').replaceAll('\\', '/')

/** The methods that schedule another event. */
const EVENTS = new Map([
  ['setTimeout', 'timers'],
  ['requestVote', 'RPCs'],
  ['appendEntries', 'RPCs'],
  ['installSnapshot', 'RPCs'],
])

interface Insertion {
  readonly at: number
  readonly text: string
}

/** @param file relative to the exercise. */
export function instrument(text: string, file: string): string {
  const { program, errors } = parseSync(file, text)
  // The compiler reports syntax errors, and its columns must match the student's file.
  if (errors.length > 0) return text
  const sites: Site[] = []
  const insertions: Insertion[] = []
  const visit = (node: Node, method: string, labelStart: number | null): void => {
    const addSite = () => {
      const line = text.slice(0, node.start).split('\n').length
      return `__sites()[${sites.push({ method, file, line }) - 1}]`
    }
    // A label must stay directly in front of its loop.
    const start = labelStart ?? node.start
    insertions.push(...guardLoop(node, start, addSite), ...guardEvent(node, addSite))
    const name = functionName(node) ?? method
    for (const child of childrenOf(node)) {
      visit(child, name, node.type === 'LabeledStatement' ? start : null)
    }
  }
  visit(program, 'top-level code', null)
  if (sites.length === 0) return text
  const guarded = insertions
    .toSorted((a, b) => a.at - b.at)
    .reduceRight((code, { at, text }) => code.slice(0, at) + text + code.slice(at), text)
  // These declarations are hoisted, so they can follow the code.
  return `${guarded}
import * as __guard from ${JSON.stringify(GUARD_MODULE)}
var __siteList
function __sites() { return __siteList ??= ${JSON.stringify(sites)} }
`
}

function guardLoop(node: Node, start: number, addSite: () => string): Insertion[] {
  switch (node.type) {
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'WhileStatement':
    case 'DoWhileStatement': {
      const guard = `new __guard.LoopGuard(${addSite()}, ${suspends(node)})`
      return [
        { at: start, text: `{const __loop = ${guard};` },
        { at: node.body.start, text: '{__loop.tick();' },
        { at: node.body.end, text: '}' },
        { at: node.end, text: '}' },
      ]
    }
    default:
      return []
  }
}

function guardEvent(node: Node, addSite: () => string): Insertion[] {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression')
    return []
  const { property } = node.callee
  const kind = property.type === 'Identifier' && EVENTS.get(property.name)
  const [first] = node.arguments
  if (!kind || !first || first.type === 'SpreadElement') return []
  return [
    { at: first.start, text: `__guard.countEvent(${addSite()}, '${kind}', (` },
    { at: first.end, text: '))' },
  ]
}

function suspends(node: Node): boolean {
  if (node.type === 'AwaitExpression' || node.type === 'YieldExpression') return true
  if (node.type === 'ForOfStatement' && node.await) return true
  return !isFunction(node) && childrenOf(node).some(suspends)
}

function isFunction(node: Node | null): boolean {
  return node?.type.includes('Function') ?? false
}

/** @returns null unless the node defines a named function or method. */
function functionName(node: Node): string | null {
  switch (node.type) {
    case 'FunctionDeclaration':
      return nameOf(node.id)
    case 'VariableDeclarator':
      return isFunction(node.init) ? nameOf(node.id) : null
    case 'MethodDefinition':
    case 'PropertyDefinition':
      return isFunction(node.value) ? nameOf(node.key) : null
    default:
      return null
  }
}

function nameOf(key: Node | null): string | null {
  if (key?.type === 'PrivateIdentifier') return `#${key.name}`
  return key?.type === 'Identifier' ? key.name : null
}

function childrenOf(node: Node): Node[] {
  return (visitorKeys[node.type] ?? [])
    .flatMap((key): Node | Node[] => Reflect.get(node, key))
    .filter(Boolean)
}
