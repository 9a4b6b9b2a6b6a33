import { checkLinearizability } from '../../../src/inspect/histories/check.ts'
import { AutoDetectSource } from '../../../src/inspect/histories/detect-format.ts'
import { normalize } from '../../../src/inspect/histories/normalize.ts'
import type { Verdict } from '../../../src/inspect/histories/search.ts'

/** Checks the contents of a history file without touching the disk. */
export function verdictOf(text: string, initial?: unknown, split = true): Verdict {
  const source = new AutoDetectSource()
  for (const [index, line] of text.split('\n').entries()) source.take(line, index + 1)
  const { history, model } = normalize('history', source.finish(), { initial })
  if (source.left.missing) return 'unknown'
  const limits = { deadline: Infinity, maxSteps: 100_000 }
  return checkLinearizability(history, { model, split, limits }).verdict
}
