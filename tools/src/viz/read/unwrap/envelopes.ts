/** The wrappers that store each line in a field of a record. */
import { type Fields, isObject } from '../ndjson.ts'
import { type Layer, sourceOfLabels } from './layer.ts'
import { parseWrapperTime } from './wrapper-time.ts'

/** Docker splits longer lines. */
const DOCKER_FRAGMENT_LENGTH = 16_000

const asText = (value: unknown) => (typeof value === 'string' ? value : undefined)
const asFields = (value: unknown): Fields => (isObject(value) ? value : {})

/** Opens the records of one input. */
export class EnvelopeOpener {
  private hasLineEndings = false

  /** Returns null if the record is a log line itself. */
  open(fields: Fields): Layer[] | null {
    const { data } = fields
    if (isObject(data) && data.resultType === 'streams' && Array.isArray(data.result))
      return data.result.flatMap((stream) => openLokiStream(asFields(stream)))
    const layer = this.openDocker(fields) ?? openJournal(fields) ?? openExport(fields)
    return layer && [layer]
  }

  /** Docker's json-file driver, and Fluent Bit's copy of it. */
  private openDocker(fields: Fields): Layer | null {
    const { log, stream, time, date, kubernetes, attrs } = fields
    if (typeof log !== 'string' || (stream ?? kubernetes) === undefined) return null
    const isComplete = log.endsWith('\n')
    // Some shippers strip the newline that marks the last fragment.
    this.hasLineEndings ||= isComplete
    return {
      text: isComplete ? log.slice(0, log.endsWith('\r\n') ? -2 : -1) : log,
      time: parseWrapperTime(time ?? date),
      source: sourceOfLabels(asFields(kubernetes ?? attrs)),
      channel: asText(stream) ?? '',
      isPartial:
        !isComplete &&
        (this.hasLineEndings || (!kubernetes && log.length >= DOCKER_FRAGMENT_LENGTH)),
    }
  }
}

function openJournal(fields: Fields): Layer | null {
  const { MESSAGE: message } = fields
  const time = fields.__REALTIME_TIMESTAMP
  if (message === undefined || (time ?? fields._HOSTNAME) === undefined) return null
  const program = fields.CONTAINER_NAME ?? fields.SYSLOG_IDENTIFIER ?? fields._COMM
  return {
    // A message with control characters, such as colors, is an array of bytes.
    text: Array.isArray(message)
      ? Buffer.from(message.filter(Number.isInteger)).toString('utf8')
      : (asText(message) ?? ''),
    time: parseWrapperTime(time),
    source: {
      name: asText(fields._HOSTNAME) ?? '',
      program: asText(program),
      pid: asText(fields._PID),
    },
  }
}

/** Loki through logcli or Grafana, stern, and Google Cloud Logging. */
function openExport(fields: Fields): Layer | null {
  const { line, timestamp, labels, podName, resource } = fields
  const time = timestamp ?? fields.date
  const isLoki =
    (time ?? labels) !== undefined && (fields.msg ?? fields.message) === undefined
  const text =
    (isLoki ? asText(line) : undefined) ??
    (podName && fields.containerName ? asText(fields.message) : undefined) ??
    asText(fields.textPayload)
  if (text === undefined) return null
  const rawLabels = asFields(resource).labels ?? labels ?? fields.fields ?? fields
  return {
    text: text.trimEnd(),
    time: parseWrapperTime(time),
    source: sourceOfLabels(asFields(rawLabels)),
  }
}

/** One stream in a response of Loki's query API. */
function openLokiStream({ stream, values }: Fields): Layer[] {
  const source = sourceOfLabels(asFields(stream))
  return (Array.isArray(values) ? values : [])
    .filter(Array.isArray)
    .map(([time, line]) => ({
      text: asText(line)?.trimEnd() ?? '',
      time: parseWrapperTime(time),
      source,
    }))
}
