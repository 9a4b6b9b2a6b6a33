/** Writes commands as people would, for the terminal, the timeline and the playground. */

import type { TestLogLine } from './event.ts'
import { parseJsonObject } from './json.ts'

/** Longer text is cut off wherever it is shown, so quoting all of it is wasted work. */
const MAX_VALUE_LENGTH = 200

const MIN_PADDING = 20
const PADDING = new RegExp(`(.)\\1{${MIN_PADDING - 1}}`, 'u')

/** grpc-js ends its errors with these labels, even if it has nothing to put after them. */
const EMPTY_GRPC_FIELDS = /\. Last error: (?:undefined|null)|\. Resolution note: ?$/g

/** A log repeats each command a dozen times, and parsing it is the costly part. */
const recentTexts = new Map<string, string>()
const MAX_RECENT = 256

/** A key/value operation becomes `append x "once "`. Other strings only lose padding. */
export function describeCommand(command: unknown): string {
  if (command === null) return 'no-op'
  if (typeof command !== 'string') return JSON.stringify(command) ?? ''
  if (!isOperation(command)) return elidePadding(command)
  let text = recentTexts.get(command)
  if (text === undefined) {
    const operation = parseOperation(command)
    text = operation ? describeOperation(operation) : command
    if (recentTexts.size >= MAX_RECENT) recentTexts.clear()
    recentTexts.set(command, text)
  }
  return text
}

/** Only a command whose first field isn't `op` has to be parsed. */
export function isOperation(command: unknown): boolean {
  if (typeof command !== 'string') return false
  return command.startsWith('{"op":') || parseOperation(command) !== null
}

/** The fields of a key/value command; null for any other command. */
export function parseOperation(command: unknown): Record<string, unknown> | null {
  const mayBeOne = typeof command === 'string' && /^\{.*"op":/s.test(command)
  const fields = mayBeOne ? parseJsonObject(command) : null
  return typeof fields?.op === 'string' ? fields : null
}

/** The fields that are shown in a place of their own, or not at all. */
const OUR_FIELDS = new Set(['op', 'key', 'value', 'if', 'session', 'elapsed'])

export function describeOperation(operation: Readonly<Record<string, unknown>>): string {
  const { op, prefix, key = prefix, value, if: condition } = operation
  let text = quoteIfNeeded(op)
  if (key !== undefined) text += ` ${quoteIfNeeded(key)}`
  if (value !== undefined) text += ` ${quote(value)}`
  for (const name in operation) {
    const isOurs =
      OUR_FIELDS.has(name) ||
      (name === 'prefix' && operation.key === undefined) ||
      (name === 'limit' && op === 'list') ||
      (name === 'client' && op === 'keep')
    const field = isOurs ? undefined : operation[name]
    if (field !== undefined) text += ` ${quoteIfNeeded(name)}=${quote(field)}`
  }
  return condition === undefined ? text : `${text} ${describeCondition(condition)}`
}

/** Only the operation's name and key, such as `put x`. */
export function operationName({
  op,
  key,
  prefix,
}: Readonly<Record<string, unknown>>): string {
  return describeOperation({ op, key, prefix })
}

export function describeCondition(condition: unknown): string {
  // A condition that a reader has added may have these fields among others.
  const isOurs = Object.keys(Object(condition)).length === 1
  const { version, absent } = Object(isOurs && condition)
  if (version !== undefined) return `if version ${quote(version)}`
  return `if ${absent === true ? 'absent' : quote(condition)}`
}

/** The operation in a client's request; null for a message between servers. */
export function operationIn(
  args: Readonly<Record<string, unknown>>,
): Record<string, unknown> | null {
  const operation = (args.operation ?? args.asked) as Record<string, unknown> | undefined
  return typeof operation?.op === 'string' ? operation : null
}

/**
 * A line's message, with its command made readable. Saved logs and exercises may also
 * have two older wordings, which are brought up to date.
 *
 * @param change the membership change in an entry that has no command.
 */
export function readableMessage(
  line: Pick<TestLogLine, 'event' | 'msg' | 'command' | 'entries'>,
  change?: string | null,
): string {
  const { event, msg, command, entries } = line
  // A bug can call `replaceFrom` with no entries, which then names the log's last one.
  if (event === 'append' && entries?.length === 0)
    return msg.replace(/^appends entry \d+$/, 'appends nothing')
  if (event === 'persist') return msg.replace(/ and its vote$/, '')
  if (event === 'progress') return msg.replace(/^peer (\d+): (.*)/, 'sets $2 for $1')
  if (event === 'note' && command === undefined)
    return msg.replace(EMPTY_GRPC_FIELDS, '')
  const logged = command === null ? 'no command' : command
  if (typeof logged !== 'string' || !msg.endsWith(logged)) return msg
  return msg.slice(0, msg.length - logged.length) + (change ?? describeCommand(command))
}

/** A clock's speed, without the rounding error of 0.8999999999999999. */
export function describeRate(rate: number | undefined): string {
  return `${typeof rate === 'number' ? Number(rate.toPrecision(12)) : rate}`
}

function quoteIfNeeded(word: unknown): string {
  return typeof word === 'string' && /^[^\s"]+$/.test(word) ? word : quote(word)
}

function quote(value: unknown): string {
  if (typeof value !== 'string') return JSON.stringify(value) ?? ''
  return JSON.stringify(elidePadding(value).slice(0, MAX_VALUE_LENGTH))
}

/** Tests make a command long by repeating one character. */
function elidePadding(text: string): string {
  if (text.length < MIN_PADDING) return text
  const padding = PADDING.exec(text.slice(0, MAX_VALUE_LENGTH))
  if (!padding) return text
  const start = text.slice(0, padding.index) || padding[1]
  return `${start}… (${text.length.toLocaleString('en')} characters)`
}
