import type { LoggedEntry, Rpc, RunEvent, State } from '../../base/events/event.ts'
import {
  describeCommand,
  describeOperation,
  isOperation,
  operationIn,
} from '../../base/testlog/command.ts'
import { describeOutcome, describeSkip } from '../../base/testlog/details.ts'
import { describeMembers, entryMembers } from '../../base/testlog/entry.ts'
import { eventSpecificFields, isKnownEvent } from '../../base/testlog/event.ts'
import { informativeArgs, isHeartbeat } from '../../base/testlog/rpc.ts'
import { describeStep, stepOf } from '../../base/testlog/step.ts'
import { clip, stringifyValue } from '../../base/testlog/text.ts'
import { UNRECOGNIZED } from '../format/page-format.ts'
import { withoutName } from '../format/verdict.ts'
import { operationPhrases, type Phrases, resultText } from './operation-summary.ts'

/** A longer command would push everything else out of the row. */
const MAX_COMMAND_LENGTH = 40
const MAX_COMMANDS = 4
/** Total length of the listed commands, leaving space for the fields that follow. */
const MAX_COMMANDS_LENGTH = 60

/**
 * Describes the membership change made by an entry, or returns null if none is known.
 */
export type MembershipChangeLookup = (index: number, term: number) => string | null

/** Summarizes an event's most important fields, for display next to its message. */
export function summarizeEvent(
  event: Omit<RunEvent, 'test'>,
  changeAt?: MembershipChangeLookup,
): string {
  if (event.event === UNRECOGNIZED) return ''
  if (!isKnownEvent(event.event) || (event.event === 'note' && 'customFields' in event))
    return formatFields(eventSpecificFields(event)).join(', ')
  if (event.event === 'test-step') return describeStep(stepOf(event))
  if (event.event === 'invoke' || event.event === 'return')
    return joinPhrases(operationPhrases(eventSpecificFields(event)))
  if (event.reason !== undefined) {
    if (event.event === 'drop') return lossText(event.reason)
    return event.msg.includes(event.reason) ? '' : event.reason
  }
  if (event.rpc) return summarizeRpc(event.rpc, changeAt)
  // In a rule test, a request that doesn't name its sender.
  if ('args' in event && (event.event === 'send' || event.event === 'receive'))
    return formatFields(Object(event.args)).join(', ')
  if (event.entries) return summarizeEntries(event.entries, changeAt)
  if (event.event === 'persist' && event.index === undefined)
    return voteText(event.state)
  if (event.invariant !== undefined) return withoutName(event.invariant, event.msg)
  return describeSkip(event)
}

function voteText({ votedFor }: State = {}): string {
  if (votedFor === undefined) return ''
  return votedFor === null ? 'no vote yet' : `vote for ${stringifyValue(votedFor)}`
}

function joinPhrases([known, rest]: Phrases): string {
  return [...known.filter(Boolean), ...formatFields(rest)].join(', ')
}

/**
 * Summarizes an RPC of any method. Fields from Figure 2 are put into words, most
 * important first, and the rest are listed by name. The row already shows the sender.
 */
function summarizeRpc(rpc: Omit<Rpc, 'id'>, changeAt?: MembershipChangeLookup): string {
  const operation = operationIn(rpc.args)
  if (operation) return clip(describeOperation(operation), MAX_COMMAND_LENGTH)
  if (typeof rpc.args.outcome === 'string') {
    const result = resultText(rpc.args.result)
    return result ? `${rpc.args.outcome}: ${result}` : describeOutcome(rpc.args)
  }
  const http = rpc.method === 'HTTP' && summarizeHttp(rpc.args)
  if (http) return http
  const {
    term,
    entries,
    success,
    voteGranted,
    leaderCommit,
    lastLogIndex,
    lastLogTerm,
    prevLogIndex,
    prevLogTerm,
    isHandover,
    candidateId: _candidateId,
    leaderId: _leaderId,
    ...rest
  } = informativeArgs(rpc)
  const parts: string[] = []
  if (term !== undefined) parts.push(`term ${stringifyValue(term)}`)
  if (isHeartbeat(rpc)) parts.push('heartbeat')
  else if (Array.isArray(entries)) {
    const firstIndex = typeof prevLogIndex === 'number' ? prevLogIndex + 1 : 0
    parts.push(summarizeEntries(entries, changeAt, firstIndex))
  }
  if (success !== undefined) parts.push(success ? 'success' : 'rejected')
  const vote = rpc.method === 'PreVote' ? 'pre-vote' : 'vote'
  if (voteGranted !== undefined)
    parts.push(`${vote} ${voteGranted ? 'granted' : 'denied'}`)
  if (leaderCommit !== undefined) parts.push(`commit ${stringifyValue(leaderCommit)}`)
  if (lastLogIndex !== undefined) {
    parts.push(`last entry ${indexAndTerm(lastLogIndex, lastLogTerm)}`)
  }
  if (prevLogIndex !== undefined) {
    parts.push(`after entry ${indexAndTerm(prevLogIndex, prevLogTerm)}`)
  }
  if (isHandover === true) parts.push('leadership transfer')
  if (Object.keys(rest).length === 0) return parts.join(', ')
  const others = withoutEnvelope(rest)
  return [...parts, ...(summarizeSnapshot(others) ?? formatFields(others))].join(', ')
}

