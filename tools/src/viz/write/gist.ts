import { configurationIn, membersText } from '../../testlog/configuration.ts'
import { isKnown, ownFields } from '../../testlog/event.ts'
import { isHeartbeat } from '../../testlog/rpc.ts'
import type { LoggedEntry, Rpc, RunEvent } from '../shared/event.ts'
import { UNRECOGNIZED } from '../shared/format.ts'
import { textOfValue } from '../shared/text.ts'

/** A longer command would push everything else out of the row. */
const LONGEST_COMMAND = 40
const MOST_COMMANDS = 4
/** Total length of the listed commands, leaving space for the fields that follow. */
const MOST_CHARACTERS = 60

/**
 * Describes the membership change made by an entry, or returns null if none is known.
 */
export type ChangeAt = (index: number, term: number) => string | null

/** Summarizes an event's most important fields, for display next to its message. */
export function gistOf(event: Omit<RunEvent, 'test'>, changeAt?: ChangeAt): string {
  if (event.event === UNRECOGNIZED) return ''
  if (!isKnown(event.event)) return namedFields(ownFields(event)).join(', ')
  if (event.event === 'invoke' || event.event === 'return') return askedGist(event)
  if (event.reason !== undefined) return lossText(event.reason)
  if (event.rpc) return rpcGist(event.rpc, changeAt)
  if (event.entries) return entriesGist(event.entries, changeAt)
  if (event.invariant !== undefined) return `violated: ${event.invariant}`
  return ''
}

/** Lists a client operation's arguments and result, except for its name and key. */
function askedGist(event: object): string {
  const { f: _f, key: _key, outcome: _outcome, answer, ...more } = ownFields(event)
  const answered = typeof answer === 'object' && answer !== null ? answer : {}
  return namedFields({ ...more, ...answered }).join(', ')
}

/**
 * Summarizes an RPC of any method. Fields from Figure 2 are put into words, most
 * important first, and the rest are listed by name. The row already shows the sender.
 */
function rpcGist(rpc: Omit<Rpc, 'id'>, changeAt?: ChangeAt): string {
  const { term, entries, success, voteGranted, leaderCommit, ...others } = rpc.args
  const { lastLogIndex, lastLogTerm, prevLogIndex, prevLogTerm, ...more } = others
  const { candidateId: _candidate, leaderId: _leader, isHandover, ...rest } = more
  const words: string[] = []
  if (term !== undefined) words.push(`term ${textOfValue(term)}`)
  if (isHeartbeat(rpc)) words.push('heartbeat')
  else if (Array.isArray(entries)) {
    const first = typeof prevLogIndex === 'number' ? prevLogIndex + 1 : 0
    const placed = entries.map((entry, i) => ({ ...entry, index: first + i }))
    words.push(entriesGist(placed, changeAt))
  }
  if (success !== undefined) words.push(success ? 'success' : 'rejected')
  if (voteGranted !== undefined) words.push(voteGranted ? 'vote granted' : 'vote denied')
  if (leaderCommit !== undefined) words.push(`commit ${textOfValue(leaderCommit)}`)
  if (lastLogIndex !== undefined) {
    words.push(`last entry ${placeText(lastLogIndex, lastLogTerm)}`)
  }
  if (prevLogIndex !== undefined) {
    words.push(`after entry ${placeText(prevLogIndex, prevLogTerm)}`)
  }
  if (isHandover === true) words.push('leadership transfer')
  const told = snapshotGist(rest)
  return [...words, ...(told ?? namedFields(rest))].join(', ')
}

function placeText(index: unknown, term: unknown): string {
  return `${textOfValue(index)} of term ${textOfValue(term)}`
}

/** Summarizes an InstallSnapshot chunk or reply (Figure 13); null for other messages. */
function snapshotGist(args: object): string[] | null {
  const { lastIncludedIndex, lastIncludedTerm, offset, data, done, ...rest } =
    args as Record<string, unknown>
  if (typeof data === 'string' && typeof lastIncludedIndex === 'number') {
    const what = `snapshot up to entry ${placeText(lastIncludedIndex, lastIncludedTerm)}`
    const isQuestion = data === '' && done === false
    const piece = `${data.length} characters at offset ${textOfValue(offset)}${done === true ? ', last chunk' : ''}`
    return [what, isQuestion ? 'progress probe' : piece, ...namedFields(rest)]
  }
  const { installed, received, ...more } = args as Record<string, unknown>
  if (typeof installed !== 'boolean' || typeof received !== 'number') return null
  const state = installed ? 'snapshot installed' : `received ${received} characters`
  return [state, ...namedFields(more)]
}

function namedFields(fields: object): string[] {
  return Object.entries(fields).map(([name, value]) => `${name} ${commandText(value)}`)
}

function entriesGist(
  entries: readonly Partial<LoggedEntry>[],
  changeAt?: ChangeAt,
): string {
  const shown: string[] = []
  let characters = 0
  for (const entry of entries.slice(0, MOST_COMMANDS)) {
    const text = entryText(entry, changeAt)
    characters += text.length
    if (shown.length > 0 && characters > MOST_CHARACTERS) break
    shown.push(text)
  }
  if (entries.length > shown.length) shown.push('…')
  return `+${entries.length} [${shown.join(' ')}]`
}

function entryText(entry: Partial<LoggedEntry>, changeAt?: ChangeAt): string {
  return configurationText(entry, changeAt) ?? commandText(entry.command)
}

/** Describes a configuration entry by its change or its members; null for a command. */
export function configurationText(
  entry: Partial<LoggedEntry>,
  changeAt?: ChangeAt,
): string | null {
  const configuration = configurationIn(entry)
  if (!configuration) return null
  const change = changeAt?.(entry.index ?? 0, entry.term ?? 0)
  return change || membersText(configuration.members.map(({ id }) => id))
}

/** Why a message was lost. */
function lossText(reason: string): string {
  return reason === 'lost' ? reason : `lost: ${reason}`
}

/** Formats a command for display. Strings lose their quotes. */
export function commandText(command: unknown): string {
  const text = typeof command === 'string' ? command : (JSON.stringify(command) ?? '')
  return text.length > LONGEST_COMMAND ? `${text.slice(0, LONGEST_COMMAND)}…` : text
}

/** @deprecated Use `shortLabel` in short-labels.ts, which covers every kind of event. */
export function shortTextOf({ event, rpc }: RunEvent): string | null {
  if (!rpc || !['send', 'receive', 'drop'].includes(event)) return null
  const name = rpc.kind === 'request' ? rpc.method : 'reply'
  return event === 'receive' ? `${name} from ${rpc.from}` : `${name} to ${rpc.to}`
}
