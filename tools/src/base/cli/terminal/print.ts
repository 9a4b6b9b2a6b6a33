import { stripVTControlCharacters } from 'node:util'
import { applyStyle, STYLE_CODE, type Style } from './styles.ts'
import { wrapText } from './wrap.ts'

/** Whether to color stdout. */
export const useColor = supportsColor(process.stdout, process.env)

/** The number of terminal rows that we have filled. */
let rowCount = 0

/** Prints text. In a terminal, it wraps at words. */
export function printLine(text: string): void {
  write(process.stdout, fitToTerminal(text))
}

/** Prints text that wraps in its own column, to the right of the label. */
export function printRow(label: string, text: string): void {
  const column = stripVTControlCharacters(label).length
  write(process.stdout, fitToTerminal(label + text, column))
}

/** Prints without wrapping: JSON, CSV, or a label with its path, link or command. */
export function printVerbatim(text: string): void {
  write(process.stdout, escapeControls(text))
}

/** Reports an error on stderr. */
export function printError(text: string, column?: number): void {
  write(process.stderr, fitToTerminal(text, column, process.stderr))
}

/**
 * Escapes the text, and wraps it if the stream is a terminal.
 *
 * @param column where the first line continues; by default, at its indentation.
 */
export function fitToTerminal(
  text: string,
  column?: number,
  { columns }: NodeJS.WriteStream = process.stdout,
): string {
  const escaped = escapeControls(text)
  return columns ? wrapText(escaped, columns, column) : escaped
}

/**
 * @returns a function that tells whether the next line has since scrolled off a terminal's
 *   screen, or will after some more rows.
 */
export function markScreen(): (moreRows: number) => boolean {
  const start = rowCount
  return (moreRows) => rowCount - start + moreRows > (process.stdout.rows || Infinity)
}

function write(stream: NodeJS.WriteStream, text: string): void {
  stream.write(`${text}\n`)
  if (!stream.columns) return
  for (const { length } of stripVTControlCharacters(text).split('\n'))
    rowCount += Math.ceil(length / stream.columns) || 1
}

/**
 * Keeps untrusted text from controlling the terminal. Control characters are replaced
 * with visible symbols, except for newlines, tabs and our own color codes.
 */
function escapeControls(text: string): string {
  return text.replace(CONTROL_SEQUENCES, (match) => {
    if (match.length > 1)
      return useColor ? match : escapeControls(match.slice(0, 1)) + match.slice(1)
    const code = match.charCodeAt(0)
    return code < 0x20 ? String.fromCharCode(CONTROL_PICTURES_START + code) : '\ufffd'
  })
}

/** The codes that `colorize` emits, control characters, and bidirectional overrides. */
const CONTROL_SEQUENCES = new RegExp(
  String.raw`${STYLE_CODE}|(?![\n\t])[\p{Cc}\u202a-\u202e\u2066-\u2069]`,
  'gu',
)
/** The start of Unicode's Control Pictures block. */
const CONTROL_PICTURES_START = 0x2400

/** Styles the text if stdout supports color. */
export function colorize(style: Style, text: string): string {
  return useColor ? applyStyle(style, text) : text
}

/** Colors the added and removed lines of a diff. */
export function colorizeDiff(diff: string): string {
  const lines = diff.trimEnd().split('\n')
  return lines.map((line) => colorize(diffLineStyle(line), line)).join('\n')
}

function diffLineStyle(line: string): Style {
  if (line.startsWith('---') || line.startsWith('+++')) return 'bold'
  if (line.startsWith('@@')) return 'cyan'
  if (line.startsWith('-')) return 'red'
  return line.startsWith('+') ? 'green' : []
}

/** Whether to color a stream. NO_COLOR and FORCE_COLOR override TTY detection. */
export function supportsColor(
  stream: { readonly isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
): boolean {
  if (env.NO_COLOR) return false
  if (env.FORCE_COLOR) return env.FORCE_COLOR !== '0'
  return stream.isTTY === true && env.TERM !== 'dumb'
}
