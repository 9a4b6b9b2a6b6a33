import {
  checkLinearizability,
  type HistoryCheckResult,
  type ModelName,
} from '../../src/linearizability/check/check.ts'
import type { Verdict } from '../../src/linearizability/check/search.ts'
import type { History } from '../../src/linearizability/model/history.ts'
import { AutoDetectSource } from '../../src/linearizability/read/detect-format.ts'
import { normalize } from '../../src/linearizability/read/normalize.ts'

/** Unless told otherwise, checks a store key by key, with ample steps and no deadline. */
export function check(
  history: History,
  {
    model = 'kv' as ModelName,
    split = true,
    deadline = Infinity,
    maxSteps = 100_000,
  } = {},
): HistoryCheckResult {
  return checkLinearizability(history, { model, split, limits: { deadline, maxSteps } })
}

/** Checks the contents of a history file without touching the disk. */
export function verdictOf(text: string, initial?: unknown, split = true): Verdict {
  const source = new AutoDetectSource()
  for (const [index, line] of text.split('\n').entries()) source.take(line, index + 1)
  const { history, model } = normalize('history', source.finish(), { initial })
  if (source.left.missing) return 'unknown'
  return check(history, { model, split }).verdict
}
