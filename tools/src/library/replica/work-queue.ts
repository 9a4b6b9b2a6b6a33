/**
 * Hashing or copying a large state in one go would stop the heartbeats, and cause an
 * election. So that work runs in slices. The state must stand still meanwhile, so committed
 * entries wait in the same queue: Raft doesn't care how soon an entry is applied.
 */
import type { Clock } from '../../../../part7/src/messages.ts'

/** How long the queue may hold one turn of the event loop. */
const SLICE_MS = 5

/** Work that yields wherever it may be interrupted. */
export type Steps<T = void> = Generator<void, T>

export class WorkQueue {
  private readonly clock: Clock
  /** Each takes one step, and returns whether it's done. */
  private readonly tasks: (() => boolean)[] = []
  private isWorking = false
  /** Null until the queue has worked in this turn. */
  private sliceEnd: number | null = null

  constructor(clock: Clock) {
    this.clock = clock
  }

  /** @param isUrgent for work on the state of the entry that is being applied. */
  run<T>(steps: Iterator<void, T>, { isUrgent = false } = {}): Promise<T> {
    return new Promise((resolve, reject) => {
      this.tasks[isUrgent ? 'unshift' : 'push'](() => {
        try {
          const step = steps.next()
          if (!step.done) return false
          resolve(step.value)
        } catch (error) {
          reject(error)
        }
        return true
      })
      this.work()
    })
  }

  /** Calls a function at once, unless other work is ahead of it. */
  inTurn(call: () => void, onError: (error: Error) => void): void {
    if (this.tasks.length === 0 && !this.isWorking) call()
    else this.run({ next: () => ({ value: call(), done: true }) }).catch(onError)
  }

  /** Blocks until the queue is empty. */
  finish(): void {
    this.work(Number.POSITIVE_INFINITY)
  }

  private work(until = this.endOfSlice()): void {
    if (this.isWorking) return
    this.isWorking = true
    while (this.tasks.length > 0 && this.clock.now() < until) {
      const task = this.tasks.shift() as () => boolean
      if (!task()) this.tasks.unshift(task)
    }
    this.isWorking = false
  }

  private endOfSlice(): number {
    if (this.sliceEnd !== null) return this.sliceEnd
    this.clock.setTimeout(() => {
      this.sliceEnd = null
      if (this.tasks.length > 0) this.work()
    }, 0)
    this.sliceEnd = this.clock.now() + SLICE_MS
    return this.sliceEnd
  }
}

export function runToEnd<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}

/** Also returns the ms that the steps took, without the time between them. */
export function* timed<T>(steps: Steps<T>): Steps<[result: T, tookMs: number]> {
  const cpuBefore = process.cpuUsage()
  let tookMs = 0
  for (;;) {
    const startedAt = performance.now()
    const step = steps.next()
    tookMs += performance.now() - startedAt
    if (step.done) {
      // A stalled process says nothing about the state's size.
      const { user, system } = process.cpuUsage(cpuBefore)
      return [step.value, Math.min(tookMs, (user + system) / 1000)]
    }
    yield
  }
}
