/** The fields with which a test log shows the test's own statements. */

/** One execution of a statement. Values are text, as a debugger would print them. */
export interface TestStep {
  readonly line: number
  /** Only if the statement has several lines. */
  readonly lastLine?: number | undefined
  /** What the statement returned, or what it gave to `expect`. */
  readonly result?: string | undefined
  /** The arguments that the source only names, by expression. */
  readonly values?: Readonly<Record<string, string>> | undefined
  readonly status?: StepStatus | undefined
  /** How many of the log's preceding lines were written while the statement ran. */
  readonly events?: number | undefined
}

/**
 * - `pass`: it is a check, and it ran and held.
 * - `fail`: it threw the error that failed the test.
 * - `interrupted`: the run failed meanwhile, for a reason that lies elsewhere.
 * - `repeats`: it stands for the rounds of a loop that the log leaves out.
 */
const STATUSES = ['pass', 'fail', 'interrupted', 'repeats'] as const

export type StepStatus = (typeof STATUSES)[number]

/** The test's definition, and the function that is its body, if that is elsewhere. */
export interface TestSource {
  readonly file: string
  readonly excerpts: readonly Excerpt[]
}

export interface Excerpt {
  /** The number of the text's first line. */
  readonly line: number
  readonly text: string
}

/** Null if there is none, or if the field is a learner's own, as in `{ step: 3 }`. */
export function stepOf(logLine: object): TestStep | null {
  const { step } = logLine as { step?: unknown }
  if (typeof step !== 'object' || step === null) return null
  const { line, lastLine = line, events = 0, result = '', values, status } = Object(step)
  const isValid =
    [line, lastLine, events].every(Number.isInteger) &&
    [result, ...Object.values(values ?? {})].every(isString) &&
    (status === undefined || STATUSES.includes(status))
  return isValid ? (step as TestStep) : null
}

export function isTestSource(value: unknown): value is TestSource {
  const { file, excerpts } = Object(value)
  return (
    isString(file) &&
    Array.isArray(excerpts) &&
    excerpts.every((each) => Number.isInteger(each?.line) && isString(each.text))
  )
}

/** What follows a statement's text, such as `→ 3 (id = 1)`. */
export function describeStep(step: TestStep | null): string {
  const { result, values, status } = step ?? {}
  const named = Object.entries(values ?? {}).map(([name, text]) => `${name} = ${text}`)
  return [
    status === 'interrupted' && 'was still running',
    result && `→ ${result}`,
    named.length > 0 && `(${named.join(', ')})`,
  ]
    .filter(Boolean)
    .join(' ')
}

/** What precedes a statement's text. */
export function stepMark(step: TestStep | null | undefined): string {
  if (step?.status === 'pass') return '✓ '
  return step?.status === 'fail' ? '✕ ' : ''
}

/** A rule test may start server 0 several times over. The second one is `0#2`. */
export function instanceLabel(server: number, instance: number | undefined): string {
  return instance === undefined ? `${server}` : `${server}#${instance}`
}

function isString(value: unknown): boolean {
  return typeof value === 'string'
}
