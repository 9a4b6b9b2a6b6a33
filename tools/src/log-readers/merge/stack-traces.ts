/** Picks out the unrecognized lines that explain a failure, which a page should show. */
import type { MergedLine } from './merge.ts'

const GO_TEST = /^(?:=== RUN |\s*--- (?:PASS|FAIL|SKIP): )/
const TEST_RESULT = /^(?:(?:PASS|FAIL)\s*$|(?:ok|FAIL)\s+\S+\s+[\d.([]|exit status \d)/
/** How Go, Rust, Python and Java report a crash, and how loggers mark one. */
const CRASH =
  /^(?:panic|fatal error): |^goroutine \d+ .*\[|^\[signal SIG|^SIG[A-Z]+: |^WARNING: DATA RACE|\bpanicked at |^stack backtrace:|^Traceback \(|^Exception in thread /
export const CRASH_KEY = /^@?(?:level|severity|err|stack|traceback|exc_info)/i
export const CRASH_RECORD =
  /"@?(?:level|levelname|severity)" ?: ?"(?:d?panic|fatal|critical)"|"(?:stack|stack_?trace|traceback|exc_info)" ?: ?"|\[(?:PANIC|FATAL)\]|^\S+ \S+ C \| |\t(?:panic|fatal)\t/i
/** These follow the error's message, which has no fixed form. Syslog writes #011 for a tab. */
const FRAME = /^(?:\s+|#011)(?:at \S+(?: .*)?(?:\)|:\d+)$|\S+\.(?:go|s):\d+(?: |$))/
const TRACE_CONTINUES = /^(?:\s|#011|created by |Caused by: |[\w./*()[\]-]+\(.*\)$)/
/** Rust prints the message on the next line, and Python prints it after the frames. */
const MESSAGE_FOLLOWS = /\bpanicked at .*:$/
const EXCEPTION = /^[\w.]+(?:Error|Exception|Interrupt|Exit)\b/

const MAX_SEARCH_LENGTH = 4000
/** A trace may have a blank line in it, or another thread's. */
const MAX_GAP_LINES = 3

/** The latest unrecognized line of a file. */
interface Previous {
  readonly line: MergedLine
  readonly text: string
  readonly isInTrace: boolean
  readonly isTestOutput: boolean
  readonly isShown: boolean
}

export class TraceFinder {
  private readonly byFile = new Map<string, Previous>()

  isTestOutput({ file }: MergedLine): boolean {
    return this.byFile.get(file)?.isTestOutput ?? false
  }

  /** @returns the lines to show: none, this one, or the one before it too. */
  take(line: MergedLine): MergedLine[] {
    const text = line.bytes.toString('utf8', 0, MAX_SEARCH_LENGTH)
    const previous = this.byFile.get(line.file)
    const isFrame = FRAME.test(text)
    const continuesTrace =
      previous?.isInTrace === true &&
      line.number - previous.line.number <= MAX_GAP_LINES &&
      (TRACE_CONTINUES.test(text) ||
        EXCEPTION.test(text) ||
        MESSAGE_FOLLOWS.test(previous.text))
    const isInTrace = isFrame || continuesTrace || CRASH.test(text)
    const isTestOutput = previous?.isTestOutput || GO_TEST.test(text)
    const isShown =
      isInTrace || isTestOutput || TEST_RESULT.test(text) || CRASH_RECORD.test(text)
    this.byFile.set(line.file, { line, text, isInTrace, isTestOutput, isShown })
    const followsMessage = isFrame && previous?.line.number === line.number - 1
    if (followsMessage && !previous.isShown) return [previous.line, line]
    return isShown ? [line] : []
  }
}
