/** Collects the values that a statement works with, without disturbing the test. */
import { inspect, types } from 'node:util'
import type { TestStep } from '../../../base/testlog/step.ts'
import type { StepSite } from './sites.ts'

/** A loop without braces is one statement, so an expression can have several values. */
const MAX_VALUES = 5
const MAX_LENGTH = 160
const MAX_DEPTH = 3
const MAX_ITEMS = 8
const MAX_STRING_LENGTH = 40

type Label = StepSite['labels'][number]

/** What one expression has evaluated to. */
interface Seen {
  latest: unknown
  /** In a loop without braces: the round that `latest` is from. */
  round: number
  readonly texts: (string | null)[]
}

export class StepValues {
  private readonly site: StepSite
  /** By index into the site's `labels`. */
  private readonly seen: (Seen | undefined)[] = []
  private round = 0

  constructor(site: StepSite) {
    this.site = site
  }

  /** @param isWanted false if only a failure would show it, which saves formatting it. */
  add(index: number, value: unknown, isWanted: boolean): void {
    const seen = this.seen[index] ?? { latest: value, round: 0, texts: [] }
    this.seen[index] = seen
    seen.latest = value
    seen.round = this.round
    if (!isWanted || seen.texts.length > MAX_VALUES) return
    // Formatted at once, since the statement may go on to change it.
    seen.texts.push(this.format(this.site.labels[index] ?? null, value))
  }

  endRound(): void {
    this.round += 1
  }

  get hasResult(): boolean {
    return this.seen[this.site.labels.indexOf(null)]?.texts.some(Boolean) ?? false
  }

  /** @param hasFailed leaves out the earlier rounds of a loop, which went well. */
  describe(hasFailed: boolean): Pick<TestStep, 'result' | 'values'> {
    const { labels } = this.site
    const texts = labels.map((label, i) => {
      const seen = this.seen[i]
      if (!seen || (hasFailed && seen.round < this.round)) return null
      if (!hasFailed || seen.texts.length === 1) return joinRounds(seen.texts)
      return this.format(label, seen.latest)
    })
    const result = texts[labels.indexOf(null)] ?? null
    const named = texts.flatMap((text, i) =>
      labels[i] === null || text === null || this.repeats(text, result)
        ? []
        : [[labels[i], text]],
    )
    const isResultNews = result !== null && (hasFailed || !this.repeats(result, null))
    return {
      result: isResultNews ? result : undefined,
      values: named.length > 0 ? Object.fromEntries(named) : undefined,
    }
  }

  /** An object or an array takes too much room to be shown twice in one row. */
  private repeats(text: string, result: string | null): boolean {
    return /^[[{]/.test(text) && (text === result || this.site.code.includes(text))
  }

  /** @returns null for a value that says nothing, or that isn't safe to look at. */
  private format(label: Label, value: unknown): string | null {
    if (!isPlainData(value, 0)) return null
    const { comparedFields, kind } = this.site
    if (value === undefined && label === null) return null
    const shown =
      label === null && kind === 'check' ? pick(value, comparedFields) : value
    const text = inspect(shown, {
      depth: MAX_DEPTH,
      breakLength: Number.POSITIVE_INFINITY,
      compact: true,
      maxArrayLength: MAX_ITEMS,
      maxStringLength: MAX_STRING_LENGTH,
    })
      // As the source writes an array. Strings stay as they are.
      .replace(/(['"`])(?:\\.|(?!\1).)*\1|\[ | \]/g, (match) => match.trim())
    return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text
  }
}

function joinRounds(texts: readonly (string | null)[]): string | null {
  if (texts.length === 0 || texts.includes(null)) return null
  if (texts.length > MAX_VALUES) return [...texts.slice(0, MAX_VALUES), '…'].join(' | ')
  return new Set(texts).size === 1 ? `${texts[0]}` : texts.join(' | ')
}

function pick(value: unknown, fields: readonly string[] | null): unknown {
  if (!fields || !(value instanceof Object)) return value
  return Object.fromEntries(fields.map((name) => [name, Reflect.get(value, name)]))
}

/**
 * Never runs a getter or a proxy. Nor does it touch a promise, because `unawaited.ts`
 * would take that for an `await`.
 */
function isPlainData(value: unknown, depth: number): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function'
  const members = membersOf(value)
  if (!members) return false
  return depth > MAX_DEPTH || members.every((each) => isPlainData(each, depth + 1))
}

/** The members that would be printed. Null unless this is a collection or a record. */
function membersOf(value: object): unknown[] | null {
  if (types.isProxy(value)) return null
  if (Array.isArray(value)) return value.slice(0, MAX_ITEMS)
  if (types.isSet(value) || types.isMap(value)) return [...value].slice(0, MAX_ITEMS)
  if (Object.getPrototypeOf(value) !== Object.prototype) return null
  const fields = Object.values(Object.getOwnPropertyDescriptors(value))
  return fields.every((field) => 'value' in field)
    ? fields.map((field) => field.value)
    : null
}
