import { InputBudget, type InputLimits, NO_LIMITS } from './input-limits.ts'
import { toJsonLines } from './json-lines.ts'
import { decodeToUtf8 } from './utf8.ts'

const NEWLINE = 10
const CARRIAGE_RETURN = 13

/** Few enough for a batch's objects to die young, which makes them cheap to collect. */
const BATCH_LINES = 500

/** Far more than any program writes. Longer lines are skipped instead of buffered. */
export const MAX_LINE_BYTES = 16 * 1024 * 1024

/** A sentinel that stands in for a line over the limit. Compare it by identity. */
export const OVERSIZED_LINE = Buffer.from('too long')

/**
 * Yields batches of lines, without their line endings. It decompresses gzip, converts
 * UTF-16 to UTF-8, strips byte-order marks, and puts each object of a JSON array on its
 * own line. Only the current line is buffered.
 *
 * @throws UsageError if the file is corrupt, exceeds a limit, or isn't text.
 */
export async function* readLines(
  source: AsyncIterable<Buffer>,
  limits: InputLimits = NO_LIMITS,
): AsyncGenerator<Buffer[], void> {
  const partialLine = new PartialLine()
  const budget = new InputBudget(limits)
  const textChunks = withNewlines(budget.countBytes(decodeToUtf8(source)))
  for await (const bytes of toJsonLines(textChunks)) {
    let lines: Buffer[] = []
    let start = 0
    for (;;) {
      const end = bytes.indexOf(NEWLINE, start)
      if (end === -1) break
      const line = bytes.subarray(start, end)
      const fitsInChunk = partialLine.isEmpty && end - start <= MAX_LINE_BYTES
      lines.push(fitsInChunk ? stripBomAndCr(line) : partialLine.complete(line))
      start = end + 1
      if (lines.length < BATCH_LINES) continue
      budget.countEvents(lines.length)
      yield lines
      lines = []
    }
    partialLine.add(bytes.subarray(start))
    budget.countEvents(lines.length)
    if (lines.length > 0) yield lines
  }
  if (partialLine.isEmpty) return
  budget.countEvents(1)
  yield [partialLine.complete(Buffer.alloc(0))]
}

/** Some editors end lines with a carriage return alone. Elsewhere, it redraws a line. */
async function* withNewlines(
  source: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void> {
  let hasNewline = false
  let hasBareReturn = false
  for await (const bytes of source) {
    hasNewline ||= bytes.includes(NEWLINE)
    // A chunk's last byte may be the first half of a Windows line ending.
    hasBareReturn ||= !hasNewline && bytes.subarray(0, -1).includes(CARRIAGE_RETURN)
    yield hasBareReturn && !hasNewline
      ? Buffer.from(bytes.toString('latin1').replaceAll('\r', '\n'), 'latin1')
      : bytes
  }
}

/** Buffers a line that spans several chunks. */
class PartialLine {
  private chunks: Buffer[] = []
  private length = 0

  get isEmpty(): boolean {
    return this.length === 0
  }

  add(chunk: Buffer): void {
    if (chunk.length === 0) return
    this.length += chunk.length
    this.chunks.push(chunk)
    if (this.length > MAX_LINE_BYTES) this.chunks = []
  }

  /** Returns the completed line and resets the buffer. */
  complete(tail: Buffer): Buffer {
    const { chunks, length } = this
    this.chunks = []
    this.length = 0
    if (length + tail.length > MAX_LINE_BYTES) return OVERSIZED_LINE
    return stripBomAndCr(length > 0 ? Buffer.concat([...chunks, tail]) : tail)
  }
}

/** In concatenated files, any line can start with a byte-order mark. */
function stripBomAndCr(line: Buffer): Buffer {
  const hasBom = line[0] === 0xef && line[1] === 0xbb && line[2] === 0xbf
  const end = line[line.length - 1] === CARRIAGE_RETURN ? line.length - 1 : line.length
  return hasBom || end < line.length ? line.subarray(hasBom ? 3 : 0, end) : line
}
