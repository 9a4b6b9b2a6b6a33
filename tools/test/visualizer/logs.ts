import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import {
  type WriteOptions,
  type WrittenTimelines,
  writeTimelines,
} from '../../src/visualizer/command/timelines.ts'
import {
  decodeTimeline,
  inflateBase64,
  type TimelineData,
} from '../../src/visualizer/model/decode.ts'
import { RawLines } from '../../src/visualizer/model/raw-lines.ts'
import { Timeline } from '../../src/visualizer/model/timeline.ts'
import {
  type EventExplanation,
  explainEvent,
  parseEventFields,
} from '../../src/visualizer/narrative/explanation.ts'
import { tempFolder } from '../support/temp-folder.ts'

/** Builds a test log, filling in a default time and test name for each line. */
export function logOf(...lines: object[]): string {
  const full = lines.map((line, i) => ({ level: 30, time: i, test: 'a test', ...line }))
  return `${full.map((line) => JSON.stringify(line)).join('\n')}\n`
}

/** The line of a server that wins a term. */
export function leader(server: number, term: number) {
  return { event: 'role', role: 'Leader', server, term, msg: 'leads' }
}

export function logInput(text: string | Buffer, name = 'The log') {
  return { name, stream: Readable.from([Buffer.from(text)]) }
}

export function write(
  text: string | Buffer,
  options: Partial<WriteOptions> = {},
): Promise<WrittenTimelines> {
  return writeTimelines({ inputs: [logInput(text)], outDir: tempFolder(), ...options })
}

/** Like `write`, for several logs by name. */
export function writeAll(
  files: Record<string, string | Buffer>,
  options: Partial<WriteOptions> = {},
): Promise<WrittenTimelines> {
  const inputs = Object.entries(files).map(([name, text]) => logInput(text, name))
  return writeTimelines({ inputs, outDir: tempFolder(), ...options })
}

export interface DecodedPage {
  readonly html: string
  readonly data: TimelineData
  readonly timeline: Timeline
  readonly raw: RawLines
}

/** Decodes a written page the same way that its script does. */
export async function readPage(file: string | URL): Promise<DecodedPage> {
  const html = readFileSync(file, 'utf8')
  const [first = '', ...chunks] = [...html.matchAll(/<!--(.*?)-->/g)].map(
    ([, text]) => text,
  )
  const data = await decodeTimeline(inflateBase64(first))
  const timeline = new Timeline(data)
  const raw = new RawLines(timeline, (chunk) => chunks[chunk] ?? '')
  return { html, data, timeline, raw }
}

/** Writes and decodes the page for a single-test log. */
export async function pageOf(
  text: string | Buffer,
  options: Partial<WriteOptions> = {},
): Promise<DecodedPage> {
  const { pages } = await write(text, options)
  return readPage(pages[0]?.file ?? '')
}

/** The timeline of a test log with these lines. */
export async function timelineOf(...lines: object[]): Promise<Timeline> {
  return (await pageOf(logOf(...lines))).timeline
}

export function everyRow({ rows }: Timeline): number[] {
  return Array.from({ length: rows }, (_, row) => row)
}

/** Explains a row by its own line, without the request behind a reply. */
export async function explainRow(
  { timeline, raw }: DecodedPage,
  row: number,
): Promise<EventExplanation> {
  return explainEvent(timeline, row, parseEventFields(await raw.line(row)), null)
}
