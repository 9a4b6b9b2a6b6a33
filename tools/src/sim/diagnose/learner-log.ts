/** Puts what learners print into the test log, in order and in their server's column. */
import { Console } from 'node:console'
import { Writable } from 'node:stream'
import { format, stripVTControlCharacters } from 'node:util'
import type { DestinationStream, LogFn, Logger } from 'pino'
import { testLogger } from '../../base/testlog/logger.ts'
import { Machine } from '../simulator/machine.ts'
import { withFloodBuffer } from './flood.ts'

/** Deeper values are left to pino, which also handles cycles. */
const MAX_DEPTH = 4
/** The bulk of a log, and plain data, because the network and the disk carry them. */
const PLAIN_FIELDS: ReadonlySet<string> = new Set(['rpc', 'entries', 'command'])

/**
 * A test logger that formats messages as the console does, and shows sets and maps.
 *
 * @param wrap sees each line as it is logged, before any flood is held back.
 */
export function learnerLogger(
  destination: DestinationStream,
  test: string,
  clock: { now(): number },
  wrap = (stream: DestinationStream) => stream,
): Logger {
  const options = { level: 'trace', hooks: { logMethod } }
  return testLogger(wrap(withFloodBuffer(destination, clock)), test, clock, options)
}

function logMethod(this: Logger, [fields, ...rest]: unknown[], write: LogFn): void {
  write.call(this, toJson(fields, 0), format(...rest))
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return value instanceof Object && value.constructor === Object
}

/** Converts what JSON would show as `{}`. Other values keep their identity. */
function toJson(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return value
  if (value instanceof Error) return String(value)
  if (value instanceof Set) return toJson([...value], depth)
  if (value instanceof Map) return toJson(Object.fromEntries(value), depth)
  if (Array.isArray(value)) return value.map((item) => toJson(item, depth + 1))
  if (!isRecord(value)) return value
  const copy = { ...value }
  for (const name in copy) {
    if (depth > 0 || !PLAIN_FIELDS.has(name)) copy[name] = toJson(copy[name], depth + 1)
  }
  return copy
}

/** By the console that replaced it. Concurrent tests each have their own. */
const originalConsoles = new WeakMap<object, typeof console>()

/** The console's methods that no test has put there. Null outside a logged test. */
let ownMethods: Set<unknown> | null = null

/** Call this before the tests load, so that their spies can be told apart. */
export function rememberConsole(): void {
  ownMethods ??= new Set()
  for (const method of Object.values(console)) ownMethods.add(method)
}

/**
 * Turns each line of console output into an event, until `releaseConsole`. A console that
 * the test spies on is left alone.
 */
export function captureConsole(logger: Logger): void {
  const isForeign = (each: unknown) =>
    typeof each === 'function' && !ownMethods?.has(each)
  if (ownMethods && Object.values(console).some(isForeign)) return
  redirectConsole((text) => {
    const fields = { event: 'console', server: Machine.running?.server }
    const lines = stripVTControlCharacters(text).replace(/\n$/, '').split('\n')
    for (const line of lines) logger.info(fields, line)
  })
  if (ownMethods) rememberConsole()
}

export function releaseConsole(): void {
  const original = originalConsoles.get(console)
  if (original) globalThis.console = original
}

/** Until `releaseConsole`, for commands whose standard output is for results only. */
export function sendConsoleToStderr(): void {
  redirectConsole(withFloodBuffer(process.stderr).write)
}

function redirectConsole(write: (text: string) => void): void {
  const stdout = new Writable({
    decodeStrings: false,
    write(text, _encoding, done) {
      write(`${text}`)
      done()
    },
  })
  const inspectOptions = { colors: false, depth: MAX_DEPTH, breakLength: Infinity }
  const redirected = new Console({ stdout, inspectOptions })
  originalConsoles.set(redirected, originalConsoles.get(console) ?? console)
  globalThis.console = redirected
}
