/** Prints a test log in the terminal: what changed, with the routine folded away. */

import {
  colorize,
  fitToTerminal,
  printVerbatim,
  useColor,
} from '../../../base/cli/terminal/print.ts'
import { describeCommand } from '../../../base/testlog/command.ts'
import { addedDetails } from '../../../base/testlog/details.ts'
import { describeMembers, entryMembers } from '../../../base/testlog/entry.ts'
import {
  isKnownEvent,
  type State,
  type TestLogLine,
} from '../../../base/testlog/event.ts'
import { parseJsonObject } from '../../../base/testlog/json.ts'
import { prettyLine, STEP_COLUMN } from '../../../base/testlog/pretty.ts'
import { type MatchedRequest, RequestIndex } from '../../../base/testlog/requests.ts'
import { instanceLabel, isTestSource, stepOf } from '../../../base/testlog/step.ts'
import { FloodLimit } from './flood-limit.ts'
import { Fold } from './fold.ts'
import { type Importance, type RatedEvent, RoutineDetector } from './routine.ts'

const columnHeader = (noun: string): string =>
  `       time  ${noun.padEnd(7)} role      term  what happens`

/** The column in which the events begin. */
const INDENT = ' '.repeat(columnHeader('').indexOf('what happens'))

/** Past these many lines, a test's client requests are folded too, and its details. */
const MAX_LINES = { client: 60, detail: 120 }
/** Bounds the memory that a long test takes. Half of the events are printed at once. */
const MAX_PENDING = 50_000
/** In real time, how long an event waits for the later ones that tell if it matters. */
const REAL_TIME_DELAY_MS = 1000
/** Fewer entries applied in a row get a line each. */
const MIN_APPLY_RUN = 3
const MAX_LISTED_COMMANDS = 5

/**
 * `verbose` prints every event and field. `piped` folds only heartbeats, so that a
 * program can count the rest. `stepping` holds nothing back or cuts.
 */
export type PrintMode = 'brief' | 'verbose' | 'piped' | 'stepping'

export class LogPrinter {
  /** Whether any test so far ran a cluster, as opposed to playing a server's peers. */
  hasCluster = false
  private readonly mode: PrintMode
  private readonly limit = new FloodLimit(printVerbatim)
  /** The tests that have not ended. Their lines may be interleaved. */
  private readonly tests = new Map<string, TestPrinter>()
  private heading = ''

  constructor(mode: PrintMode) {
    this.mode = mode
  }

  add(text: string): void {
    const line = parseJsonObject(text)
    if (!isLine(line)) {
      // An unrecognized line may be just what the user is looking for.
      this.flush()
      this.output(text, this.heading, true)
      return
    }
    const test = this.tests.get(line.test) ?? this.begin(line)
    test.add(line)
    if (line.event !== 'test-end') return
    test.flush()
    this.tests.delete(line.test)
  }

  /** Prints the events that are waiting for later ones. */
  flush(): void {
    for (const test of this.tests.values()) test.flush()
  }

  finish(): void {
    this.flush()
    this.limit.finish((count) =>
      fitToTerminal(
        `\n${INDENT}… ${count.toLocaleString('en')} lines are left out here. ` +
          'To see them, add --verbose or open the timeline.\n',
      ),
    )
  }

  private begin(line: TestLogLine): TestPrinter {
    const name = fitToTerminal(colorize('bold', `${line.test}`))
    const columns = columnHeader(line.machines ? 'machine' : 'server')
    const heading = `${name}\n${colorize('dim', columns)}`
    const test = new TestPrinter(
      line,
      this.mode,
      (text, isKept, column = INDENT.length) =>
        this.output(fitToTerminal(text, column), heading, isKept),
    )
    this.hasCluster ||= !line.scripted
    this.tests.set(line.test, test)
    return test
  }

  private output(text: string, heading: string, isKept: boolean): void {
    if (this.mode === 'brief') this.limit.add({ text, heading, isKept })
    else printVerbatim(heading === this.heading ? text : `${heading}\n${text}`)
    this.heading = heading
  }
}

