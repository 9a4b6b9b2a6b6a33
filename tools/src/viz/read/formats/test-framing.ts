/** The lines that `go test` and the 6.5840 tester print around each test. */
import type { LogRecord } from './format.ts'

export const TEST_BANNER = /^(Test(?: \(\w+\))?: .*)\.\.\.$/
const RUN_LINE = /^=== RUN +(\S+)/
const RESULT_LINE = /^--- (PASS|FAIL|SKIP): /
const PASSED_LINE = /^ *\.\.\. Passed\b/
const REASON_LINE = /^(?:Fatal: |panic: |fatal error: | +\w+\.go:\d+: )/
const EXIT_LINE = /^(?:FAIL\b|exit status \d)/

export class TestFraming {
  /** The program that announced the test. With -v both do, and Go takes precedence. */
  private openedBy: 'go' | 'tester' | null = null
  private failureReason: string | undefined

  /** Returns null for a line that is not part of the framing. */
  parse(msg: string): LogRecord | null {
    const name = RUN_LINE.exec(msg)?.[1]
    const test = name ?? TEST_BANNER.exec(msg)?.[1]?.trim()
    if (test !== undefined && (name !== undefined || this.openedBy !== 'go')) {
      this.openedBy = name === undefined ? 'tester' : 'go'
      this.failureReason = undefined
      return { event: 'test-start', test, msg }
    }
    if (this.openedBy === null) return null
    if (REASON_LINE.test(msg)) this.failureReason = msg.trim()
    const result = RESULT_LINE.exec(msg)?.[1]
    if (result === 'FAIL' || EXIT_LINE.test(msg))
      return this.end('fail', this.failureReason ?? msg)
    if (result) return this.end(result === 'PASS' ? 'pass' : 'skip', msg)
    return this.openedBy === 'tester' && PASSED_LINE.test(msg)
      ? this.end('pass', msg)
      : null
  }

  private end(status: 'pass' | 'fail' | 'skip', msg: string): LogRecord {
    this.openedBy = null
    return { event: 'test-end', status, msg }
  }
}
