import type { Logger } from 'pino'
import { nestFields } from '../../base/testlog/details.ts'
import { isKnownEvent, type TestLogLine } from '../../base/testlog/event.ts'
import type { ChangeRecorder } from './change-recorder.ts'

type Line = Partial<TestLogLine>

export const LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const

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
    logger.info = ((line: Line, ...rest: unknown[]) => {
      const write = () => info(recorder?.markIfSkipped(line) ?? line, ...rest)
      if (this.isOver()) info({ ...line, teardown: true }, ...rest)
      else if (isKnownEvent(line.event)) this.add(line, recorder, write)
      else write()
    }) as Logger['info']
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

/** Keeps a learner's fields apart. A line from `trace` has the `server`'s true state. */
export function serverLogger(
  logger: Logger,
  server: () => { readonly term: unknown; readonly role: unknown } | null,
  bindings: object = {},
): Logger {
  const log = (level: string, ...args: unknown[]): unknown => {
    const fields = Object(args[0]?.constructor === Object ? args.shift() : {})
    const write = (line: object) => Reflect.apply(logger.info, logger, [line, ...args])
    const { event, ...others } = fields
    const { term, role, ...rest } = others
    const now = server() ?? { term, role }
    const isTrue = role === now.role && Object.is(term, now.term)
    const isTraced = isTrue && 'term' in fields && 'role' in fields
    if (isTraced && isKnownEvent(event))
      return write({ event, term, role, ...nestFields(event, rest) })
    // A learner's line gets no term or role, since it may catch them halfway changed.
    if (typeof event !== 'string' || (isKnownEvent(event) && event !== 'note'))
      return write({ event: level, customFields: { ...bindings, ...fields } })
    const own = isTraced ? (rest.customFields ?? rest) : others
    return write({ event, customFields: { ...bindings, ...own } })
  }
  const child = (more: object) => serverLogger(logger, server, { ...bindings, ...more })
  const methods = Object.fromEntries(LEVELS.map((name) => [name, log.bind(null, name)]))
  return Object.assign(Object.create(logger), methods, { child })
}