/** @param column where a long line continues. */
type Output = (text: string, isKept: boolean, column?: number) => void

class TestPrinter {
  private readonly start: TestLogLine
  private readonly mode: PrintMode
  private readonly output: Output
  private readonly detector: RoutineDetector
  private readonly states = new Map<string, State>()
  private readonly latest = new Map<string, TestLogLine>()
  /** By index: the membership change in the entry that a leader last appended there. */
  private readonly changes = new Map<number | undefined, string>()
  private readonly requests = new RequestIndex()
  /** Lines are printed late, when other requests have followed. */
  private readonly matchedRequests = new WeakMap<TestLogLine, MatchedRequest>()
  private fold = new Fold()
  private readonly counts = { routine: 0, client: 0, detail: 0, news: 0 }

  constructor(start: TestLogLine, mode: PrintMode, output: Output) {
    this.start = start
    this.mode = mode
    this.output = output
    const part = Number(/part(\d+)/.exec(`${start.part}`)?.[1] ?? 0)
    // The other modes show each step of a round, as part 1 does.
    const isScripted = start.scripted === true
    this.detector = new RoutineDetector(
      mode === 'brief' && !isScripted ? part : 0,
      isScripted,
    )
  }

  add(line: TestLogLine): void {
    // As on the page, a learner's line has the term and role that its server last logged.
    const { term, role } = this.latest.get(authorOf(line)) ?? line
    if (line.role) this.latest.set(authorOf(line), line)
    else if (!isKnownEvent(line.event)) Object.assign(line, { term, role })
    const request = this.requests.add(line)
    if (request) this.matchedRequests.set(line, request)
    if (this.mode === 'verbose') {
      this.print(line, true)
      return
    }
    const { pending } = this.detector
    this.detector.add(line)
    if (this.mode === 'stepping') {
      // The next event may yet turn a heartbeat's arrival into news.
      this.flush(pending.length - (pending.at(-1)?.importance === 'routine' ? 1 : 0))
    } else if (pending.length >= MAX_PENDING) this.flush(MAX_PENDING / 2)
    else if (this.start.network === 'grpc') {
      const ageOf = (event?: RatedEvent) => line.time - (event?.line.time ?? 0)
      if (ageOf(pending[0]) > 2 * REAL_TIME_DELAY_MS)
        this.flush(pending.findIndex((event) => ageOf(event) < REAL_TIME_DELAY_MS))
    }
  }

  /** Prints the oldest of the events that are held back. */
  flush(count = this.detector.pending.length): void {
    const events = this.detector.pending.splice(0, count)
    for (const event of events)
      if (event.line.event !== 'test-step') this.counts[importanceOf(event)] += 1
    const { client, detail, news } = this.counts
    const isShown = {
      routine: false,
      client: client <= MAX_LINES.client || !this.detector.foldsRounds,
      detail: detail + news <= MAX_LINES.detail || !this.detector.foldsRounds,
      news: true,
    }
    let applied: TestLogLine[] = []
    for (const [i, event] of events.entries()) {
      const { line } = event
      const isPiped = this.mode === 'piped' && event.repeats !== 'heartbeat'
      if (isPiped || addedDetails(line) !== '') this.print(line, true)
      else if (!isShown[importanceOf(event)]) {
        this.fold.add(event)
        this.remember(line)
      } else if (isMergeable(event)) {
        applied.push(line)
        const next = events[i + 1]
        if (next?.line.server === line.server && isMergeable(next)) continue
        for (const merged of mergeApplies(applied)) this.print(merged, false)
        applied = []
      } else this.print(line, event.isBeforeFailure === true || mustKeep(line))
    }
  }

  private print(line: TestLogLine, isKept: boolean): void {
    // Once rounds are folded, a count of heartbeats between any two lines is clutter.
    if (this.fold.hasProgress || !this.detector.foldsRounds || isKept || line.fault) {
      for (const summary of this.fold.describe())
        this.output(colorize('dim', `${INDENT}… ${summary}`), false)
      this.fold = new Fold()
    }
    if (isTestSource(line.testSource)) {
      const note = `the test is in ${line.testSource.file}`
      this.output(colorize('dim', ' '.repeat(STEP_COLUMN) + note), true, STEP_COLUMN)
    }
    const column = line.event === 'test-step' ? STEP_COLUMN : undefined
    this.output(this.format(line), isKept || stepOf(line) !== null, column)
    this.remember(line)
  }

