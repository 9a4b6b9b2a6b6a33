/** The fields that follow an event's message in the terminal. */

import { describeOperation, operationIn, parseOperation } from './command.ts'
import { describeListedEntry } from './entry.ts'
import {
  eventSpecificFields,
  isKnownEvent,
  type KnownEvent,
  type LoggedEntry,
  type Rpc,
  type State,
  type TestLogLine,
} from './event.ts'
import { allowsStaleRead, informativeArgs, rpcFamily } from './rpc.ts'
import { describeStep, stepOf } from './step.ts'
import { clip } from './text.ts'

const MAX_VALUE_LENGTH = 40
const MAX_ENTRIES = 3
/** The largest number of servers in a cluster. */
const MAX_IDS = 9

/** The state that an event's message already gives, or that follows from it. */
const STATED_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['vote', ['votedFor']],
  ['append', ['lastLogIndex', 'lastLogTerm']],
  ['truncate', ['lastLogIndex', 'lastLogTerm']],
  ['progress', ['nextIndex', 'matchIndex']],
  ['commit', ['commitIndex']],
  ['apply', ['lastApplied']],
  [
    'snapshot',
    ['commitIndex', 'lastApplied', 'firstLogIndex', 'lastLogIndex', 'lastLogTerm'],
  ],
])

const INITIAL_STATE: State = {
  votedFor: null,
  commitIndex: 0,
  lastApplied: 0,
  firstLogIndex: 1,
  lastLogIndex: 0,
  lastLogTerm: 0,
  clusterId: null,
}

/** The fields that we log with each kind of event. Its message or details cover them. */
const OWN_FIELDS: Readonly<Record<KnownEvent, readonly string[]>> = {
  note: ['reason', 'ignored', 'faultyStart'],
  'test-start': [
    'part',
    'seed',
    'network',
    'servers',
    'replay',
    'scripted',
    'machines',
    'checked',
  ],
  'test-end': ['status', 'durationMs', 'error', 'evidence', 'checked', 'unchecked'],
  'test-step': [],
  role: [],
  timer: [],
  send: [],
  receive: [],
  drop: ['reason'],
  submit: ['index', 'command'],
  append: ['entries'],
  truncate: ['index'],
  commit: [],
  apply: ['index', 'command', 'skippedRetryOf'],
  persist: ['index'],
  fault: ['fault'],
  check: ['invariant', 'evidence'],
  start: [],
  vote: [],
  progress: ['peer', 'matchIndex', 'nextIndex'],
  invoke: ['f', 'key', 'value', 'args', 'if', 'stale'],
  return: ['f', 'key', 'value', 'args', 'if', 'stale', 'outcome', 'answer'],
  snapshot: ['index', 'snapshot'],
}

/** Nests the fields that we don't log with this event, lest they be taken for ours. */
export function nestFields(event: unknown, fields: object): object {
  if ('customFields' in fields) return fields
  if (!isKnownEvent(event)) return { customFields: fields }
  const line: Record<string, unknown> = {}
  for (const [name, value] of Object.entries(fields)) {
    const isCommon = (name === 'state' || name === 'rpc') && value instanceof Object
    if (isCommon || OWN_FIELDS[event].includes(name)) line[name] = value
    else line.customFields = Object.assign(line.customFields ?? {}, { [name]: value })
  }
  return line
}

/** The fields that a learner added to a line. For a custom event, that is all of them. */
export function addedDetails(line: TestLogLine): string {
  const ours = isKnownEvent(line.event) ? OWN_FIELDS[line.event] : []
  const fields = Object.entries(eventSpecificFields(line))
  const added = Object.fromEntries(fields.filter(([name]) => !ours.includes(name)))
  return describeFields({ ...added, ...Object(line).customFields })
}

/** An RPC's arguments or the new state, and any added fields. */
export function allDetails(line: TestLogLine): string {
  if (!isKnownEvent(line.event)) return addedDetails(line)
  if (line.event === 'test-step') return withAdded(describeStep(stepOf(line)), line)
  if (line.event === 'invoke' || line.event === 'return') {
    const {
      f: _f,
      key: _key,
      outcome: _outcome,
      args,
      ...rest
    } = eventSpecificFields(line)
    return describeFields({ ...Object(args), ...rest })
  }
  return withAdded(describeFields(line.rpc?.args ?? line.state ?? {}), line)
}

/** Only what the event changed, and what the rest of the line doesn't say. */
export function newDetails(line: TestLogLine, before: State): string {
  if (!isKnownEvent(line.event) || line.event === 'invoke') return allDetails(line)
  return withAdded(describeChange(line, before), line)
}