/** An operator's request, or the response. Its body is in the details. */
function summarizeHttp({
  method,
  path,
  statusCode,
  location,
  json,
}: Rpc['args']): string {
  if (typeof method === 'string' && typeof path === 'string') return `${method} ${path}`
  if (typeof statusCode !== 'number') return ''
  const detail = typeof location === 'string' ? `try ${location}` : Object(json).error
  return `status ${statusCode}${typeof detail === 'string' ? `, ${detail}` : ''}`
}

/** Drops the fields that identify a message's sender, except for its cluster ID. */
function withoutEnvelope(args: Rpc['args']): Rpc['args'] {
  if (args.senderLog === undefined) return args
  const { sender: _sender, to: _to, senderLog: _log, header, ...rest } = args
  const { cluster } = Object(header)
  return cluster ? { ...rest, cluster } : rest
}

function indexAndTerm(index: unknown, term: unknown): string {
  return `${stringifyValue(index)} of term ${stringifyValue(term)}`
}

/** Summarizes an InstallSnapshot chunk or reply (Figure 13); null for other messages. */
function summarizeSnapshot(args: object): string[] | null {
  const {
    lastIncludedIndex,
    lastIncludedTerm,
    offset,
    data,
    done,
    placed: _,
    ...rest
  } = args as Record<string, unknown>
  if (typeof data === 'string' && typeof lastIncludedIndex === 'number') {
    const description = `snapshot up to entry ${indexAndTerm(lastIncludedIndex, lastIncludedTerm)}`
    const isProbe = data === '' && done === false
    const chunk = `${data.length} characters at offset ${stringifyValue(offset)}${done === true ? ', last chunk' : ''}`
    return [description, isProbe ? 'progress probe' : chunk, ...formatFields(rest)]
  }
  const { installed, received, ...more } = args as Record<string, unknown>
  if (typeof installed !== 'boolean' || typeof received !== 'number') return null
  const state = installed ? 'snapshot installed' : `received ${received} characters`
  return [state, ...formatFields(more)]
}

function formatFields(fields: object): string[] {
  return Object.entries(fields).map(
    ([name, value]) => `${name} ${clip(fieldText(value), MAX_COMMAND_LENGTH)}`,
  )
}

/** A nested object reads like the fields around it, in parentheses. */
function fieldText(value: unknown): string {
  if (typeof value === 'string') return value
  if (!(value instanceof Object)) return JSON.stringify(value) ?? ''
  if (Array.isArray(value))
    return `[${value.slice(0, MAX_COMMAND_LENGTH).map(fieldText).join(',')}]`
  return `(${formatFields(value).join(', ')})`
}

function summarizeEntries(
  entries: readonly Partial<LoggedEntry>[],
  changeAt?: MembershipChangeLookup,
  firstIndex = entries[0]?.index ?? 0,
): string {
  const shown: string[] = []
  let totalLength = 0
  const listed = entries.slice(0, MAX_COMMANDS).map((entry, i) => ({
    index: firstIndex + i,
    term: entry?.term,
    command: entry?.command,
    configuration: entry?.configuration,
  })) as LoggedEntry[]
  const isText = ({ command }: Partial<LoggedEntry>) =>
    typeof command === 'string' && !isOperation(command)
  // Beside our own words, a command such as 3 would read as part of them.
  const isMixed = !listed.every(isText)
  for (const entry of listed) {
    const bare = configurationText(entry, changeAt) ?? entryCommandText(entry.command)
    const text = isMixed && isText(entry) && !entry.configuration ? `“${bare}”` : bare
    totalLength += text.length
    if (shown.length > 0 && totalLength > MAX_COMMANDS_LENGTH) break
    shown.push(text)
  }
  if (entries.length > shown.length) shown.push('…')
  return `+${entries.length} [${shown.join('; ')}]`
}

/** Describes a configuration entry by its change or its members; null for a command. */
export function configurationText(
  entry: Partial<LoggedEntry>,
  changeAt?: MembershipChangeLookup,
): string | null {
  const ids = entryMembers(entry)
  return ids && (changeAt?.(entry.index ?? 0, entry.term ?? 0) || describeMembers(ids))
}

/** Why a message was lost. */
function lossText(reason: string): string {
  return reason === 'lost' ? reason : `lost: ${reason}`
}

export function entryCommandText(command: unknown): string {
  return clip(describeCommand(command), MAX_COMMAND_LENGTH)
}
