/** Matches the real start of a line in our logs, `go test -json` and `go test -v`. */
const LINE_START = /\{"(?=.*"(?:test|Action)":)|=== RUN |\d\d:\d\d:\d\d(?:\.\d+)? \[/

/** In characters. Real prefixes are much shorter. */
const MAX_PREFIX_LENGTH = 300
/** In characters. A JSON line mentions its test name early. */
const SEARCH_LENGTH = 2000

/**
 * Indentation, a file name, or text with a digit, `|` or `>` that ends in a separator.
 */
const PLAUSIBLE_PREFIX = /^(?:\s*|[^"{}]*[\d|>][^"{}]*[\s:>|\]]|[^\s"{}]+:)$/

/**
 * Strips the prefix that another program added to each line, such as a CI timestamp, a
 * container name, a line number or a `> ` quote marker. It learns the prefix from lines
 * whose real start it recognizes, so it needs no list of such programs.
 */
export class PrefixStripper {
  private pattern: RegExp | null = null
  /** Set once a line starts with no prefix, which means that no line has one. */
  private hasNoPrefix = false

  remove(line: string): string {
    if (this.hasNoPrefix) return line
    const rest = this.pattern === null ? line : line.replace(this.pattern, '')
    if (rest !== line) return rest
    const start = LINE_START.exec(line.slice(0, SEARCH_LENGTH))?.index ?? -1
    if (start === 0) this.hasNoPrefix = this.pattern === null
    const prefix = line.slice(0, start)
    if (start <= 0 || start > MAX_PREFIX_LENGTH || !PLAUSIBLE_PREFIX.test(prefix))
      return line
    this.pattern = prefixPattern(prefix)
    return line.slice(start)
  }
}

/** Matches the prefix with any numbers. Empty lines may lack the spaces at its end. */
function prefixPattern(prefix: string): RegExp {
  const words = prefix.trimEnd()
  const source = words
    .replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&')
    .replace(/\d+/g, '\\d+')
    // GitLab marks lines of stdout with an O, and lines of stderr with an E.
    .replace(/\\d\+[OE]$/, '\\d+[OE]')
    .replace(/^\s+/, '\\s*')
    .replace(/(?!^)\s+/g, '\\s+')
  return new RegExp(`^${source}(?:${prefix.slice(words.length)}|$)`)
}
