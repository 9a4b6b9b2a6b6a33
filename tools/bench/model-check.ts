/** Measures the model checker's speed with and without memoization. */

import { compilePart } from '../src/base/parts/compile.ts'
import { createModelCheckTask } from '../src/sim/explore/model-check.ts'
import { loadPart } from '../src/sim/explore/run/load.ts'
import { ModelChecker } from '../src/sim/model-check/search.ts'
import { benchmark, type OnStep } from './benchmark.ts'
import { formatInteger, formatTable, MACHINE_SUMMARY } from './report.ts'

const PARTS = ['part1', 'part2', 'part3']
const LIMIT_S = 5

const HELP = `
Model checks each part with its default bounds, on one core, for at most ${LIMIT_S} s.
The baseline runs the part's code and checks the invariants at every step. The
real model checker memoizes the effect of each event on each server state.`

interface Row {
  readonly part: string
  readonly states: number
  readonly perSecond: number
  readonly simplePerSecond: number
}

export const run = benchmark({
  help: HELP,
  options: [],
  steps: () => 2 * PARTS.length,
  measure: (_options, onStep) => measure(onStep),
  describe: (rows) =>
    formatTable([
      [MACHINE_SUMMARY, 'states', 'states/s', 'not memoized'],
      ...rows.map(({ part, states, perSecond, simplePerSecond }) => [
        part,
        ...[states, perSecond, simplePerSecond].map(formatInteger),
      ]),
    ]),
})

async function measure(onStep: OnStep): Promise<Row[]> {
  const rows: Row[] = []
  for (const name of PARTS) {
    const part = await loadPart(await compilePart(name))
    const { servers, bounds, limitMs } = createModelCheckTask(part, name, {
      limit: LIMIT_S,
    })
    const measureSpeed = (memoize: boolean) => {
      onStep(memoize ? name : `${name}, not memoized`)
      const startedAt = performance.now()
      const elapsedMs = () => performance.now() - startedAt
      const checker = new ModelChecker(part, servers, memoize)
      const isOver = () => elapsedMs() > limitMs
      const { states } = checker.run(checker.start, { bounds, isGoal: null, isOver })
      return { states, perSecond: (1000 * states) / elapsedMs() }
    }
    rows.push({
      part: name,
      ...measureSpeed(true),
      simplePerSecond: measureSpeed(false).perSecond,
    })
  }
  return rows
}
