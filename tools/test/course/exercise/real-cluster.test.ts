// @module-tag slow
// @module-tag real-time
/** A learner's code in real processes. */
import { existsSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { startClusterCommand } from '../../live/cluster/command.ts'
import { quote } from '../../support/quote.ts'
import { createExercise, replaceInFile, SLOW } from './copy.ts'

const run = execa({ cwd: ROOT, reject: false })

/** Puts a statement before a line of ours. @returns where it is. */
function plant(folder: string, file: string, line: string, bug: string) {
  replaceInFile(folder, file, line, `${bug}\n${line}`)
  const path = join(folder, file)
  return {
    file: relative(ROOT, path),
    line: readText(path).split(bug)[0]?.split('\n').length,
  }
}

test('a cluster runs an exercise, and says where it throws', SLOW, async () => {
  const folder = createExercise('part4')
  const bug = (key: string) => `if (operation.key === '${key}') throw new Error('oops')`
  const inServer = plant(
    folder,
    'src/service.ts',
    quote('part4/src/service.ts', 'const command = toCommand(operation)'),
    bug('server'),
  )
  const inClient = plant(
    folder,
    'src/client.ts',
    quote('part4/src/client.ts', 'const { stale = false } = options'),
    bug('client'),
  )
  rmSync(join(folder, 'node_modules'))
  const { ready, events } = await startClusterCommand(
    '--part',
    folder,
    '--servers',
    '1',
    '--data',
    join(folder, 'data'),
  )
  const put = async (key: string) => {
    const body = JSON.stringify({ op: 'put', key, value: 'v', server: null })
    return (await fetch(`${ready.page}ask`, { method: 'POST', body })).json()
  }
  const wait = { timeout: 60_000 }
  await expect.poll(() => put('fine'), wait).toMatchObject({ outcome: 'done' })
  for (const key of ['client', 'server']) await put(key)
  await expect
    .poll(() => events.filter(({ event }) => event === 'exception'), wait)
    .toMatchObject([
      { server: null, ...inClient, problem: 'oops' },
      { server: 0, ...inServer, problem: 'oops' },
    ])
  await fetch(`${ready.page}save`, { method: 'POST' })
  const log = readText(join(folder, 'data/saved-1/test-log.ndjson'))
  expect(new Set(log.match(/"test":"[^"]*"/g)).size).toBe(1)
})

test('node raft and chaos name a line that throws at startup', SLOW, async () => {
  const folder = createExercise('part4')
  const name = relative(ROOT, folder)
  const { file, line } = plant(
    folder,
    'src/storage.ts',
    quote('part4/src/storage.ts', 'const state = new Recovery()'),
    'null.size',
  )
  const served = await run({ env: { HOME: folder } })`node raft ${name}/ serve --id 0`
  expect(served.stderr).toContain(`${file}:${line}: `)
  expect(served.stderr).toContain(`.raft-tutorial/${name}/`)
  const chaos = await run`npm run chaos -- ${name} --network relays --out-dir ${folder}`
  expect(chaos.exitCode).toBe(1)
  expect(chaos.stderr).toContain(`threw at ${file}:${line}: `)
})

test('npm test in an exercise restores its packages', SLOW, async () => {
  const cwd = createExercise('part1')
  rmSync(join(cwd, 'node_modules'))
  const { exitCode, stderr } = await run({ cwd })`npm test -- --help`
  expect(exitCode, stderr).toBe(0)
  expect(existsSync(join(cwd, 'node_modules/tools'))).toBe(true)
})
