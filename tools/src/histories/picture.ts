/**
 * The data for visualizing a history: each operation as a bar from invocation to return,
 * and the linearization that was found, with the state after each step.
 */
import { check, type Finding, MODELS, type ModelName } from './check.ts'
import type {
  Answer,
  Condition,
  History,
  Operation,
  Pair,
  StaleRead,
} from './history.ts'
import { whole } from './model.ts'
import type { Verdict } from './search.ts'

export type Outcome = 'done' | 'not done' | 'unknown' | 'stale'

export interface Bar {
  /** Position in `lanes`. */
  readonly lane: number
  /** The request (`asks`) and the response (`told`), abbreviated to fit on a bar. */
  readonly asks: string
  readonly told: string
  /** The unabbreviated description. */
  readonly detail: string
  readonly outcome: Outcome
  /** Positions in the history. There is no end when the outcome is unknown. */
  readonly from: number
  readonly to: number | null
  /** In ms, if the history has times. */
  readonly fromMs: number | null
  readonly toMs: number | null
}

/** One step of the linearization, with the state before and after it. */
export interface Step {
  readonly bar: number
  /** Its 1-based position in the linearization. */
  readonly number: number
  readonly before: string
  readonly after: string
}

export interface Picture {
  readonly title: string
  readonly verdict: Verdict
  /** Describes the picture in a sentence or two. */
  readonly summary: string
  readonly lanes: readonly string[]
  /** Sorted by invocation. */
  readonly bars: readonly Bar[]
  readonly steps: readonly Step[]
  /** The bars that cannot follow the last step, or that show an anomaly. */
  readonly stuck: readonly number[]
  /** The description of a stale read or version anomaly, if any. */
  readonly fault: string | null
  /** The operation that the violation contradicts. */
  readonly before: number | null
}

/** A longer history is cut down to its last bars, or to those around the violation. */
const MOST_BARS = 300
/** How many bars to keep after the violation. */
const BARS_BEHIND = 40

/** All keys share one picture if the combined search stays within these limits. */
const STEPS_FOR_ALL = 100_000
const OPERATIONS_FOR_ALL = 200

/** A history and its verdict. */
export interface CheckedHistory {
  readonly history: History
  readonly model: ModelName
  readonly found: Finding
}

export function pictureOf(
  title: string,
  { history, model, found }: CheckedHistory,
): Picture {
  const shown = ofAllKeys(history, model, found)
  const { operations, key, stuckAt, fault, verdict } = shown
  const steps = stepsOf(history, model, shown)
  const aside = asideOf(history, shown)
  const wrong = fault
    ? [fault.operation]
    : stuckAt.map((at) => operations[at] as Operation)
  const all = [...operations, ...aside].sort((a, b) => a.invokedAt - b.invokedAt)
  const visible = around(all, wrong)
  const numbers = new Map(visible.map((operation, i) => [operation, i]))
  const lanes = [...new Set(visible.map(({ process }) => process))]
  const numberOf = (operation: Operation) => numbers.get(operation) ?? -1
  const before = fault?.before ? numberOf(fault.before) : -1
  return {
    title,
    verdict,
    summary: summaryOf(history, shown, all.length - visible.length),
    lanes: lanes.sort((a, b) => Number(a) - Number(b)),
    bars: visible.map((operation) => barOf(operation, key, lanes, history)),
    steps: steps
      .map(({ operation, ...step }) => ({ ...step, bar: numberOf(operation) }))
      .filter(({ bar }) => bar !== -1),
    stuck: wrong.map(numberOf).filter((bar) => bar !== -1),
    fault: fault?.reason ?? null,
    before: before === -1 ? null : before,
  }
}

/**
 * Rechecks a small linearizable history without splitting, to draw all keys together.
 */
function ofAllKeys(history: History, model: ModelName, found: Finding): Finding {
  const isSmall = history.operations.length <= OPERATIONS_FOR_ALL
  const isRight = found.verdict === 'linearizable' || found.fault !== null
  if (found.key === null || !isRight) return found
  const limits = { deadline: Number.POSITIVE_INFINITY, maxSteps: STEPS_FOR_ALL }
  const together = isSmall && check(history, { model, split: false, limits })
  if (together && together.verdict !== 'unknown') return together
  if (found.fault?.rule !== 'Versions') return found
  // A version anomaly can span keys, so show every operation, with no linearization.
  return { ...found, key: null, operations: history.operations, longest: [] }
}

/** Replays the linearization to recover the state before and after each step. */
function stepsOf(history: History, name: ModelName, found: Finding) {
  const { operations, longest, key } = found
  const one = MODELS[name](history.operations)
  const model = key === null ? whole(one, history.initial) : one
  let state = model.initial(history.initial)
  return longest.map((at, i) => {
    const operation = operations[at] as Operation
    const before = model.tell(state)
    state = model.step(state as never, operation) as typeof state
    return { operation, number: i + 1, before, after: model.tell(state as never) }
  })
}

