/** Recognizes where each shortcut applies, and where it almost does. */
import { onTestFinished } from 'vitest'
import {
  isPlainKey,
  PrefixModel,
} from '../../../src/linearizability/check/prefix-model.ts'
import { traceReads } from '../../../src/linearizability/check/provenance.ts'
import { VisitedSet } from '../../../src/linearizability/check/visited-set.ts'
import type { History } from '../../../src/linearizability/model/history.ts'

/** Each shortcut, and its near miss. All are counted in linearizable histories. */
export const GOALS = [
  ['a plain key', 'a key that only a cas keeps from being plain'],
  ['a read with one base', 'a read with several bases'],
  ['a required append', 'an append with a twin', 'a value with two spellings'],
  ['a read covered by a longer one', 'a read that is traced itself'],
  ['a write that nobody saw', 'a write that is seen only if it comes late'],
  ['a write ruled out by a later read', 'a write that is allowed'],
  ['a write placed at once', 'a write that has to wait'],
  ['a read placed at once', 'a read that has to wait'],
  ['identical pending writes', 'a pending write and its completed twin'],
  ['identical completed writes', 'pending writes that differ'],
  ['a pending write that was wasted', 'a pending write that was not'],
  ['a pending cas that can never match', 'a pending cas that another one enables'],
].flat()

type GoalReporter = (goal: string) => void

/** Reports the goals that show in a search, until the test ends. */
export function watchSearches(reportGoal: GoalReporter): void {
  observeCalls(PrefixModel.prototype, 'step', (nextState, [, { f }]) => {
    if (f === 'get' || f === 'read')
      reportGoal(nextState ? 'a read placed at once' : 'a read that has to wait')
    else
      reportGoal(
        nextState ? 'a write that is allowed' : 'a write ruled out by a later read',
      )
  })
  observeCalls(
    PrefixModel.prototype,
    'isHarmless',
    (isHarmless, [{ f }, { from, to }]) => {
      if (f !== 'get' && f !== 'read' && from === to)
        reportGoal(isHarmless ? 'a write placed at once' : 'a write that has to wait')
    },
  )
  observeCalls(VisitedSet.prototype, 'has', (has) =>
    reportGoal(`a pending write that was ${has ? 'wasted' : 'not'}`),
  )
}

/** Unlike a spy, this keeps no record of the millions of calls. */
function observeCalls<
  Name extends string,
  Target extends Record<Name, (...args: never[]) => unknown>,
>(
  target: Target,
  name: Name,
  onCall: (result: unknown, args: Parameters<Target[Name]>) => void,
): void {
  const original = target[name]
  target[name] = function (this: Target, ...args: Parameters<Target[Name]>) {
    const result = original.apply(this, args)
    onCall(result, args)
    return result
  } as Target[Name]
  onTestFinished(() => {
    target[name] = original
  })
}

/** Reports the goals that show in the history itself. */
export function inspectHistory(history: History, reportGoal: GoalReporter): void {
  const { operations, initial } = history
  if (isPlainKey(operations, initial)) inspectReads(history, reportGoal)
  else reportGoal('a key that only a cas keeps from being plain')
  const writes = operations.filter(({ f }) => f !== 'get' && f !== 'read')
  const results = writes.map(({ f, value }) =>
    f === 'cas' ? (value as [0, 1])[1] : value,
  )
  for (const [i, one] of writes.entries()) {
    for (const other of writes.slice(i + 1)) {
      if (other.invokedAt > one.returnedAt || one.f !== other.f) continue
      const pendingCount = [one, other].filter(({ response }) => !response).length
      if (`${one.value}` === `${other.value}`)
        reportGoal(DUPLICATE_WRITE_GOALS[pendingCount] as string)
      else if (pendingCount === 2) reportGoal('pending writes that differ')
    }
    if (one.f !== 'cas' || one.response || writes.some(({ f }) => f === 'append'))
      continue
    const [expected] = one.value as unknown[]
    const sources = writes.filter((_, j) => j !== i && results[j] === expected)
    if (
      expected === initial ||
      sources.some(({ f, response }) => response || f !== 'cas')
    )
      continue
    reportGoal(
      `a pending cas that ${sources.length > 0 ? 'another one enables' : 'can never match'}`,
    )
  }
}

const DUPLICATE_WRITE_GOALS = [
  'identical completed writes',
  'a pending write and its completed twin',
  'identical pending writes',
]

function inspectReads({ operations, initial }: History, reportGoal: GoalReporter): void {
  reportGoal('a plain key')
  const traces = [...traceReads(operations, initial, -Infinity)]
  const plannedTraces = [...traceReads(operations, initial, Infinity)]
  for (const [i, { read, bases, appends, isOnlySpelling }] of traces.entries()) {
    reportGoal(`a read with ${bases.length === 1 ? 'one base' : 'several bases'}`)
    if (bases.some(({ invokedAt }) => invokedAt > read.invokedAt))
      reportGoal('a write that is seen only if it comes late')
    for (const { length } of appends) {
      if (!isOnlySpelling) reportGoal('a value with two spellings')
      else reportGoal(length === 1 ? 'a required append' : 'an append with a twin')
      const isCovered = plannedTraces[i]?.appends.length === 0
      reportGoal(
        isCovered ? 'a read covered by a longer one' : 'a read that is traced itself',
      )
    }
  }
  const seen = traces.flatMap(({ read, bases, appends }) => [
    read,
    ...bases,
    ...appends.flat(),
  ])
  if (operations.some((operation) => !seen.includes(operation)))
    reportGoal('a write that nobody saw')
}
