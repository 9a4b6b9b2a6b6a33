import type { Logger } from 'pino'
import type { TestLogLine } from '../../base/testlog/event.ts'
import type { ChangeRecorder } from './change-recorder.ts'

type Line = Partial<TestLogLine>

/**
 * The loggers of a run's servers and clients, which keep causes ahead of their effects.
 *
 * A service responds from inside `apply`, and only when that returns can its server say
 * that the entry is applied. The same goes for a read that waited for a snapshot. So a
 * response's line waits for that one, at most until the event ends. The message itself is
 * not delayed.
 */
export class NodeLogs {
  private readonly root: Logger
  private readonly isOver: () => boolean
  private responder: ChangeRecorder | null = null
  private readonly heldLines: (() => void)[] = []
  /** A learner may trace an entry first. That line waits to see if the store skips it. */
  private earlyApply: (() => void) | null = null

  /** @param isOver whether a line only comes from shutting the run down. */
  constructor(root: Logger, isOver: () => boolean) {
    this.root = root
    this.isOver = isOver
  }

  child(bindings: object, recorder: ChangeRecorder | null = null): Logger {
    const logger = this.root.child(bindings)
    if (!this.root.isLevelEnabled('info')) return logger
    const info = logger.info.bind(logger) as (...args: unknown[]) => void
    logger.info = (first: unknown, ...rest: unknown[]) => {
      const line = first as Line | null
      if (!line?.event) info(first, ...rest)
      else if (this.isOver()) info({ ...line, teardown: true }, ...rest)
      else
        this.add(line, recorder, () =>
          info(recorder?.markIfSkipped(line) ?? line, ...rest),
        )
    }
    return logger
  }

  /** Call this when an entry has reached the state machine. */
  afterApply(): void {
    if (this.earlyApply) this.flush()
  }

  /** Writes the waiting responses, after any applies that their server didn't trace. */
  flush(): void {
    const { responder } = this
    if (!responder) return
    this.responder = null
    this.earlyApply?.()
    this.earlyApply = null
    responder.recordApplies()
    for (const write of this.heldLines.splice(0)) write()
  }

  private add(line: Line, recorder: ChangeRecorder | null, write: () => void): void {
    const { event, rpc } = line
    const isResponse =
      recorder !== null &&
      rpc?.args?.outcome === 'done' &&
      (event === 'send' || recorder === this.responder)
    const isCause = !this.earlyApply && (event === 'apply' || event === 'snapshot')
    if (recorder !== this.responder || !(isResponse || isCause)) this.flush()
    recorder?.beforeLine(line)
    if (isResponse) {
      this.responder = recorder
      this.heldLines.push(write)
    } else if (recorder?.isEarlyApply(line)) {
      this.responder = recorder
      this.earlyApply = write
    } else {
      write()
      this.flush()
    }
  }
}
