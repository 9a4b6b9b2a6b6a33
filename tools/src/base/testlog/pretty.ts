import { applyStyle, type Style } from '../cli/terminal/styles.ts'
import { readableMessage } from './command.ts'
import { allDetails, newDetails } from './details.ts'
import { isKnownEvent, type Role, type State, type TestLogLine } from './event.ts'
import { describeMatchedRequest, type MatchedRequest } from './requests.ts'
import { instanceLabel, stepMark, stepOf } from './step.ts'
import { clip } from './text.ts'

export interface PrettyOptions {
  /** Times are shown relative to this, in ms. */
  readonly startTime?: number
  readonly color?: boolean
  /** The server's previous state. With it, the line shows only what is new. */
  readonly before?: State | undefined
  /** The membership change that the event appends or applies. */
  readonly change?: string | undefined
  /** The request that the line's reply is for. */
  readonly request?: MatchedRequest | undefined
}

const ROLE_STYLES: Readonly<Record<Role, Style>> = {
  Follower: 'blue',
  Candidate: 'yellow',
  Leader: 'green',
  Dead: 'gray',
}

/** These column widths fit times under 1,000 s and terms under 1,000. */
const TIME_WIDTH = 11
const SOURCE_WIDTH = 6
const ROLE_WIDTH = 9
const TERM_WIDTH = 4

/** A step has no term, so its text begins in this column, and has more room. */
export const STEP_COLUMN = TIME_WIDTH + SOURCE_WIDTH + ROLE_WIDTH + 6
/** Unless all details are wanted, these keep a step to about three rows of 80 columns. */
const MAX_STEP_LENGTH = { code: 100, values: 60 }
/** What is left of 120 columns for a message and its details. */
const MAX_TEXT = 81

/**
 * Formats a test log line for the terminal: the time in ms, the server, its role and
 * term after the event, the message, and abbreviated details.
 */
export function prettyLine(line: TestLogLine, options: PrettyOptions = {}): string {
  const { startTime = 0, color = false, before, change, request } = options
  const colorize = (style: Style, text: string) =>
    color ? applyStyle(style, text) : text
  const time = (line.time - startTime).toFixed(3).padStart(TIME_WIDTH)
  const source = sourceLabel(line).padEnd(SOURCE_WIDTH)
  const step = stepOf(line)
  const isStep = line.event === 'test-step'
  const roleAndTerm = [
    (step ? `line ${step.line}` : (line.role ?? '')).padEnd(ROLE_WIDTH),
    ...(isStep
      ? []
      : [(line.term === undefined ? '' : `t${line.term}`).padEnd(TERM_WIDTH)]),
  ].join(' ')
  const shorten = (text: string, max: number) =>
    isStep && before ? clip(text, max, max - 1) : text
  const role = colorize(line.role ? ROLE_STYLES[line.role] : [], roleAndTerm)
  const kind = isKnownEvent(line.event) ? '' : `[${line.event}]`
  const suffix = line.event === 'append' && change ? `: ${change}` : ''
  const text = `${kind} ${stepMark(step)}${readableMessage(line, change)}${suffix}`
  const message = colorize(
    messageStyle(line),
    toSafeLine(shorten(text.trim(), MAX_STEP_LENGTH.code)),
  )
  const fields = shorten(
    before ? newDetails(line, before) : allDetails(line),
    MAX_STEP_LENGTH.values,
  )
  const requestText = describeMatchedRequest(line, request)
  const full = `${fields} (${requestText})`.trimStart()
  // A reply to the latest request on its link is clear enough without it.
  const isCut = before && !request?.ageMs && text.trim().length + full.length > MAX_TEXT
  const details = toSafeLine(requestText && !isCut ? full : fields)
  return [
    colorize('dim', time),
    source,
    role,
    message,
    details && colorize('dim', details),
  ]
    .join('  ')
    .trimEnd()
}

function sourceLabel({ server, client, testInstance }: TestLogLine): string {
  if (client !== undefined) return `c${client}`
  return server === undefined ? 'TEST' : instanceLabel(server, testInstance)
}

function messageStyle(line: TestLogLine): Style {
  switch (line.event) {
    case 'start':
    case 'role':
      return line.role ? ['bold', ...[ROLE_STYLES[line.role]].flat()] : 'bold'
    case 'drop':
    case 'check':
      return 'red'
    case 'fault':
      return 'magenta'
    case 'test-step':
      return line.step?.status === 'fail' ? 'red' : 'cyan'
    case 'test-start':
      return 'bold'
    case 'test-end':
      return line.status === 'fail' ? ['bold', 'red'] : 'bold'
    default:
      return []
  }
}

/** Replaces line breaks, and control characters that could hijack the terminal. */
function toSafeLine(text: string): string {
  return text.replace(/\s*[\r\n]+\s*/g, ' ⏎ ').replace(/\p{Cc}/gu, '�')
}
