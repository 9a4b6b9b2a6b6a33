import { styleText } from 'node:util'

type Style = Parameters<typeof styleText>[0]

/** Whether to color stdout. */
export const useColor = supportsColor(process.stdout, process.env)

export function printLine(text: string): void {
  process.stdout.write(`${escapeControls(text)}\n`)
}

/** Reports an error on stderr. */
export function printError(text: string): void {
  process.stderr.write(`${escapeControls(text)}\n`)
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
const CONTROL_SEQUENCES =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the point
  /\u001b\[(?:1|2|22|3\d|90)m|(?![\n\t])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu
/** The start of Unicode's Control Pictures block. */
const CONTROL_PICTURES_START = 0x2400

/** Styles the text if stdout supports color. */
export function colorize(style: Style, text: string): string {
  return useColor ? styleText(style, text, { validateStream: false }) : text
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
  return line.startsWith('+') ? 'green' : 'reset'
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
