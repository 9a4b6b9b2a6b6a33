import { stripVTControlCharacters } from 'node:util'
import type { SerializedError } from 'vitest/node'
import {
  dotestCommand,
  quoteTestName,
  relativePath,
  slashed,
} from '../../base/cli/platform.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { defineInvariant } from '../../base/testlog/invariants.ts'
import { codeFrame, readLines } from '../../sim/diagnose/diagnosis.ts'

/** The name for a failure that belongs to no test. */
export const OUTSIDE_TESTS = 'outside of the tests'

/** Dependencies and our tools. An excerpt of these would blame the wrong code. */
const EXTERNAL_CODE = /node_modules|^tools\//

/** For these, the line that threw says more than the test's line does. */
const CRASH_ERROR_NAME = /^(Type|Reference|Range|Syntax|Runaway)Error$/

/** The first error in esbuild's message. Any others usually follow from it. */
const COMPILE_ERROR = /^Transform failed with .*\n(.+?):(\d+):(\d+): ERROR: (.*)/

const MAX_CALLERS = 4

/** Vitest copies an error's own fields out of the test's thread. */
export interface TestError extends SerializedError {
  /** Set for an `InvariantViolation`. */
  readonly invariant?: string
  /** The replay command as the harness words it, to follow the message. */
  readonly replayNote?: string
}

interface StackFrame {
  readonly method?: string
  readonly file: string
  readonly line: number
  readonly column: number
}

/** Formats a test's error with its message, diff and source location. */
export function formatTestError(
  root: string,
  error: TestError,
  styleDiffLine = (line: string): string => line,
): string {
  const [, path, line, column, problem] = COMPILE_ERROR.exec(error.message ?? '') ?? []
  if (path) {
    const location = `${relativePath(root, path)}:${line}:${Number(column) + 1}`
    return `SyntaxError: ${problem}\nat ${location}\n${codeFrame(path, Number(line))}`
  }
  const { frame, callers } = locate(root, error)
  // Vitest adds colors of its own, even when the output isn't a terminal.
  const diff = stripVTControlCharacters(String(error.diff ?? ''))
  return [
    stripVTControlCharacters(headlineOf(error)),
    diff.replace(/.+/g, styleDiffLine),
    frame ? `at ${formatLocation(root, frame)}` : '',
    frame ? codeFrame(frame.file, frame.line) : '',
    ...callers,
  ]
    .filter(Boolean)
    .join('\n')
}

/** Only Node's message says that it stopped the test's thread at the heap limit. */
export function isOutOfMemory({ message }: TestError): boolean {
  return /memory limit/.test(message)
}

/** The line of code that `formatTestError` points at; empty if there is none. */
export function failingLine(root: string, error: TestError): string {
  const { frame } = locate(root, error)
  return (frame && readLines(frame.file)[frame.line - 1]) ?? ''
}

function locate(
  root: string,
  error: TestError,
): { frame: StackFrame | undefined; callers: string[] } {
  if (error.name === 'SetupError') {
    // Its stack has only the code at fault, which may be an invariant in the tools.
    const [frame, ...others] = (error.stacks ?? []) as StackFrame[]
    return { frame, callers: describeCallers(root, others) }
  }
  const frames = repositoryFrames(root, error)
  if (CRASH_ERROR_NAME.test(error.name ?? '') && isSource(root, frames[0])) {
    const callers = frames.slice(1).filter((frame) => isSource(root, frame))
    return { frame: frames[0], callers: describeCallers(root, callers) }
  }
  const testFrame = frames.find(({ file }) => file.endsWith('.test.ts'))
  // A violation is noticed wherever an event ends, which is rarely where the bug is.
  const fallback = error.name === 'InvariantViolation' ? undefined : frames[0]
  return { frame: testFrame ?? fallback, callers: [] }
}

/** A violation's definition goes between its message and the replay command. */
function headlineOf({
  name,
  message,
  invariant = '',
  replayNote = '',
}: TestError): string {
  const headline = name ? `${name}: ${message}` : message
  const definition = name === 'InvariantViolation' && defineInvariant(invariant)
  return (
    (definition ? `${headline}\n${definition}` : headline) +
    replayNote.replace(/\S.*/g, unbroken)
  )
}

/** A crash often comes from a bad argument, so the bug may be further up. */
function describeCallers(root: string, frames: readonly StackFrame[]): string[] {
  const callers = frames.map((frame) => {
    const method = frame.method?.replace(/^\w+\./, '') || 'a callback'
    return `called from ${method}, at ${formatLocation(root, frame)}`
  })
  return [...new Set(callers)].slice(0, MAX_CALLERS)
}

function isSource(root: string, frame: StackFrame | undefined): boolean {
  return relativePath(root, frame?.file ?? root)
    .split('/')
    .includes('src')
}

/** Loop guards shift the columns of a part's sources, so those get a line only. */
function formatLocation(root: string, frame: StackFrame): string {
  const column = isSource(root, frame) ? '' : `:${frame.column}`
  return `${relativePath(root, frame.file)}:${frame.line}${column}`
}

/** The stack frames in this repository's own code, innermost first. */
function repositoryFrames(root: string, error: SerializedError): StackFrame[] {
  const frames = (error.stacks ?? []) as StackFrame[]
  return frames.filter(
    ({ file }) =>
      file.startsWith(`${slashed(root)}/`) &&
      !EXTERNAL_CODE.test(relativePath(root, file)),
  )
}

/** The test files in an error's stack trace. */
export function testFilesOf({ stacks = [] }: SerializedError): string[] {
  return stacks.map(({ file }) => file).filter((file) => file.endsWith('.test.ts'))
}

/** The command that reruns a test of a part or an exercise. */
export function commandFor(part: string, test: string, seed: number | null): string {
  if (test === OUTSIDE_TESTS) return dotestCommand(part)
  const seedOption = seed === null ? '' : ` --seed ${seed}`
  return dotestCommand(`${part} ${quoteTestName(test)}${seedOption}`)
}
