/** The client's side of a session. The servers' side is in sessions.ts. */
import { type OperationNumber, WINDOW } from '../sessions.ts'

/** Assigns a session's sequence numbers, and limits how many are in flight. */
export class Session {
  readonly client: number
  private last = 0
  /** The sequence numbers in flight, in order. */
  private readonly open = new Set<number>()
  /** Operations waiting for room in the window, in arrival order. */
  private readonly waiting = new Set<() => void>()

  constructor(client: number) {
    this.client = client
  }

  /**
   * Returns the next sequence number. Waits until the servers have room to cache another
   * response, or until the caller aborts.
   */
  async begin(signal: AbortSignal): Promise<number> {
    if (this.freeSlots > 0 || signal.aborted) return this.next()
    return new Promise((resolve) => {
      const begin = () => {
        signal.removeEventListener('abort', begin)
        this.waiting.delete(begin)
        resolve(this.next())
      }
      this.waiting.add(begin)
      signal.addEventListener('abort', begin)
    })
  }

  end(serial: number): void {
    this.open.delete(serial)
    for (const begin of this.waiting) {
      if (this.freeSlots <= 0) return
      begin()
    }
  }

  /** The operation's ID on the wire. Each retry carries the latest acknowledgment. */
  number(serial: number): OperationNumber {
    return [this.client, serial, this.acknowledged]
  }

  private next(): number {
    this.last += 1
    this.open.add(this.last)
    return this.last
  }

  /** How many more operations may be in flight. */
  private get freeSlots(): number {
    return WINDOW - (this.last - this.acknowledged)
  }

  /** All operations up to this sequence number have finished. */
  private get acknowledged(): number {
    const [oldest = this.last + 1] = this.open
    return oldest - 1
  }
}
