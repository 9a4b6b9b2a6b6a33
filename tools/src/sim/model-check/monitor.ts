/** Detects inputs that the model checker does not control. */

export const INCONCLUSIVE_REASONS = {
  clock: 'the code reads the clock, and the search does not model time',
  random: 'the code uses random numbers that the search does not enumerate',
  async: 'the code uses promises or global timers, which the search cannot schedule',
  shared:
    'the same inputs gave different results; look for module-level or static state',
  startup: 'a server sends messages at startup, which the search does not deliver',
  noLeader: 'no leader is ever elected within these bounds',
  unconfirmed: 'the search found a violation that the simulator does not reproduce',
  time: 'the time limit was reached',
  memory: 'the memory limit was reached',
} as const

export class NondeterminismMonitor {
  /** Why the search cannot be exhaustive, or null. */
  reason: string | null = null
  /** Whether even a counterexample would be unreliable. */
  aborted = false
  private undoActions: (() => void)[] = []

  note(kind: keyof typeof INCONCLUSIVE_REASONS): void {
    if (this.aborted) return
    this.aborted = kind === 'async' || kind === 'shared' || kind === 'startup'
    if (this.aborted || this.reason === null) this.reason = INCONCLUSIVE_REASONS[kind]
  }

  /** Runs synchronous work with the global clocks, timers and randomness intercepted. */
  watch<T>(work: () => T): T {
    this.install()
    try {
      return work()
    } finally {
      this.uninstall()
    }
  }

  /** Runs the caller's own code in the middle of `watch`. */
  unwatched(work: () => void): void {
    const wasWatching = this.undoActions.length > 0
    this.uninstall()
    work()
    if (wasWatching) this.install()
  }

  private install(): void {
    this.intercept(Date, 'now', 'clock', () => 0)
    this.intercept(performance, 'now', 'clock', () => 0)
    this.intercept(globalThis, 'Date', 'clock')
    this.intercept(Math, 'random', 'random', () => 0)
    for (const name of ['getRandomValues', 'randomUUID']) {
      this.intercept(crypto, name, 'random')
    }
    this.intercept(Promise.prototype, 'then', 'async')
    this.intercept(globalThis, 'Promise', 'async')
    for (const name of ['setTimeout', 'setInterval', 'setImmediate', 'queueMicrotask']) {
      this.intercept(globalThis, name, 'async', () => 0)
    }
    const nodeProcess = Reflect.get(globalThis, 'process')
    if (!nodeProcess?.hrtime) return
    this.intercept(nodeProcess.hrtime, 'bigint', 'clock')
    this.intercept(nodeProcess, 'hrtime', 'clock')
  }

  private uninstall(): void {
    for (const restore of this.undoActions) restore()
    this.undoActions = []
  }

  private intercept(
    owner: object,
    name: string,
    kind: keyof typeof INCONCLUSIVE_REASONS,
    replacement?: () => number,
  ): void {
    const original = Reflect.get(owner, name)
    if (typeof original !== 'function') return
    const proxy = new Proxy(original, {
      apply: (target, self, args) => {
        this.note(kind)
        return Reflect.apply(replacement ?? target, self, args)
      },
      construct: (target, args) => {
        this.note(kind)
        return Reflect.construct(target, args)
      },
    })
    Reflect.set(owner, name, proxy)
    this.undoActions.push(() => Reflect.set(owner, name, original))
  }
}
