/** Tells commands from their output, for the site's Copy button and for the docs' test. */

export interface ConsoleEntry {
  /** Without its prompt. It may have several lines. */
  readonly command: string
  readonly output: readonly string[]
  /** Where in the block the command begins, from 0. */
  readonly offset: number
}

export const PROMPT = '$ '

const OPENS_BODY = /(^|[\s;])(do|then|\{)$/
const CLOSES_BODY = /^\s*(done|fi|\})([\s;]|$)/
const CONTINUES = /(\\|\||&&)$/

/** Parses the lines of a `console` block, which must begin with a prompt. */
export function parseConsole(lines: readonly string[]): ConsoleEntry[] {
  if (!lines[0]?.startsWith(PROMPT))
    throw new Error(`a console block must begin with "${PROMPT}", not "${lines[0]}"`)
  const starts = lines.flatMap((line, i) => (line.startsWith(PROMPT) ? [i] : []))
  return starts.map((offset, i) => {
    const entry = lines.slice(offset, starts[i + 1])
    const output = entry.splice(commandLength(entry))
    return { command: entry.join('\n').slice(PROMPT.length), output, offset }
  })
}

/** Output may be indented too, so only the shell's syntax says where a command ends. */
function commandLength(lines: readonly string[]): number {
  let depth = 0
  for (const [i, line] of lines.entries()) {
    if (CLOSES_BODY.test(line)) depth -= 1
    if (OPENS_BODY.test(line) && !/^\s*elif /.test(line)) depth += 1
    if (depth <= 0 && !CONTINUES.test(line)) return i + 1
  }
  return lines.length
}
