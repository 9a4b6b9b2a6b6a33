/** A part works as a package of its own. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'
import { addSupportFiles } from '../../../src/course/exercise/support-files.ts'
import { copySolution, replaceInFile } from '../../course/exercise/copy.ts'
import { quote } from '../../support/quote.ts'

const read = (...path: string[]) => readFileSync(join(ROOT, ...path), 'utf8')

test.each(['part1', 'part2', 'part3'])('%s names no path outside itself', (part) => {
  const tests = listFilesRecursively(join(ROOT, part, 'test')).map((f) => `test/${f}`)
  const escaping = [...tests, 'tsconfig.json', 'vitest.config.ts'].filter((file) =>
    read(part, file).includes('../'.repeat(file.split('/').length)),
  )
  expect(escaping).toEqual([])
})

test.each([1, 2, 3, 4, 5, 6, 7])('part%i has the repository’s compiler options', (n) => {
  const { paths: _, ...options } = JSON.parse(read('tsconfig.json')).compilerOptions
  expect(JSON.parse(read(`part${n}/tsconfig.json`)).compilerOptions).toEqual(options)
  // Exercises get these options, and have carried-over code below a `throw`.
  expect(options.allowUnreachableCode).toBe(true)
})

test('npm test in a copy runs that copy, and stops a loop', {
  tags: 'slow',
}, async () => {
  const cwd = copySolution('part1')
  addSupportFiles(ROOT, 'part1', cwd)
  const start = quote('part1', 'private countVotes(): void {')
  replaceInFile(cwd, 'src/raft.ts', start, `${start} while (this.peers) {}`)
  const run = await execa({ cwd, all: true, reject: false })`npm test -- rules.test`
  expect(run.all).toContain('countVotes is stuck in an infinite loop')
  expect(run.exitCode).toBe(1)
})
