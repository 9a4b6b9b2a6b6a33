import { expect, test } from 'vitest'
import {
  createModelCheckTask,
  formatTaskFlags,
} from '../../../src/sim/explore/model-check.ts'
import { type ExploreOptions, exploreCommand } from '../../../src/sim/explore/options.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'

function parse(...args: string[]) {
  return exploreCommand()
    .parse(['part1', ...args], { from: 'user' })
    .opts<ExploreOptions>()
}

test.each(['--model-check'])('%s selects the model checker', (flag) => {
  expect(parse().modelCheck).toBeUndefined()
  expect(parse(flag).modelCheck).toBe(true)
})

test.each(['--duplicates'])('%s bounds duplicated messages', (flag) => {
  const options = parse(flag, '2')
  expect(options.modelCheck).toBe(true)
  const task = createModelCheckTask({} as Part, 'part1', options)
  expect(task.bounds.doubled).toBe(2)
  expect(formatTaskFlags(task)).toMatch(/ --duplicates 2$/)
})
