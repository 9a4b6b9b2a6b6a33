/** Matches the real start of a line in our logs, `go test -json` and `go test -v`. */
const BEGINNING = /\{"(?=.*"(?:test|Action)":)|=== RUN |\d\d:\d\d:\d\d(?:\.\d+)? \[/

/** In characters. Real prefixes are much shorter. */
const LONGEST = 300
/** In characters. A JSON line mentions its test name early. */
const LOOKED_AT = 2000

/**
 * Indentation, a file name, or text with a digit, `|` or `>` that ends in a separator.
 */
const PREFIX = /^(?:\s*|[^"{}]*[\d|>][^"{}]*[\s:>|\]]|[^\s"{}]+:)$/

/**
 * Strips the prefix that another program added to each line, such as a CI timestamp, a
 * container name, a line number or a `> ` quote marker. It learns the prefix from lines
 * whose real start it recognizes, so it needs no list of such programs.
 */
export class Prefix {
  private pattern: RegExp | null = null
  /** Set once a line starts with no prefix, which means that no line has one. */
  private isAbsent = false

  remove(line: string): string {
    if (this.isAbsent) return line
    const rest = this.pattern === null ? line : line.replace(this.pattern, '')
    if (rest !== line) return rest
    const at = BEGINNING.exec(line.slice(0, LOOKED_AT))?.index ?? -1
    if (at === 0) this.isAbsent = this.pattern === null
    const prefix = line.slice(0, at)
    if (at <= 0 || at > LONGEST || !PREFIX.test(prefix)) return line
    this.pattern = patternOf(prefix)
    return line.slice(at)
  }
}

/** Matches the prefix with any numbers. Empty lines may lack the spaces at its end. */
function patternOf(prefix: string): RegExp {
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
