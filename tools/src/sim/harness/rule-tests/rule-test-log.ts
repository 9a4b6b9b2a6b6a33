/**
 * The log of a rule test, which starts a server with its logger turned off, and plays the
 * server's peers itself. A test may start several, and they all share one log.
 */
import type { Logger } from 'pino'
import type { LoggedEntry, TestLogLine } from '../../../base/testlog/event.ts'
import { pluralize } from '../../../base/testlog/plural.ts'
import { captureConsole } from '../../diagnose/learner-log.ts'
import type { Clock } from '../../simulator/clock.ts'
import { LEVELS, serverLogger } from '../../simulator/node-logs.ts'
import { TestRun } from '../run.ts'
import { MessageLog, type MessagingServer } from './messages.ts'

/** Some tests submit megabytes, and the start of a command is enough to recognize it. */
const MAX_STRING_LENGTH = 300
/** In characters. Other tests submit a hundred thousand commands. */
const MAX_LOG_LENGTH = 5_000_000
/** A learner's own fields may be cyclic. */
const MAX_DEPTH = 6

export interface RuleTestServer extends MessagingServer {
  readonly id?: number
  readonly currentTerm?: number
  readonly role?: string
  readonly clock: Clock
  readonly log?: readonly Omit<LoggedEntry, 'index'>[]
  readonly base?: { readonly index: number }
  logger: Logger
}

export class RuleTestLog {
  private readonly run = new TestRun({ size: 1, network: 'simulated', isScripted: true })
  /** Each server's clock, and what it showed when it joined the log. */
  private readonly clocks = new Map<Clock, number>()
  private serverCount = 0
  private rpcCount = 0
  private length = 0
  private readonly root = this.run.start({ now: () => this.now() })

  /** Call this just before the server starts. */
  add(server: RuleTestServer): void {
    const { id = 0, clock } = server
    if (!this.clocks.has(clock)) this.clocks.set(clock, clock.now())
    this.serverCount += 1
    const isFirst = this.serverCount === 1
    const bindings = { server: id, ...(!isFirst && { testInstance: this.serverCount }) }
    // With several servers, there is no telling which one prints.
    captureConsole(isFirst ? this.root.child(bindings) : this.root)
    const logger = this.createLogger(bindings, membersOf(server, id))
    const running = () =>
      server.role ? { term: server.currentTerm, role: server.role } : null
    server.logger = alongside(server.logger, serverLogger(logger, running))
    logRecoveredEntries(server, logger)
    new MessageLog(server, id, logger, () => `${++this.rpcCount}`).watch()
  }

  /** Time passes whenever the test advances any of the clocks. */
  private now(): number {
    let ms = 0
    for (const [clock, joinedAt] of this.clocks) ms += clock.now() - joinedAt
    return Math.round(ms * 1000) / 1000
  }

  private createLogger(bindings: object, members: number[] | undefined): Logger {
    const logger = this.root.child(bindings)
    const info = logger.info.bind(logger) as (...args: unknown[]) => void
    logger.info = (...args: unknown[]) => {
      const line = args[0] as Partial<TestLogLine>
      if (this.length > MAX_LOG_LENGTH) return
      // Without the peers' own lines, nothing else tells the size of the cluster.
      if (line.event === 'start' && members)
        args[0] = { ...line, state: { members, ...line.state } }
      const shortened = args.map((each) => shorten(each, 0))
      this.length += lengthOf(shortened)
      if (this.length <= MAX_LOG_LENGTH) return info(...shortened)
      const note =
        'the log is too long, so it leaves out the rest of the servers’ events'
      this.root.info({ event: 'note' }, note)
    }
    return logger
  }
}

/** The test's own logger may be a spy, so it gets the calls that it would get alone. */
function alongside(own: Logger, logger: Logger): Logger {
  const both: Logger = Object.create(logger)
  let isForLogOnly = false
  both.isLevelEnabled = (level) => {
    isForLogOnly = !own.isLevelEnabled(level)
    return true
  }
  for (const level of LEVELS) {
    both[level] = (...args: unknown[]) => {
      if (!isForLogOnly) Reflect.apply(own[level], own, args)
      isForLogOnly = false
      Reflect.apply(logger[level], logger, args)
    }
  }
  return both
}

function membersOf({ peers }: RuleTestServer, id: number): number[] | undefined {
  if (!Array.isArray(peers)) return undefined
  return [id, ...peers.map((peer) => peer.id)].sort((a, b) => a - b)
}

/** The server logged these in its constructor, before it had a logger that writes. */
function logRecoveredEntries(server: RuleTestServer, logger: Logger): void {
  const { log, base } = server
  if (!Array.isArray(log) || log.length === 0) return
  const { term, role } = server.report()
  const firstIndex = (base?.index ?? 0) + 1
  const entries = log.map((entry, i) => ({ index: firstIndex + i, ...entry }))
  const fields = { event: 'append', term, role, entries }
  logger.info(fields, `recovers ${pluralize(log.length, 'entry', 'entries')}`)
}

function shorten(value: unknown, depth: number): unknown {
  if (typeof value === 'string') {
    if (value.length <= MAX_STRING_LENGTH) return value
    // The timeline would shorten any padding again, and report this string's length.
    const start = value.slice(0, MAX_STRING_LENGTH / 10).replace(/(.)\1{4,}.*/s, '$1')
    return `${start}… (${value.length.toLocaleString('en')} characters)`
  }
  if (!(value instanceof Object) || depth > MAX_DEPTH) return value
  if (Array.isArray(value)) return value.map((item) => shorten(item, depth + 1))
  if (value.constructor !== Object) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, shorten(field, depth + 1)]),
  )
}

/** Roughly the length as JSON, which a learner's cycle or bigint would make throw. */
function lengthOf(value: unknown): number {
  try {
    return JSON.stringify(value).length
  } catch {
    return 0
  }
}
