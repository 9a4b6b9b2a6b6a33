// @module-tag slow
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readCase, saveCase } from '../../../src/sim/explore/case.ts'
import {
  caseFromReport,
  createModelCheckTask,
} from '../../../src/sim/explore/model-check.ts'
import { search } from '../../../src/sim/model-check/task.ts'
import { run, toolCommand } from '../../support/start-command.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { loadPartWithBug } from './helpers.ts'

const directory = sharedTempFolder()

function explore(...args: string[]) {
  return run(toolCommand('sim/explore', ...args), { stripFinalNewline: false })
}

test('--model-check reports its bounds and finds no violation', async () => {
  const { exitCode, stdout, stderr } = await explore('part1', '--model-check')
  expect(stderr).toBe('')
  expect(exitCode).toBe(0)
  expect(stdout).toMatch(
    /^3 servers, 2 timeouts: checked all [\d,]+ states, no violations\n/,
  )
  expect(stdout).toContain('--model-check --servers 3 --timeouts 2 --heartbeats 0 ')
})

test('the search is inconclusive when it hits its time limit', async () => {
  const { exitCode, stdout } = await explore('part1', '--timeouts', '9', '--limit', '1')
  expect(stdout).toMatch(
    /^3 servers, 9 timeouts: inconclusive after [\d,]+ states: the time limit/,
  )
  expect(exitCode).toBe(3)
})

test('--json prints a single object', async () => {
  const { stdout } = await explore('part2', '--timeouts', '1', '--json')
  expect(JSON.parse(stdout)).toMatchObject({
    part: 'part2',
    servers: 3,
    timeouts: 1,
    commands: 1,
    isAll: true,
    violation: null,
  })
})

test.each([
  [['part4', '--model-check'], 'part4 serves clients'],
  [['part7', '--model-check'], 'part7 serves clients'],
  [['part1', '--commands', '1'], 'part1 accepts no commands'],
  [['part2', '--crashes', '1'], 'part2 has no storage'],
  [
    ['part1', '--model-check', '--seeds', '5'],
    "cannot be used with option '--seeds <n>'",
  ],
  [['part1', '--timeouts', 'many'], 'It must be a whole number'],
  [['part2', '--after', 'the end'], 'unknown --after state "the end"'],
])('explore %j fails with a clear error', async (args, message) => {
  const { exitCode, stdout, stderr } = await explore(...args)
  expect(exitCode).toBe(2)
  expect(stdout).toBe('')
  expect(stderr).toContain(message)
  expect(stderr).not.toMatch(/\n\s+at /)
})

test('the Figure 8 bug is found with --after, then saved and replayed', async () => {
  const part = await loadPartWithBug('figure-8')
  const after = ['figure 8 (c)']
  const options = { timeouts: 1, heartbeats: 2, after, limit: 120 }
  const task = createModelCheckTask(part, 'part2', options)
  const foundCase = caseFromReport('part2', task, search(part, task))
  expect(foundCase?.violation.message).toMatch(
    /^Leader Completeness: server \d is leader of term 4 without entry 1, which was committed in term 3$/,
  )
  const file = join(directory, 'figure-8.json')
  await saveCase(file, {
    ...(foundCase as NonNullable<typeof foundCase>),
    mistake: 'figure-8',
  })
  expect((await readCase(file)).schedule).toEqual(foundCase?.schedule)
  const { exitCode, stdout } = await explore(
    '--replay',
    file,
    '--no-open',
    '--out-dir',
    directory,
  )
  expect(stdout).toContain(foundCase?.violation.message)
  expect(exitCode).toBe(1)
})
