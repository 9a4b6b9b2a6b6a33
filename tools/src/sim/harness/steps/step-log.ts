/**
 * Puts the rows for a test's statements among the other lines of its log.
 *
 * A statement's row belongs before the events that it causes, but should show its result.
 * So those events are held back until the statement ends, or until time moves on. If time
 * moves on first, the result gets a row at the end.
 */
import { url as inspectorUrl } from 'node:inspector'
import type { DestinationStream } from 'pino'
import type { TestLogLine } from '../../../base/testlog/event.ts'
import type { StepStatus, TestSource, TestStep } from '../../../base/testlog/step.ts'
import type { StepSite } from './sites.ts'
import type { StepValues } from './values.ts'

/** Holding more would grow the heap, which the guards take for an infinite loop. */
const MAX_HELD_LENGTH = 50_000
/** In real time, a statement has waited once it has taken this long. */
const REAL_INSTANT_MS = 5

const REPEATS_MESSAGE = 'the loop goes on, but its steps are not shown'

/** One execution of a statement. */
export interface Execution {
  readonly site: StepSite
  readonly values: StepValues
  /** It has run often enough to be left out of the log, unless it fails. */
  readonly isRepeat: boolean
}

interface Running extends Execution {
  startedAt: number
  /** Null once they have been written. */
  held: string[] | null
  heldLength: number
  /** Whether a line of the log marks where it began. */
  isAnnounced: boolean
  /** The lines written since it began. */
  eventCount: number
}

/** The log of one run. */
export interface LogTarget {
  readonly destination: DestinationStream
  readonly test: string
  readonly clock: { now(): number }
  readonly isRealTime: boolean
}

export class StepLog {
  private target: LogTarget | null = null
  /** A rule test's log only starts with its first server, so earlier rows wait here. */
  private readonly earlyRows: [message: string, step: TestStep][] = []
  private running: Running | null = null
  private source: TestSource | null = null
  private loggedSource: TestSource | null = null
  /** The line of the loop that the latest row says goes on; infinite after another row. */
  private repeatedLoop = Number.POSITIVE_INFINITY
  /** The statements that have had a row. */
  private readonly shown = new Set<StepSite>()
  /** At a breakpoint, the terminal must have every event so far. */
  private readonly maxHeldLength = inspectorUrl() ? 0 : MAX_HELD_LENGTH

  get isAttached(): boolean {
    return this.target !== null
  }

  /** @returns the stream for the run's logger, whose first line must be `test-start`. */
  attach(target: LogTarget): DestinationStream {
    let isStarted = false
    return {
      write: (line) => {
        if (!isStarted) this.start(target, line)
        else if (target === this.target) this.addEvent(target, line)
        else target.destination.write(line)
        isStarted = true
      },
    }
  }

  /** Call this before `test-end`. After a timeout, a statement may still be running. */
  detach(): void {
    this.end('interrupted')
    this.target = null
  }

  /** The next row will carry it. */
  setSource(source: TestSource): void {
    this.source = source
  }

  begin({ site, values, isRepeat }: Execution): void {
    // A spread would be most of the cost of a long loop.
    this.running = {
      site,
      values,
      isRepeat,
      startedAt: this.now(),
      held: [],
      heldLength: 0,
      isAnnounced: false,
      eventCount: 0,
    }
  }

  /** Ends the running statement, if there is one. */
  end(status?: StepStatus): void {
    const { running } = this
    if (!running) return
    const { site, values, isRepeat } = running
    const hasOutcome =
      status === 'fail' ||
      site.kind === 'check' ||
      (site.kind === 'value' && (isRepeat ? this.shown.has(site) : values.hasResult))
    if (running.held && !this.hasWaited(running)) {
      const isToldByEvents = this.markOwnEvents(running, true)
      const isShown =
        !isToldByEvents && (site.kind === 'action' || running.held.length > 0)
      if (hasOutcome || isShown) this.writeRow(running, running.startedAt, { status })
      this.writeHeld(running)
    } else {
      this.release(running)
      const { isAnnounced, eventCount } = running
      const events = isAnnounced || eventCount === 0 ? undefined : eventCount
      const isNews = hasOutcome && !(isAnnounced && status === 'interrupted')
      if (isNews || events) this.writeRow(running, this.now(), { status, events })
    }
    this.running = null
  }