function withAdded(details: string, line: TestLogLine): string {
  return [describeSkip(line), details, addedDetails(line)].filter(Boolean).join(' ')
}

export function describeSkip({
  skippedRetryOf,
}: Pick<TestLogLine, 'skippedRetryOf'>): string {
  return skippedRetryOf ? `skipped as a retry of entry ${skippedRetryOf}` : ''
}

function describeChange(line: TestLogLine, before: State): string {
  const { event, rpc, state } = line
  if (event === 'test-step') return describeStep(stepOf(line))
  if (event === 'return') {
    const { answer } = eventSpecificFields(line)
    return describeResult(Object(answer).result ?? answer)
  }
  if (event === 'submit') return describeSession(parseOperation(line.command))
  // The line that sent a lost message has its fields.
  if (rpc) return event === 'drop' ? '' : describeRpc(rpc, line.term)
  const stated = STATED_FIELDS.get(event) ?? []
  const old: Record<string, unknown> = { ...INITIAL_STATE, ...before }
  const changed = Object.entries(state ?? {}).filter(([name, value]) => {
    const json = JSON.stringify(value)
    // A leader's tables are emptied when it steps down, which its new role says.
    return json !== '{}' && json !== JSON.stringify(old[name]) && !stated.includes(name)
  })
  return describeFields(Object.fromEntries(changed)).replace(/"(\d+)":/g, '$1:')
}

function describeRpc(rpc: Rpc, ownTerm: number | undefined): string {
  const args = { ...informativeArgs(rpc) }
  const operation = operationIn(args)
  if (operation) {
    const hasArguments = Object.keys(operation).length > 1
    const words = [
      hasArguments && shorten(describeOperation(operation)),
      describeSession(operation),
    ]
    return [...words, allowsStaleRead(args) ? 'stale=true' : '']
      .filter(Boolean)
      .join(' ')
  }
  if (typeof args.outcome === 'string') return describeOutcome(args)
  // An election is about terms. Elsewhere, a term is news only if it differs.
  if (args.term === ownTerm && rpcFamily(rpc.method) !== 'vote') delete args.term
  if (args.leaderId === rpc.from) delete args.leaderId
  if (args.isHandover === false) delete args.isHandover
  if (typeof args.data === 'string') {
    delete args.data
    delete args.placed
  }
  return describeFields(args).replace(
    /\b(\w+)Index=(\d+) \1Term=(\d+)/g,
    '$1Index=$2@t$3',
  )
}

/** A server's reply to a client. */
export function describeOutcome({
  outcome,
  reason,
  result,
  leaderId,
}: Rpc['args']): string {
  const hint = typeof leaderId === 'number' ? `, try ${leaderId}` : ''
  return `${outcome}: ${typeof reason === 'string' ? reason : describeResult(result)}${hint}`
}

/** A response's value and version. A write's previous value is rarely the point. */
function describeResult(result: unknown): string {
  const { kind, previous: _previous, held, pairs, ...rest } = Object(result)
  if (Array.isArray(pairs)) rest.keys = pairs.length
  const fields = describeFields(held === false ? { held, ...rest } : rest)
  return [typeof kind === 'string' ? kind : '', fields].filter(Boolean).join(' ')
}

function describeSession(operation: Record<string, unknown> | null): string {
  const { session } = operation ?? {}
  return session === undefined ? '' : `session=${shorten(JSON.stringify(session))}`
}

function describeFields(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${describeValue(value)}`)
    .join(' ')
}

function describeValue(value: unknown): string {
  if (Array.isArray(value)) return describeEntries(value)
  return shorten(JSON.stringify(value) ?? 'undefined')
}

/** Formats the first few log entries as `command@tTERM`, and counts the rest. */
function describeEntries(entries: readonly unknown[]): string {
  const limit = entries.every((entry) => typeof entry === 'number')
    ? MAX_IDS
    : MAX_ENTRIES
  const shown = entries.slice(0, limit).map((entry) => {
    if (!isEntry(entry)) return describeValue(entry)
    return `${shorten(describeListedEntry(entry))}@t${entry.term}`
  })
  const omittedCount = entries.length - shown.length
  return `[${[...shown, ...(omittedCount > 0 ? [`… ${omittedCount} more`] : [])].join(', ')}]`
}

function isEntry(value: unknown): value is Pick<LoggedEntry, 'term' | 'command'> {
  return typeof value === 'object' && value !== null && 'term' in value
}

function shorten(text: string): string {
  return clip(text, MAX_VALUE_LENGTH, MAX_VALUE_LENGTH - 1)
}
