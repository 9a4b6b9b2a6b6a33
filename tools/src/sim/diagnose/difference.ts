/** Says what differs in a failed comparison. Vitest's message cuts each value short. */
import { stripVTControlCharacters } from 'node:util'

/** An error as Vitest reports it. */
interface ComparisonError {
  readonly message?: string
  readonly diff?: unknown
}

/** Longer expected and actual values are truncated in the summary. */
const MAX_VALUE_CHARS = 100

/** @returns undefined if there is no diff, or if the message has the values in full. */
export function describeDifference(error: ComparisonError): string | undefined {
  const lines = stripVTControlCharacters(String(error.diff ?? '')).split('\n')
  const values = lines.map((line) => line.replace(/^([-+]|Expected:|Received:) /, ''))
  const isInMessage = (value: string) =>
    /^(Expected|Received|)$/.test(value) ||
    error.message?.includes(value.replace(/^"(.*)"$/, "'$1'"))
  if (values.every(isInMessage)) return undefined
  // Vitest compares two one-line strings without a line diff.
  const strings = lines.filter((line) => /^(Expected|Received): /.test(line))
  return summarizeDiff(error) ?? (strings.map(truncate).join(', ') || undefined)
}

/** Condenses Vitest's diff to one line; null if it isn't a line diff. */
export function summarizeDiff({ diff }: ComparisonError): string | null {
  const [heading, , ...lines] = stripVTControlCharacters(String(diff ?? '')).split('\n')
  if (heading !== '- Expected') return null
  const [expected, received] = [joinDiffSide(lines, '-'), joinDiffSide(lines, '+')]
  const isOneSided = expected === '' || received === ''
  if (isOneSided || isScatteredListDiff(lines)) {
    const missing = expected && `missing: ${truncate(expected)}`
    const extra = received && `unexpected: ${truncate(received)}`
    return [missing, extra].filter(Boolean).join('; ') || null
  }
  return `expected ${truncate(expected)}, but got ${truncate(received)}`
}

/** The marked lines of one side, joined into one. Semicolons separate objects. */
function joinDiffSide(lines: readonly string[], sign: string): string {
  return lines
    .filter((line) => line.startsWith(`${sign} `))
    .map((line) => line.slice(1).trim().replace(/,$/, '').replaceAll('"', ''))
    .join(', ')
    .replaceAll(/, \}, \{, /g, '; ')
    .replace(/^\{, |^\}, \{, /, '')
    .replace(/, \}$|, \}, \{$/, '')
    .replaceAll(/([[{]), (?=\S)/g, '$1')
    .replaceAll(/, (?=[\]}])/g, '')
}

/** Whether list items differ in several places, so they can't be paired up. */
function isScatteredListDiff(lines: readonly string[]): boolean {
  const changedLines = lines.filter((line) => /^[-+] /.test(line))
  const signs = lines
    .map((line) => (changedLines.includes(line) ? line[0] : ' '))
    .join('')
  const isOnePlace = /^ *-+\++ *$/.test(signs)
  return !isOnePlace && !changedLines.some((line) => /[{}[\]]|": /.test(line))
}

function truncate(text: string): string {
  return text.length < MAX_VALUE_CHARS ? text : `${text.slice(0, MAX_VALUE_CHARS)}…`
}
