// @module-tag slow
// @module-tag real-time
/** The launcher of servers consults the source map only when a program crashes. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { tempFolder } from '../../support/temp-folder.ts'

/** Runs a program whose function `fail` throws in line 3, and ends with `lastLines`. */
async function launch(...lastLines: readonly string[]) {
  const folder = tempFolder()
  const file = join(folder, 'program.ts')
  const lines = [
    "import { rmSync } from 'node:fs'",
    'function fail(): never {',
    "  throw new Error('broken')",
    '}',
    ...lastLines,
  ]
  writeFileSync(join(folder, 'package.json'), '{"type":"module"}')
  writeFileSync(file, lines.join('\n'))
  const args = [join(ROOT, 'tools/bin/start.js'), file]
  const env = { NODE_OPTIONS: '' }
  return { file, ...(await execa(process.execPath, args, { env, reject: false })) }
}

test('reading the stack of a handled error does not load the source map', async () => {
  const { stdout } = await launch('try { fail() } catch (e) { console.log(e.stack) }')
  expect(stdout).toMatch(/at fail \(.*program\.js:\d+:\d+\)/)
})

test.for([
  ['at startup', 'fail()'],
  ['in a timer', 'setTimeout(fail)'],
  ['in a promise', 'setTimeout(async () => fail())'],
])('a crash %s names the line in the source', async ([, line = '']) => {
  const { file, stderr, exitCode } = await launch(line)
  expect(stderr).toContain(`${file}:3:9`)
  expect(exitCode).toBe(1)
})

test('a program that logs its own crash sees the line in the source', async () => {
  const { file, stdout } = await launch(
    "process.on('uncaughtException', (error) => console.log(error.stack))",
    'setTimeout(() => fail())',
  )
  expect(stdout).toContain(`at fail (${file}:3:9)`)
})

test('a crash is still reported after the bundle has been deleted', async () => {
  const { stderr, exitCode } = await launch(
    "rmSync(import.meta.dirname + '/dist', { recursive: true })",
    'fail()',
  )
  expect(stderr).toMatch(/Error: broken\n\s+at fail /)
  expect(exitCode).toBe(1)
})