  private format(line: TestLogLine): string {
    const { index } = line
    return prettyLine(line, {
      startTime: this.start.event === 'test-start' ? this.start.time : 0,
      color: useColor,
      request: this.matchedRequests.get(line),
      change: line.event === 'apply' ? this.changes.get(index) : this.changeIn(line),
      before:
        this.mode === 'verbose' ? undefined : (this.states.get(authorOf(line)) ?? {}),
    })
  }

  /** The membership change that a leader appends on this line. */
  private changeIn(line: TestLogLine): string | undefined {
    const { event, role, entries } = line
    if (event !== 'append' || role !== 'Leader') return undefined
    const ids = entryMembers(entries?.[0])
    const before = this.states.get(authorOf(line))?.members
    return ids ? describeMembers(ids, before) : undefined
  }

  private remember(line: TestLogLine): void {
    const { event, role, state, fault, entries } = line
    if (event === 'append' && role === 'Leader') {
      const change = this.changeIn(line)
      if (change) this.changes.set(entries?.[0]?.index, change)
      else this.changes.delete(entries?.[0]?.index)
    }
    if (state) this.states.set(authorOf(line), state)
    if (fault?.kind === 'restart') this.states.delete(`${fault.peer}`)
  }
}

function authorOf({ server = -1, testInstance }: TestLogLine): string {
  return instanceLabel(server, testInstance)
}

function importanceOf({
  importance,
  campaign,
  isBeforeFailure,
}: RatedEvent): Importance {
  if (isBeforeFailure) return 'news'
  return campaign && !campaign.hasMattered ? 'routine' : importance
}

/** Our own server logs these kinds of event without its state. */
const STATELESS_EVENTS: ReadonlySet<string> = new Set(['timer', 'submit'])

/** A failure, or a line that a learner added, even under one of our kinds of event. */
function mustKeep({ event, status, server, state, rpc }: TestLogLine): boolean {
  if (!isKnownEvent(event) || event === 'note' || event === 'check') return true
  const isBare = server !== undefined && !state && !rpc && !STATELESS_EVENTS.has(event)
  return isBare || status === 'fail'
}

function isMergeable(event: RatedEvent | undefined): boolean {
  if (event?.importance !== 'news' || event.isBeforeFailure) return false
  const { line } = event
  return line.event === 'apply' && line.index !== undefined && addedDetails(line) === ''
}

/** Joins entries that were applied in order. Any other order is a bug to be seen. */
function mergeApplies(lines: readonly TestLogLine[]): readonly TestLogLine[] {
  const [first, last] = [lines[0], lines.at(-1)]
  const isInOrder = lines.every(({ index }, i) => index === (first?.index ?? 0) + i)
  if (!first || !last || !isInOrder || lines.length < MIN_APPLY_RUN) return lines
  const commands = lines.map(({ command }) => describeCommand(command))
  if (commands.splice(MAX_LISTED_COMMANDS).length > 0) commands.push('…')
  const msg = `applies entries ${first.index}–${last.index}: ${commands.join(', ')}`
  return [{ ...last, command: undefined, msg }]
}

/** Unfinished code can log anything, so check the fields that we read. */
function isLine(value: unknown): value is TestLogLine {
  const { time, msg, rpc, event } = (value ?? {}) as Partial<TestLogLine>
  const { entries = [] } = event === 'append' ? (value as TestLogLine) : {}
  const isRpc = typeof rpc?.method === 'string' && rpc.args instanceof Object
  const isLog =
    Array.isArray(entries) && entries.every((entry) => entry instanceof Object)
  return typeof time === 'number' && typeof msg === 'string' && (!rpc || isRpc) && isLog
}
