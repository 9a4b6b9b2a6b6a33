import { readFileSync } from 'node:fs'
import type { MutantResult } from '@stryker-mutator/api/core'
import { createPatch } from 'diff'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { findDefinitions, nameAt } from '../../base/source/definitions.ts'
import { oneLine } from '../../base/source/text.ts'

/** A single mutation, and whether a test caught it. */
export interface Mutant {
  /** Relative to the repository. */
  readonly file: string
  /** The changed definition, named as in the chapters: `ConsensusModule.stop`. */
  readonly symbol: string
  readonly line: number
  /** The lines that it changes, before and after, each as one line. */
  readonly from: string
  readonly to: string
  readonly diff: string
  readonly isNoticed: boolean
}

const CONTEXT_LINES = 2

/** StrykerJS counts lines and columns from 1, and its end column is exclusive. */
export function toMutant({
  fileName,
  location,
  replacement,
  status,
}: MutantResult): Mutant {
  const before = readFileSync(fileName, 'utf8')
  const lines = before.split('\n')
  const { start, end } = location
  const changedLines = lines.slice(start.line - 1, end.line)
  const head = changedLines[0]?.slice(0, start.column - 1) ?? ''
  const tail = changedLines.at(-1)?.slice(end.column - 1) ?? ''
  const mutatedText = `${head}${replacement}${tail}`
  const after = lines
    .toSpliced(start.line - 1, changedLines.length, mutatedText)
    .join('\n')
  return {
    file: relativePath(ROOT, fileName),
    symbol: symbolAt(before, start.line),
    line: start.line,
    from: oneLine(changedLines.join('\n')).trim(),
    to: oneLine(mutatedText).trim(),
    diff: diffOf(before, after),
    isNoticed: status !== 'Survived' && status !== 'NoCoverage',
  }
}

function diffOf(before: string, after: string): string {
  const patch = createPatch('', before, after, '', '', { context: CONTEXT_LINES })
  return patch.slice(patch.indexOf('@@'))
}

/** The innermost definition that contains a line, counted from 1. */
export function symbolAt(text: string, line: number): string {
  return nameAt(findDefinitions(text, 'a.ts'), line)
}
