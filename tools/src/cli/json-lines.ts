const [QUOTE, COMMA, BACKSLASH] = [34, 44, 92]
const [OPENING_BRACKET, CLOSING_BRACKET] = [91, 93]
const [OPENING_BRACE, CLOSING_BRACE] = [123, 125]
const [NEWLINE, SPACE] = [10, 32]

/**
 * Matches the start of an array, as `jq -s` prints it, or of a pretty-printed object.
 */
const SPREAD = /^\ufeff?\s*(?:\[\s*\{|\{\s*\n)\s*"/

/**
 * Puts each object on a line of its own, if the file is a JSON array or has objects that
 * span several lines. Any other text is left alone.
 */
export async function* objectPerLine(
  source: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let spread: Spread | null = null
  let isFirst = true
  for await (const bytes of source) {
    if (isFirst && SPREAD.test(bytes.toString('utf8', 0, 100))) spread = new Spread()
    isFirst = false
    yield spread ? spread.gather(bytes) : bytes
  }
}

class Spread {
  private depth = 0
  private isText = false
  private isEscaped = false

  /** Strips whitespace between tokens and ends each top-level object with a newline. */
  gather(bytes: Buffer): Buffer {
    const gathered = Buffer.allocUnsafe(2 * bytes.length)
    let length = 0
    for (const byte of bytes) {
      if (!this.isKept(byte)) continue
      gathered[length++] = byte
      if (byte === CLOSING_BRACE && this.depth === 0) gathered[length++] = NEWLINE
    }
    return gathered.subarray(0, length)
  }

  private isKept(byte: number): boolean {
    if (this.isText) {
      if (byte === QUOTE && !this.isEscaped) this.isText = false
      this.isEscaped = byte === BACKSLASH && !this.isEscaped
      return true
    }
    if (byte <= SPACE) return false
    if (byte === QUOTE) this.isText = true
    const isOfArray =
      byte === COMMA || byte === OPENING_BRACKET || byte === CLOSING_BRACKET
    if (this.depth === 0 && isOfArray) return false
    if (byte === OPENING_BRACE || byte === OPENING_BRACKET) this.depth += 1
    if (byte === CLOSING_BRACE || byte === CLOSING_BRACKET) this.depth -= 1
    return true
  }
}
