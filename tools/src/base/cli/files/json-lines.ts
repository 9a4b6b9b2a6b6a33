const [QUOTE, COMMA, BACKSLASH] = [34, 44, 92]
const [OPENING_BRACKET, CLOSING_BRACKET] = [91, 93]
const [OPENING_BRACE, CLOSING_BRACE] = [123, 125]
const [NEWLINE, SPACE] = [10, 32]

/**
 * Matches the start of an array, as `jq -s` prints it, or of a pretty-printed object.
 */
const MULTILINE_JSON = /^\ufeff?\s*(?:\[\s*\{|\{\s*\n)\s*"/

/**
 * Puts each object on a line of its own, if the file is a JSON array or has objects that
 * span several lines. Any other text is left alone.
 */
export async function* toJsonLines(
  source: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let compactor: JsonCompactor | null = null
  let isFirst = true
  for await (const bytes of source) {
    if (isFirst && MULTILINE_JSON.test(bytes.toString('utf8', 0, 100)))
      compactor = new JsonCompactor()
    isFirst = false
    yield compactor ? compactor.compact(bytes) : bytes
  }
}

class JsonCompactor {
  private depth = 0
  private isInString = false
  private isEscaped = false

  /** Strips whitespace between tokens and ends each top-level object with a newline. */
  compact(bytes: Buffer): Buffer {
    const output = Buffer.allocUnsafe(2 * bytes.length)
    let length = 0
    for (const byte of bytes) {
      if (!this.shouldKeep(byte)) continue
      output[length++] = byte
      if (byte === CLOSING_BRACE && this.depth === 0) output[length++] = NEWLINE
    }
    return output.subarray(0, length)
  }

  private shouldKeep(byte: number): boolean {
    if (this.isInString) {
      if (byte === QUOTE && !this.isEscaped) this.isInString = false
      this.isEscaped = byte === BACKSLASH && !this.isEscaped
      return true
    }
    // Zeros aren't whitespace: they may stand where a crash lost some objects.
    if (byte <= SPACE) return byte === 0
    if (byte === QUOTE) this.isInString = true
    const isArraySyntax =
      byte === COMMA || byte === OPENING_BRACKET || byte === CLOSING_BRACKET
    if (this.depth === 0 && isArraySyntax) return false
    if (byte === OPENING_BRACE || byte === OPENING_BRACKET) this.depth += 1
    if (byte === CLOSING_BRACE || byte === CLOSING_BRACKET) this.depth -= 1
    return true
  }
}
