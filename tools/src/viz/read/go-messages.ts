import type { EventName, Fault, LoggedEntry, Role } from '../shared/event.ts'
import { splitGoList } from './go-values.ts'

/** The facts that can be reliably parsed from one log line of the Go original. */
export interface ParsedGoLine {
  readonly event: EventName
  readonly role?: Role
  readonly term?: number
  readonly commitIndex?: number
  readonly votedFor?: number
  readonly message?: ParsedGoRpc
  /** The server's whole log, if the line contains it; Go counts from 0. */
  readonly entries?: readonly LoggedEntry[]
  readonly fault?: Fault
}

/** One end of an RPC, before it is matched with the other. */
export interface ParsedGoRpc {
  readonly method: string
  readonly kind: 'request' | 'reply'
  readonly isSent: boolean
  /** The server at the other end, if the line names it. */
  readonly peer: number | null
  /** The payload as Go prints it, or null if the line omits it. */
  readonly body: string | null
}

const ROLE_CHANGE = /^becomes (Follower|Candidate|Leader|Dead)\b/
const TERM_PATTERN = /(?:\bterm=|\bcurrentTerm=|\{Term:)(\d+)/
const REQUEST_SENT = /^sending (\w+) to (\d+): (?:ni=-?\d+, args=)?(.*)$/
const REQUEST_RECEIVED = /^(RequestVote|AppendEntries|InstallSnapshot): (\{.*\})/
const REPLY_SENT = /^(?:\.\.\. )?(\w+) reply: &?(\{.*\})$/
const REPLY_RECEIVED = /^received (\w+?)Reply (\{.*\})$/
const APPEND_REPLY_RECEIVED = /^(\w+) reply from (\d+) (?:!?success)/
const SENDER_PATTERN = /(?:CandidateId|LeaderId):(\d+)/
const DROP_LINE = /^(drop|delay) (RequestVote|AppendEntries)/
const COMMIT_LINE = /(?:setting commitIndex=|leader sets commitIndex := )(-?\d+)/
const SUBMIT_LINE = /^Submit received by /

/** Parses the free-form text that a server logs. */
export function parseServerMessage(text: string): ParsedGoLine {
  const message = readMessage(text)
  if (message)
    return { event: message.isSent ? 'send' : 'receive', ...readTerm(text), message }
  const [, role] = ROLE_CHANGE.exec(text) ?? []
  const entries = readLog(text)
  if (role) return { event: 'role', role: role as Role, ...readTerm(text), ...entries }
  const [, commitIndex] = COMMIT_LINE.exec(text) ?? []
  if (commitIndex !== undefined) {
    return { event: 'commit', commitIndex: Number(commitIndex) }
  }
  if (text.startsWith('listening at ')) return { event: 'start' }
  if (SUBMIT_LINE.test(text)) return { event: 'submit' }
  if (DROP_LINE.test(text)) return { event: 'drop' }
  if (text.startsWith('election timer started')) {
    return { event: 'timer', ...readTerm(text) }
  }
  if (text.startsWith('... log')) return { event: 'append', ...entries }
  if (text.startsWith('send on commitchan')) return { event: 'apply' }
  return { event: 'note' }
}

/** `… log is now: [{42 1} {7 2}]`: the commands, each with its term. */
function readLog(text: string): { entries?: LoggedEntry[] } {
  const [, list] = /\blog(?: is now: |=)\[(.*)\]$/.exec(text) ?? []
  if (list === undefined) return {}
  const entries: LoggedEntry[] = []
  for (const item of splitGoList(list)) {
    const [, command, term] = /^\{(.*) (\d+)\}$/.exec(item) ?? []
    if (term === undefined) return {}
    entries.push({ index: entries.length, term: Number(term), command })
  }
  return { entries }
}

/** Extracts the server's own term, which can differ from an incoming message's. */
function readTerm(text: string): { term?: number } {
  const isIncoming = REQUEST_RECEIVED.test(text) || REPLY_RECEIVED.test(text)
  const match = isIncoming ? /\bcurrentTerm=(\d+)/.exec(text) : TERM_PATTERN.exec(text)
  return match ? { term: Number(match[1]) } : {}
}

function readMessage(text: string): ParsedGoRpc | null {
  const requestSent = REQUEST_SENT.exec(text)
  if (requestSent)
    return parsedRequest(
      requestSent[1] ?? '',
      true,
      Number(requestSent[2]),
      requestSent[3] ?? '',
    )
  const requestReceived = REQUEST_RECEIVED.exec(text)
  if (requestReceived) {
    const [, method = '', body = ''] = requestReceived
    const sender = SENDER_PATTERN.exec(body)
    const peer = sender ? Number(sender[1]) : null
    return parsedRequest(method, false, peer, body)
  }
  const replySent = REPLY_SENT.exec(text)
  if (replySent) return parsedReply(replySent[1] ?? '', true, null, replySent[2] ?? null)
  const replyReceived = REPLY_RECEIVED.exec(text)
  if (replyReceived)
    return parsedReply(replyReceived[1] ?? '', false, null, replyReceived[2] ?? null)
  const acked = APPEND_REPLY_RECEIVED.exec(text)
  if (acked) return parsedReply(acked[1] ?? '', false, Number(acked[2]), null)
  return null
}

function parsedRequest(
  method: string,
  isSent: boolean,
  peer: number | null,
  body: string,
): ParsedGoRpc {
  return { method, kind: 'request', isSent, peer, body }
}

function parsedReply(
  method: string,
  isSent: boolean,
  peer: number | null,
  body: string | null,
): ParsedGoRpc {
  return { method, kind: 'reply', isSent, peer, body }
}

const HARNESS_FAULT =
  /^(Disconnect|Reconnect|Crash|Restart|PeerDropCallsAfterN|PeerDontDropCalls) (\d+)/

const FAULT_KINDS: Readonly<Record<string, string>> = {
  Disconnect: 'disconnect',
  Reconnect: 'reconnect',
  Crash: 'crash',
  Restart: 'restart',
}

/** Parses the free-form text that the test harness logs. */
export function parseHarnessMessage(text: string): ParsedGoLine {
  const [, verb = '', peer] = HARNESS_FAULT.exec(text) ?? []
  const kind = FAULT_KINDS[verb]
  if (kind) return { event: 'fault', fault: { kind, peer: Number(peer) } }
  if (text.startsWith('submitting')) return { event: 'submit' }
  return { event: 'note' }
}
