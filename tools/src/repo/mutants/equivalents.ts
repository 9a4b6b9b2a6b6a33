/**
 * Equivalent mutants don't change behavior in any way that matters. No test can kill
 * them, so each one is listed with a reason.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../base/cli/root.ts'
import type { Mutant } from './mutant.ts'

export const EQUIVALENTS_FILE = 'tools/mutants/equivalents.json'

export interface EquivalentMutant {
  /** Relative to the repository. There can be several, since parts share code. */
  readonly files: readonly string[]
  readonly symbol: string
  /** The changed lines before and after, as one line; `…` stands for any text. */
  readonly from: string
  readonly to: string
  readonly reason: string
}

interface Classification {
  /** Neither killed nor listed as equivalent. */
  readonly survivors: readonly Mutant[]
  readonly equivalents: readonly Mutant[]
  /** Messages about stale entries in the list. */
  readonly problems: readonly string[]
}

export function readEquivalents(): EquivalentMutant[] {
  return JSON.parse(readFileSync(join(ROOT, EQUIVALENTS_FILE), 'utf8'))
}

/** Compares the mutants of one file with the list. */
export function classifyMutants(
  file: string,
  mutants: readonly Mutant[],
  listed: readonly EquivalentMutant[],
): Classification {
  const entries = listed.filter(({ files }) => files.includes(file))
  const surviving = mutants.filter(({ isNoticed }) => !isNoticed)
  const isListed = (mutant: Mutant) =>
    entries.some((entry) => matchesEntry(entry, mutant))
  return {
    survivors: surviving.filter((mutant) => !isListed(mutant)),
    equivalents: surviving.filter(isListed),
    problems: entries
      .filter((entry) => !surviving.some((mutant) => matchesEntry(entry, mutant)))
      .map((entry) => describeStaleEntry(entry, file, mutants)),
  }
}

/** A stale entry must be removed, or it could hide a future survivor. */
function describeStaleEntry(
  entry: EquivalentMutant,
  file: string,
  mutants: readonly Mutant[],
): string {
  const { symbol, from, to } = entry
  const isKilled = mutants.some((mutant) => matchesEntry(entry, mutant))
  const problem = isKilled ? 'a test kills it' : 'it no longer matches any mutant'
  return `${EQUIVALENTS_FILE} lists "${from}" → "${to}" in ${symbol} of ${file}, but ${problem}; remove it`
}

function matchesEntry({ symbol, from, to }: EquivalentMutant, mutant: Mutant): boolean {
  return (
    mutant.symbol === symbol &&
    matchesPattern(from, mutant.from) &&
    matchesPattern(to, mutant.to)
  )
}

function matchesPattern(pattern: string, text: string): boolean {
  const literals = pattern
    .split('…')
    .map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
  return new RegExp(`^${literals.join('.*')}$`).test(text)
}
