/**
 * Equivalent mutants don't change behavior in any way that matters. No test can kill
 * them, so each one is listed with a reason.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../cli/root.ts'
import type { Mutant } from './mutant.ts'

export const LIST = 'tools/mutants/equivalents.json'

export interface Equivalent {
  /** Relative to the repository. There can be several, since parts share code. */
  readonly files: readonly string[]
  readonly symbol: string
  /** The changed lines before and after, as one line; `…` stands for any text. */
  readonly from: string
  readonly to: string
  readonly reason: string
}

interface Verdict {
  /** Neither killed nor listed as equivalent. */
  readonly survivors: readonly Mutant[]
  readonly equivalents: readonly Mutant[]
  /** Messages about stale entries in the list. */
  readonly problems: readonly string[]
}

export function readEquivalents(): Equivalent[] {
  return JSON.parse(readFileSync(join(ROOT, LIST), 'utf8'))
}

/** Compares the mutants of one file with the list. */
export function judge(
  file: string,
  mutants: readonly Mutant[],
  listed: readonly Equivalent[],
): Verdict {
  const entries = listed.filter(({ files }) => files.includes(file))
  const unnoticed = mutants.filter(({ isNoticed }) => !isNoticed)
  const isListed = (mutant: Mutant) => entries.some((entry) => fits(entry, mutant))
  return {
    survivors: unnoticed.filter((mutant) => !isListed(mutant)),
    equivalents: unnoticed.filter(isListed),
    problems: entries
      .filter((entry) => !unnoticed.some((mutant) => fits(entry, mutant)))
      .map((entry) => problemOf(entry, file, mutants)),
  }
}

/** A stale entry must be removed, or it could hide a future survivor. */
function problemOf(entry: Equivalent, file: string, mutants: readonly Mutant[]): string {
  const { symbol, from, to } = entry
  const isNoticed = mutants.some((mutant) => fits(entry, mutant))
  const what = isNoticed ? 'a test kills it' : 'it no longer matches any mutant'
  return `${LIST} lists "${from}" → "${to}" in ${symbol} of ${file}, but ${what}; remove it`
}

function fits({ symbol, from, to }: Equivalent, mutant: Mutant): boolean {
  return mutant.symbol === symbol && isLike(from, mutant.from) && isLike(to, mutant.to)
}

function isLike(pattern: string, text: string): boolean {
  const literals = pattern
    .split('…')
    .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(`^${literals.join('.*')}$`).test(text)
}
