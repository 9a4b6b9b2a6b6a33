import { LIVE_LOG, TEST_LOG } from './cluster/native-events.ts'
import type { FormatOptions, LogFormat } from './formats/format.ts'
import { FORMATS, SPECIFIC_FORMATS } from './formats/index.ts'
import { json } from './formats/json.ts'
import { pattern } from './formats/pattern.ts'
import type { Fields } from './ndjson.ts'
import { looksLikeFormat } from './unwrap/embedded.ts'

/** How many lines to sample after the first recognized one, in case a better match follows. */
const SPECIFIC_SAMPLE_LINES = 200
const GENERIC_SAMPLE_LINES = 20_000
const SEARCHED_CHARACTERS = 2000

// These aren't anchored, because a test log may have any prefix.
const TEST_FIELD = /[{,] ?"test": ?"/
const TIME_FIELD = /[{,] ?"time": ?-?\d/
const TEST_OUTPUT =
  /"Action":"(?:start|run|output)"|time {2}server {2}role +term {2}what happens/
const GO_ORIGINAL =
  /:\d\d(?:\.\d+)? (?:\S+\.go:\d+: )?\[(?:TEST\] |kv \d+\] |\d+\] (?:election timer started \(|listening at |becomes (?:Follower with term=|Candidate \(currentTerm=|Leader; term=|Dead)|(?:RequestVote|AppendEntries): \{Term:))/
/** The layout of the Go original, which its forks fill with their own messages. */
const GO_LAYOUT = /(?<!\d{4}[-/]\d\d[-/]\d\d[ T])\d\d:\d\d:\d\d(?:\.\d+)? \[\d+\]/
const GO_TEST = /=== RUN |--- (?:PASS|FAIL|SKIP): /
const COURSE_TEST = /^Test(?: \(\d[A-Z]\))?: /

export type StreamFormat = LogFormat | typeof TEST_LOG | typeof LIVE_LOG

/** Detects the format of a stream from its first lines. */
export class FormatDetector {
  private readonly options: FormatOptions
  private best: LogFormat | undefined
  private confirmed: StreamFormat | undefined
  private sampled = 0
  private hasGoLayout = false
  private hasGoTest = false
  private hasCourseTest = false

  constructor(options: FormatOptions) {
    this.options = options
  }

  /** The best match so far. */
  get format(): StreamFormat | undefined {
    if (this.confirmed) return this.confirmed
    if (this.hasGoLayout && !this.hasCourseTest && !this.isSpecific) return TEST_LOG
    return this.best ?? (this.hasGoTest || this.hasGoLayout ? TEST_LOG : undefined)
  }

  get isDone(): boolean {
    const needed = this.isSpecific ? SPECIFIC_SAMPLE_LINES : GENERIC_SAMPLE_LINES
    return this.confirmed !== undefined || this.sampled >= needed
  }

  add(text: string, fields: Fields | null): void {
    const { options } = this
    this.best = FORMATS.find(
      (format) => format === this.best || looksLikeFormat(format, text, fields, options),
    )
    const start = text.slice(0, SEARCHED_CHARACTERS)
    this.hasGoLayout ||= !fields && GO_LAYOUT.test(start)
    this.hasGoTest ||= GO_TEST.test(start)
    this.hasCourseTest ||= COURSE_TEST.test(start)
    if (this.format) this.sampled += 1
    const hasMappedField = Object.values(options.fields ?? {}).some(
      (name) => fields?.[name] !== undefined,
    )
    if (this.best === pattern || (this.best === json && hasMappedField))
      this.confirmed = this.best
    else if (TEST_FIELD.test(text) && TIME_FIELD.test(text)) {
      this.confirmed = text.startsWith('data:') ? LIVE_LOG : TEST_LOG
    } else if (
      TEST_OUTPUT.test(start) ||
      (!this.hasCourseTest && GO_ORIGINAL.test(start))
    ) {
      this.confirmed = TEST_LOG
    }
  }

  get isSpecific(): boolean {
    return this.best !== undefined && SPECIFIC_FORMATS.includes(this.best)
  }
}
