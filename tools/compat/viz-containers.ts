// Released as `tools/viz/read/cluster/containers`; see docs/compatibility.md.

import { parseTimestamp } from '../src/viz/read/formats/timestamp.ts'
import { plainText } from '../src/viz/read/plain-text.ts'

export interface InputLine {
  readonly bytes: Buffer
  /** Starts at 1. */
  readonly number: number
  /** The time that `--timestamps` added. */
  readonly time?: number | undefined
}

const KUBECTL = /^\[pod\/([^\s/\]]+\/[^\s\]]+)\](?: |$)/
const COMPOSE = /^([\d_.-]{0,64}[a-z][\w.-]{0,200}) +\|(?: |$)/i
const LOG_LEVEL = /^(?:trace|debug|info|warn|warning|error|fatal)$/i
const TIMESTAMP = /^(\d{4}-\d\d-\d\dT[\d:]{8}\.\d{9}(?:Z|[+-]\d\d:\d\d))(?: |$)/

/** Returns null if the line has no container prefix. */
export function splitContainer(
  line: InputLine,
): { container: string; line: InputLine } | null {
  const text = plainText(line.bytes.toString('utf8'))
  const [prefix = '', container] = KUBECTL.exec(text) ?? COMPOSE.exec(text) ?? []
  if (container === undefined || LOG_LEVEL.test(container)) return null
  return { container, line: splitTimestamp(text.slice(prefix.length), line.number) }
}

export function splitTimestamp(text: string, number: number): InputLine {
  const [prefix = '', timestamp] = TIMESTAMP.exec(text) ?? []
  const time = timestamp === undefined ? undefined : parseTimestamp(timestamp)?.time
  return { bytes: Buffer.from(text.slice(prefix.length)), number, time }
}

/** Whether `--timestamps` added a time to a line that has one of its own, or is JSON. */
export function hasAddedTimestamp(text: string): boolean {
  const [prefix] = TIMESTAMP.exec(text) ?? []
  return (
    prefix !== undefined &&
    /^\s*(?:\{|(?:raft)?\d{4}[-/]\d\d)/.test(text.slice(prefix.length))
  )
}