/** Operations outside the linearization: not done, unanswered reads, and stale reads. */
function asideOf({ others, staleReads }: History, { key, fault }: Finding): Operation[] {
  const isOfKey = (operation: Operation) => key === null || operation.key === key
  const life = fault && 'life' in fault.operation ? fault.operation.life : null
  const isOfLife = (read: StaleRead) => life !== null && read.life === life
  return [
    ...others.filter(isOfKey),
    ...staleReads.filter((read) => isOfLife(read) || isOfKey(read)),
  ]
}

/** Selects the operations leading up to the violation, and a few after it. */
function around(all: readonly Operation[], wrong: readonly Operation[]): Operation[] {
  const last = Math.max(...wrong.map((operation) => all.indexOf(operation)), -1)
  const end = last === -1 ? all.length : Math.min(all.length, last + BARS_BEHIND)
  return all.slice(Math.max(0, end - MOST_BARS), end)
}

function summaryOf(history: History, found: Finding, leftOut: number): string {
  const { verdict, key, fault, operations, longest, reason } = found
  const ofKey = key === null ? '' : ` on key ${JSON.stringify(key)}`
  const count = `${operations.length} operations${ofKey}`
  const rest = history.operations.length - operations.length
  const more = rest > 0 ? `, ${rest} on other keys` : ''
  const notAll = leftOut > 0 ? ` ${leftOut} operations are not shown.` : ''
  return `${count}${more}. ${sentence()}${notAll}`

  function sentence(): string {
    if (fault) return fault.reason
    if (verdict === 'unknown') return `The verdict is unknown: not enough ${reason}.`
    if (verdict === 'linearizable') {
      return 'In this order, each operation takes effect between its invocation and return, and every response is correct.'
    }
    return (
      `The longest valid order includes ${longest.length} of them. ` +
      'None of the operations that must come next can extend it.'
    )
  }
}

function barOf(
  operation: Operation | StaleRead,
  key: string | null,
  lanes: readonly string[],
  { times, others }: History,
): Bar {
  const { process, invokedAt, returnedAt, answer } = operation
  const isOpen = returnedAt === Number.POSITIVE_INFINITY
  const isNotDone = !isOpen && others.includes(operation)
  const outcome =
    'life' in operation ? 'stale' : isNotDone ? 'not done' : isOpen ? 'unknown' : 'done'
  const to = isOpen ? null : returnedAt
  return {
    lane: lanes.indexOf(process),
    asks: askedOf(operation, key, SHORT),
    told: outcome === 'not done' ? 'not done' : toldOf(operation, answer, SHORT),
    detail: detailOf(operation, outcome),
    outcome,
    ...{ from: invokedAt, to },
    fromMs: times[invokedAt] ?? null,
    toMs: to === null ? null : (times[to] ?? null),
  }
}

/** Maximum value lengths, in characters. */
const SHORT = 12
const LONG = 400

function askedOf(operation: Operation, key: string | null, length: number): string {
  const { f, value, condition } = operation
  const isRead = f === 'get' || f === 'read'
  const words = [
    f,
    key === null || key !== operation.key ? operation.key : '',
    isRead || f === 'list' || value == null ? '' : quoted(value, length),
    condition ? `if ${conditionIn(condition)}` : '',
  ]
  return words.filter(Boolean).join(' ')
}

function toldOf({ f }: Operation, answer: Answer | null, length: number): string {
  if (answer === null) return '?'
  if (answer.held === false) return 'condition failed'
  if (f === 'list') {
    const pairs = (answer.value ?? []) as readonly Pair[]
    const texts = pairs.map(([key, value]) => `${key} = ${quoted(value, length)}`)
    return texts.join(', ') || 'nothing'
  }
  return f === 'get' || f === 'read' ? quoted(answer.value, length) : 'done'
}

function detailOf(operation: Operation | StaleRead, outcome: Outcome): string {
  const { process, answer } = operation
  const asks = askedOf(operation, null, LONG)
  const by = `process ${process}: ${asks}`
  if (outcome === 'not done') return `${by}. It was definitely not done.`
  if (outcome === 'unknown') return `${by}. Its outcome is unknown.`
  const { version, previous } = answer ?? {}
  const facts = [
    toldOf(operation, answer, LONG),
    ...(version == null ? [] : [`version ${version}`]),
    ...(previous === undefined ? [] : [`previous value ${quoted(previous, LONG)}`]),
  ]
  const [server, life] = 'life' in operation ? (operation.life?.split('.') ?? []) : []
  const from =
    server === undefined ? '' : `, from server ${server} (incarnation ${life})`
  return `${by} → ${facts.join(', ')}${outcome === 'stale' ? `, stale${from}` : ''}`
}

/** Keeps the end of a long string, since the latest append is the most informative. */
function quoted(value: unknown, length: number): string {
  if (value === null || value === undefined) return 'nothing'
  if (typeof value !== 'string') return JSON.stringify(value)
  const text = value.length > length ? `…${value.slice(-length)}` : value
  return JSON.stringify(text)
}

function conditionIn(condition: Condition): string {
  if ('absent' in condition) return 'absent'
  return 'version' in condition
    ? `version ${condition.version}`
    : JSON.stringify(condition)
}
