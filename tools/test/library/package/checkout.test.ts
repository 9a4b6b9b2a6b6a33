// @module-tag slow
// @module-tag real-time
/** The main workflow, end to end, in a deliberately awkward checkout. */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { commitWorkingTree, putAndGet } from './fixtures.ts'

const NOBODY_ID = 65534

test('a non-root user can work in an awkward path with a symlinked TMPDIR', async () => {
  // Another user may not be able to enter our TMPDIR.
  const base = mkdtempSync('/tmp/raft-checkout-')
  onTestFinished(() => rmSync(base, { recursive: true }))
  const origin = commitWorkingTree(join(base, 'origin'))
  const cwd = join(base, 'projects/src/räft main (1)')
  await execa`git clone --quiet -c core.autocrlf=true ${origin} ${cwd}`
  await execa({ cwd })`sh scripts/install.sh`
  mkdirSync(join(base, 'real-tmp'))
  symlinkSync('real-tmp', join(base, 'tmp'))

  const isRoot = process.getuid?.() === 0
  // Only directories change owner: installed files are hard links into pnpm's store.
  if (isRoot) await execa`find ${base} -type d -exec chown ${NOBODY_ID} {} +`
  const options = {
    cwd,
    env: { PATH: process.env.PATH ?? '', HOME: base, TMPDIR: join(base, 'tmp') },
    extendEnv: false,
    ...(isRoot && { uid: NOBODY_ID, gid: NOBODY_ID }),
  }
  const run = execa(options)

  const { stdout } = await run`./dotest.sh part1 ${'comes back'} --no-open`
  expect(stdout).toContain('PASS')
  const timeline = new URL(/file:\S+/.exec(stdout)?.[0] ?? '')
  expect(readFileSync(timeline, 'utf8')).toContain('comes back')

  const tests = await run({ cwd: join(cwd, 'part1') })`npm test -- rules --no-color`
  expect(tests.stdout).toMatch(/Test Files +3 passed \(3\)/)
  await run`npm run -s explore -- part1 --seeds 2 --no-open`
  expect(await putAndGet(['./raft.sh', 'part7'], 'blue', options)).toBe('blue')

  expect(readdirSync(join(base, 'projects'))).toEqual(['src'])
  expect((await run`git status --porcelain`).stdout).toBe('')
}, 600_000)