  /** For a statement that has ended already, because a `finally` block ran after it. */
  blame(execution: Execution): void {
    this.writeRow(execution, this.now(), { status: 'fail' })
  }

  private start(target: LogTarget, firstLine: string): void {
    if (this.running && this.target) this.release(this.running)
    this.target = target
    this.loggedSource = null
    target.destination.write(firstLine)
    for (const [message, step] of this.earlyRows.splice(0))
      this.writeStep(this.now(), message, step)
    if (this.running) this.begin(this.running)
  }

  private addEvent({ destination }: LogTarget, line: string): void {
    const { running } = this
    if (running?.held && this.hasWaited(running)) this.release(running)
    if (running) running.eventCount += 1
    if (!running?.held) {
      destination.write(line)
      return
    }
    running.held.push(line)
    running.heldLength += line.length
    if (running.heldLength > this.maxHeldLength) this.release(running)
  }

  /** Stops waiting for a statement's result. */
  private release(running: Running): void {
    const { held, site, startedAt } = running
    if (!held) return
    // In virtual time, a fault takes no time, so this statement must do more than that.
    const mayBeFault = !this.hasWaited(running) || this.target?.isRealTime === true
    running.isAnnounced = this.markOwnEvents(running, mayBeFault)
    const isShown = site.kind === 'action' || (site.kind !== 'check' && held.length > 0)
    if (isShown && !running.isAnnounced) {
      this.writeRow(running, startedAt, { result: undefined })
      running.isAnnounced = true
    }
    this.writeHeld(running)
  }

  /**
   * A fault, or a client's request, says what its statement did. So it gets the line
   * number, in place of a second row. A helper function's fault doesn't say it all.
   *
   * @returns whether there was such an event.
   */
  private markOwnEvents(
    { held, site, isRepeat }: Running,
    mayBeFault: boolean,
  ): boolean {
    if (!held || isRepeat || site.methods.length === 0) return false
    let hasAny = false
    for (const [i, text] of held.entries()) {
      const line: TestLogLine = JSON.parse(text)
      const isFault = line.event === 'fault' && mayBeFault
      const isRequest = line.event === 'invoke' && site.methods.includes(`${line.f}`)
      if (!isFault && !isRequest) continue
      held[i] = this.serialize(line, linesOf(site))
      hasAny = true
      this.repeatedLoop = Number.POSITIVE_INFINITY
    }
    return hasAny
  }

  private writeHeld(running: Running): void {
    for (const line of running.held ?? []) this.target?.destination.write(line)
    running.held = null
  }

  private hasWaited({ site, startedAt }: Running): boolean {
    const elapsedMs = this.now() - startedAt
    if (!this.target?.isRealTime) return elapsedMs > 0
    return site.hasAwait && elapsedMs > REAL_INSTANT_MS
  }

  private writeRow(
    { site, values, isRepeat }: Execution,
    time: number,
    fields: Partial<TestStep>,
  ): void {
    const hasFailed = fields.status === 'fail'
    if (!isRepeat || hasFailed) {
      const step = { ...linesOf(site), ...values.describe(hasFailed), ...fields }
      this.writeStep(time, site.code, step)
      this.shown.add(site)
      this.repeatedLoop = Number.POSITIVE_INFINITY
    } else if (site.loopLine < this.repeatedLoop) {
      // Once a loop has been named, only a loop around it is news.
      const { events } = fields
      const step = { line: site.loopLine, status: 'repeats', events } as const
      this.writeStep(time, REPEATS_MESSAGE, step)
      this.repeatedLoop = site.loopLine
    }
  }

  private writeStep(time: number, msg: string, step: TestStep): void {
    if (!this.target) {
      this.earlyRows.push([msg, step])
      return
    }
    const { destination, test } = this.target
    const line = { level: 30, time, test, event: 'test-step', msg }
    destination.write(this.serialize(line, step))
  }

  private serialize(line: object, step: TestStep): string {
    const testSource = this.source === this.loggedSource ? undefined : this.source
    this.loggedSource = this.source
    return `${JSON.stringify({ ...line, step, testSource })}\n`
  }

  private now(): number {
    return this.target?.clock.now() ?? 0
  }
}

function linesOf({ line, lastLine }: StepSite): TestStep {
  return lastLine === line ? { line } : { line, lastLine }
}
