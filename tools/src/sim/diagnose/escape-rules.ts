/** What counts as an escape from the simulator, and what to write instead. */
import type { Node } from 'oxc-parser'
import {
  fieldsAt,
  isAwait,
  isDeclaration,
  isInInitializer,
  isRelativeImport,
  nameOf,
  suspends,
  type Visit,
} from '../../base/source/syntax-tree.ts'
import type { Escape } from './diagnosis.ts'
import type { ParsedSources } from './harmless.ts'

interface Rule {
  /** Follows "METHOD uses NAME,". */
  readonly why: string
  readonly fix: string
  readonly isDeferring: boolean
}

const REAL_TIMER = 'a real timer, which never fires in virtual time'
const TIMEOUT_RULE: Rule = {
  why: REAL_TIMER,
  fix: 'Use the injected clock: this.clock.setTimeout(() => { … }, ms)',
  isDeferring: true,
}
const INTERVAL_RULE: Rule = {
  ...TIMEOUT_RULE,
  fix: `Use the injected clock, and set the timer again each time it fires:
  private tickTimer: unknown
  private tick(): void {
    this.tickTimer = this.clock.setTimeout(() => this.tick(), ms)
    …
  }`,
}
const CLEAR_RULE: Rule = {
  why: 'which cannot cancel a timer of the injected clock',
  fix: 'Use the injected clock: this.clock.clearTimeout(timer)',
  isDeferring: true,
}
const DEFERRED_RULE: Rule = {
  why: 'which runs its callback outside the simulated event',
  fix: 'Use the injected clock: this.clock.setTimeout(() => { … }, 0)',
  isDeferring: true,
}
const TIME_RULE: Rule = {
  why: 'the real time, which ignores virtual time and differs on every run',
  fix: 'Use the injected clock: this.clock.now()',
  isDeferring: false,
}
export const TIME_FIX_WITHOUT_NOW = `This part's Clock has only timers.
To act after a delay: this.clock.setTimeout(() => { … }, ms)
To log the virtual time of an event: console.log('a message')`
const RANDOM_RULE: Rule = {
  why: 'which ignores the seed, so no run can be replayed',
  fix: 'Use the injected generator: this.random()',
  isDeferring: false,
}
const AWAIT_RULE: Rule = {
  why: 'but Raft code must handle each event to the end, without promises',
  fix: `Pass a callback, and check in it that the role and term are still the same:
  instead of  const reply = await call(peer, args); …
  write       peer.requestVote(args, (reply) => { … })
  instead of  await sleep(ms); …
  write       this.clock.setTimeout(() => { … }, ms)
docs/part1.md explains why our servers never await.`,
  isDeferring: true,
}

const RULES_BY_GLOBAL: ReadonlyMap<string, Rule> = new Map([
  ['setTimeout', TIMEOUT_RULE],
  ['setInterval', INTERVAL_RULE],
  ['clearTimeout', CLEAR_RULE],
  ['clearInterval', CLEAR_RULE],
  ['setImmediate', DEFERRED_RULE],
  ['queueMicrotask', DEFERRED_RULE],
  ['process.nextTick', DEFERRED_RULE],
  ['Date.now', TIME_RULE],
  ['new Date', TIME_RULE],
  ['performance.now', TIME_RULE],
  ['process.hrtime', TIME_RULE],
  ['Math.random', RANDOM_RULE],
  ['crypto.getRandomValues', RANDOM_RULE],
  ['crypto.randomInt', RANDOM_RULE],
  ['randomInt', RANDOM_RULE],
])

interface EscapeOptions {
  /** True for the service, whose handlers can return promises. */
  readonly mayAwait: boolean
  /** Whether the part's Clock has `now`. */
  readonly hasNow: boolean
}

export function escapesIn(
  sources: ParsedSources,
  file: string,
  { mayAwait, hasNow }: EscapeOptions,
): Escape[] {
  const visits = sources.visitsOf(file)
  const shadowed = new Set(visits.flatMap(declaredName))
  const escapes = visits.flatMap((visit) => {
    const asyncKeyword = mayAwait ? null : promiseUse(visit.node)
    const name = asyncKeyword ?? globalUse(visit, shadowed)
    const rule = asyncKeyword ? AWAIT_RULE : RULES_BY_GLOBAL.get(name ?? '')
    if (!rule) return []
    const site = visit.site()
    const { why, isDeferring } = rule
    const fix = adaptFix(
      rule === TIME_RULE && !hasNow ? TIME_FIX_WITHOUT_NOW : rule.fix,
      visit,
    )
    const problem = `${site.method} uses ${name}, ${why}`
    const heading = asyncKeyword ? 'The event loop' : 'Election timeouts'
    const isHarmless = sources.isHarmless(visit)
    return [{ ...site, fix, isDeferring, isHarmless, problem, heading }]
  })
  // One line may use the same thing twice.
  const keyOf = (each: Escape): string => each.line + each.problem + each.isHarmless
  return [...new Map(escapes.map((each) => [keyOf(each), each])).values()]
}

/** The advice must compile where it is given, and `this.clock` isn't available everywhere. */
function adaptFix(fix: string, visit: Visit): string {
  const name = fix.includes('this.random') ? 'random' : 'clock'
  const field = fieldsAt(visit)
    .map(({ key }) => nameOf(key))
    .find((each) => each === name || each === `#${name}`)
  if (!field)
    return `${fix.replaceAll(`this.${name}`, name)}\nPass in the \`${name}\` that ConsensusModule gets in its options.`
  const note = isInInitializer(visit)
    ? `\nDo that in the constructor, after it sets this.${field}.`
    : ''
  return fix.replaceAll(`this.${name}`, `this.${field}`) + note
}

function promiseUse(node: Node): string | null {
  if (isAwait(node)) return 'await'
  if ('async' in node && node.async && node.body && !suspends(node.body)) return 'async'
  const isThen = node.type === 'MemberExpression' && nameOf(node.property) === 'then'
  return isThen ? 'then' : null
}

/** The dotted name of the global that the node refers to, if it does. */
function globalUse(
  { node, parent }: Visit,
  shadowed: ReadonlySet<string>,
): string | null {
  if (!parent || !isEvaluated(node, parent.node)) return null
  const isNoArgNew = node.type === 'NewExpression' && node.arguments.length === 0
  const path = dottedName(isNoArgNew ? node.callee : node)
  if (path === null || shadowed.has(path.split('.')[0] ?? '')) return null
  const name = path.replace(/^(globalThis|global|window|timers)\./, '')
  return isNoArgNew ? `new ${name}` : name
}

/** False for keys, types and imports, and for a default that the simulator overrides. */
function isEvaluated(node: Node, parent: Node): boolean {
  if (/^(TS(?!As|NonNull|Satisfies)|Import)/.test(parent.type)) return false
  if (parent.type === 'MemberExpression') return parent.object === node
  if (parent.type === 'Property') return parent.value === node
  if ('key' in parent && parent.key === node) return false
  const hasDefault = ['LogicalExpression', 'AssignmentPattern'].includes(parent.type)
  return !hasDefault || node.type === 'NewExpression'
}

function dottedName(node: Node): string | null {
  if (node.type !== 'MemberExpression') return nameOf(node)
  const object = dottedName(node.object)
  return object && `${object}.${nameOf(node.property)}`
}

/** A variable, parameter or function of the file's own. It hides the global. */
function declaredName(visit: Visit): string[] {
  const { node, parent } = visit
  if (node.type !== 'Identifier' || !isDeclaration(visit)) return []
  const isImport = parent?.node.type.startsWith('Import')
  return !isImport || isRelativeImport(visit) ? [node.name] : []
}
