/** Backpressure: calls wait their turn, within limits on their number, size and time. */
import pLimit from 'p-limit'
import { NotDone } from '../../../../part7/src/client.ts'
import { WINDOW } from '../../../../part7/src/sessions.ts'

const MAX_CALLS = 10_000
/** The total length of their commands, in characters. */
const MAX_LENGTH = 64_000_000
/** Just under a call's own deadline, so that the queue empties when one times out. */
const MAX_WAIT_MS = 9_000

export class CallQueue {
  private readonly limit = pLimit(WINDOW)
  private calls = 0
  private length = 0

  /** @throws NotDone if the call never gets its turn. */
  async run<T>(length: number, call: () => Promise<T>): Promise<T> {
    if (this.calls >= MAX_CALLS || this.length + length > MAX_LENGTH)
      throw new NotDone('too many calls are waiting; await some before you make more')
    const deadline = performance.now() + MAX_WAIT_MS
    this.calls += 1
    this.length += length
    try {
      return await this.limit(() => {
        if (performance.now() < deadline) return call()
        throw new NotDone('it timed out behind earlier calls')
      })
    } finally {
      this.calls -= 1
      this.length -= length
    }
  }
}
