import { styleText } from 'node:util'

type Style = Parameters<typeof styleText>[0]

/** Whether to color stdout. */
export const color = showsColor(process.stdout, process.env)

export function say(text: string): void {
  process.stdout.write(`${printable(text)}\n`)
}

/** Reports an error on stderr. */
export function complain(text: string): void {
  process.stderr.write(`${printable(text)}\n`)
}

/**
 * Keeps untrusted text from controlling the terminal. Control characters are replaced
 * with visible symbols, except for newlines, tabs and our own color codes.
 */
function printable(text: string): string {
  return text.replace(CONTROLS, (found) => {
    if (found.length > 1)
      return color ? found : printable(found.slice(0, 1)) + found.slice(1)
    const code = found.charCodeAt(0)
    return code < 0x20 ? String.fromCharCode(PICTURES + code) : '\ufffd'
  })
}

/** The codes that `colorize` emits, control characters, and bidirectional overrides. */
const CONTROLS =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the point
  /\u001b\[(?:1|2|22|3\d|90)m|(?![\n\t])[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu
/** The start of Unicode's Control Pictures block. */
const PICTURES = 0x2400

/** Styles the text if stdout supports color. */
export function paint(style: Style, text: string): string {
  return color ? styleText(style, text, { validateStream: false }) : text
}

/** Colors the added and removed lines of a diff. */
export function paintDiff(diff: string): string {
  const lines = diff.trimEnd().split('\n')
  return lines.map((line) => paint(styleOfDiff(line), line)).join('\n')
}

function styleOfDiff(line: string): Style {
  if (line.startsWith('---') || line.startsWith('+++')) return 'bold'
  if (line.startsWith('@@')) return 'cyan'
  if (line.startsWith('-')) return 'red'
  return line.startsWith('+') ? 'green' : 'reset'
}

/** Whether to color a stream. NO_COLOR and FORCE_COLOR override TTY detection. */
export function showsColor(
  stream: { readonly isTTY?: boolean },
  env: Readonly<Record<string, string | undefined>>,
): boolean {
  if (env.NO_COLOR) return false
  if (env.FORCE_COLOR) return env.FORCE_COLOR !== '0'
  return stream.isTTY === true && env.TERM !== 'dumb'
}
