/** A problem at one line of a learner's code, and how it is printed. */
import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { Site } from '../../base/source/syntax-tree.ts'

export interface Diagnosis extends Omit<Site, 'method'> {
  /** One line that says what is wrong. */
  readonly problem: string
  /** What to write instead. It may have several lines. */
  readonly fix?: string
}

/** A use of something that the simulator doesn't control. */
export interface Escape extends Diagnosis, Site {
  /** Whether it moves work out of virtual time, so that no test can be trusted. */
  readonly isDeferring: boolean
  /** Whether it only feeds a log message or never runs, so that it explains no failure. */
  readonly isHarmless: boolean
  /** The section of chapter 1 that explains the rule. */
  readonly heading: string
}

/** A part, an exercise or a puzzle. */
export interface LearnerCode {
  readonly folder: string
  /** What the user calls the folder, like `exercises/part1`. */
  readonly name: string
}

/** How many lines to show before and after the one in question. */
const CONTEXT_LINES = 2
/** One slip can cause dozens of errors. */
const MAX_SHOWN = 5

export function formatDiagnoses(
  label: 'error' | 'type error' | 'warning',
  diagnoses: readonly Diagnosis[],
  { folder, name }: LearnerCode,
): string[] {
  const shown = diagnoses.slice(0, MAX_SHOWN).map(({ file, line, problem, fix }, i) => {
    const isNewFix = diagnoses.findIndex((other) => other.fix === fix) === i
    const details = [codeFrame(resolve(folder, file), line), isNewFix && fix]
    const indented = details
      .filter(Boolean)
      .join('\n')
      .replaceAll(/^(?=.)/gm, '  ')
    return `${label}: ${name}/${file}:${line}: ${problem}\n${indented}`
  })
  const otherLocations = diagnoses
    .slice(MAX_SHOWN)
    .map(({ file, line }) => `${file}:${line}`)
  return otherLocations.length === 0
    ? shown
    : [...shown, `${label}: also ${otherLocations.join(', ')}`]
}

/** @returns no lines if the file cannot be read. */
export function readLines(path: string): string[] {
  try {
    return readFileSync(path, 'utf8').split(/\r?\n/)
  } catch {
    return []
  }
}

/** A line of a file with its neighbors; empty if the file cannot be read. */
export function codeFrame(path: string, line: number): string {
  const first = Math.max(0, line - 1 - CONTEXT_LINES)
  return readLines(path)
    .slice(first, line + CONTEXT_LINES)
    .map((text, i) => {
      const lineNumber = first + i + 1
      return `${lineNumber === line ? '>' : ' '} ${`${lineNumber}`.padStart(4)} | ${text}`
    })
    .join('\n')
}
