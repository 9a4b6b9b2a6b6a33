// Released signatures under `tools/viz`; see docs/compatibility.md.

import { ClusterExplainer } from '../src/viz/analyze/causes/cluster-explainer.ts'
import * as terms from '../src/viz/analyze/terms.ts'
import * as reader from '../src/viz/read/cluster/format-reader.ts'
import type { LogOrigin, Segment } from '../src/viz/read/cluster/track.ts'
import type { FormatOptions, LogFormat } from '../src/viz/read/formats/format.ts'
import type { Fields } from '../src/viz/read/ndjson.ts'
import { plainText } from '../src/viz/read/plain-text.ts'
import * as stream from '../src/viz/read/stream.ts'
import * as testLog from '../src/viz/read/test-log.ts'
import type { UnrecognizedFile } from '../src/viz/read/unrecognized-file.ts'
import type * as layer from '../src/viz/read/unwrap/layer.ts'
import { hasAddedTimestamp, type InputLine, splitTimestamp } from './viz-containers.ts'
import { OutageTracker } from './viz-outage.ts'
import { PrefixStripper } from './viz-wrappers.ts'

export type { SkipHandler } from '../src/viz/read/cluster/format-reader.ts'
export type { StreamOptions } from '../src/viz/read/stream.ts'

function unwrap(line: InputLine): InputLine {
  const text = line.bytes.toString('utf8')
  const isStamped = line.time === undefined && hasAddedTimestamp(text)
  return isStamped ? splitTimestamp(text, line.number) : line
}

function upgrade(line: InputLine): layer.InputLine {
  const { bytes, number, time } = unwrap(line)
  if (time === undefined) return { bytes, number }
  return { bytes, number, time: { time, timeResolutionMs: 0, hasZone: true } }
}

function withoutPrefix(
  line: layer.InputLine,
  stripper: PrefixStripper,
): layer.InputLine {
  const text = plainText(line.bytes.toString('utf8'))
  const rest = stripper.remove(text)
  return rest === text ? line : { ...line, bytes: Buffer.from(rest) }
}

/** @deprecated */
export class TestLogReader extends testLog.TestLogReader {
  private readonly stripper = new PrefixStripper()

  override take(line: layer.InputLine, _batch?: readonly layer.InputLine[]): void {
    super.take(withoutPrefix(line, this.stripper))
  }
}

/** @deprecated */
export function decodeLine(line: InputLine): {
  text: string
  fields: Fields | null
  time: number | undefined
} {
  const { bytes, time } = unwrap(line)
  return { ...reader.decodeLine(bytes), time }
}

/** @deprecated */
export class FormatReader {
  private readonly reader: reader.FormatReader

  constructor(
    origin: LogOrigin,
    format: LogFormat,
    options: FormatOptions,
    onSkip: reader.SkipHandler,
  ) {
    this.reader = new reader.FormatReader(origin, format, { ...options, onSkip })
  }

  take(line: InputLine): void {
    this.reader.take(upgrade(line))
  }

  finish(): Segment[] {
    return this.reader.finish()
  }

  notes(): string[] {
    return this.reader.notes()
  }
}

/** @deprecated */
export class LogStream {
  readonly origin: LogOrigin
  private readonly stream: stream.LogStream
  private readonly stripper = new PrefixStripper()

  constructor(
    origin: LogOrigin,
    options: stream.StreamOptions,
    other: UnrecognizedFile,
  ) {
    const { file, container: name } = origin
    const source = name === undefined ? undefined : { name }
    this.origin = origin
    this.stream = new stream.LogStream(
      { file, source, other, groups: new Set() },
      options,
    )
  }

  get isRecognized(): boolean {
    return this.stream.isRecognized
  }

  get isDetected(): boolean {
    return this.stream.isDetected
  }

  add(line: InputLine): void {
    this.stream.add(withoutPrefix(upgrade(line), this.stripper))
  }

  flush(): void {
    this.stream.flush()
  }

  finish(): Segment[] {
    return this.stream.finish().map((segment) => ({ ...segment, origin: this.origin }))
  }

  notes(): string[] {
    return this.stream.notes()
  }
}

/** @deprecated Causes now come from the lines passed to `add`, not from `tracker`. */
export class TermTable extends terms.TermTable {
  tracker = new OutageTracker(null, -1)

  constructor() {
    super(new ClusterExplainer())
  }

  addLeaderRestart(_ledTerm: number, _lastRow: number): void {}
}
