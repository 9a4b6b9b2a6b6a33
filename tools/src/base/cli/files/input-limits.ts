import { UsageError } from '../exit.ts'

/** Size limits for one input, measured after decompression. */
export interface InputLimits {
  readonly maxBytes: number
  /** Every line counts, since even a blank one takes time to read. */
  readonly maxEvents: number
}

export const NO_LIMITS: InputLimits = { maxBytes: Infinity, maxEvents: Infinity }

/** The message continues a sentence such as "FILE cannot be read: ". */
export class InputLimitError extends UsageError {
  override readonly name = 'InputLimitError'

  constructor(limit: number, unit: string, option: string) {
    const amount = `${limit.toLocaleString('en-US')} ${unit}`
    super(`it exceeds the limit of ${amount}; raise the limit with ${option}`)
  }
}

/** Tracks how much of one input has been read, and throws InputLimitError at a limit. */
export class InputBudget {
  private readonly limits: InputLimits
  private eventCount = 0

  constructor(limits: InputLimits) {
    this.limits = limits
  }

  countEvents(count: number): void {
    const { maxEvents } = this.limits
    this.eventCount += count
    if (this.eventCount <= maxEvents) return
    throw new InputLimitError(maxEvents, 'events or lines', '--max-events')
  }

  async *countBytes(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
    const { maxBytes } = this.limits
    let bytes = 0
    for await (const chunk of source) {
      bytes += chunk.length
      if (bytes > maxBytes) throw new InputLimitError(maxBytes, 'bytes', '--max-bytes')
      yield chunk
    }
  }
}
