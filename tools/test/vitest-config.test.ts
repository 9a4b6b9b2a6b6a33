// @module-tag slow
// @module-tag real-time
/** Runs the real vitest configuration on a tiny checkout with glob syntax in its path. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, test } from 'vitest'

const ROOT = join(import.meta.dirname, '../..')
const PASSES = `import { test } from 'vitest'
  test('passes', () => {})`
const FAILS_ONCE = `import { describe, expect, test } from 'vitest'
  let attempts = 0
  describe('a suite', () => test('fails once', () => expect(++attempts).toBe(2)))`
const FILES = {
  'part1/test/election.test.ts': PASSES,
  'part1/test/rules.test.ts': PASSES,
  'part1/test/soak.slow.test.ts': PASSES,
  'part2/test/rules.test.ts': FAILS_ONCE,
  'part2/test/server.test.ts': FAILS_ONCE,
}
let checkout: string

beforeAll(() => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-main (1) '))
  for (const name of ['package.json', 'vitest.config.ts', 'scripts']) {
    cpSync(join(ROOT, name), join(checkout, name), { recursive: true })
  }
  for (const name of ['node_modules', 'tools', 'playground']) {
    symlinkSync(join(ROOT, name), join(checkout, name))
  }
  for (const [name, source] of Object.entries(FILES)) {
    mkdirSync(dirname(join(checkout, name)), { recursive: true })
    writeFileSync(join(checkout, name), source)
  }
})
afterAll(() => rmSync(checkout, { recursive: true }))

async function run(project: string, env: Record<string, string>): Promise<string> {
  const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
  const { all } = await execa(process.execPath, [vitest, 'run', '--project', project], {
    cwd: checkout,
    env: { NO_COLOR: '1', CI: '', RAFT_TESTS: 'quick', ...env },
    all: true,
    reject: false,
  })
  return all
}

test('a quick run skips slow files and does not list passing ones', async () => {
  const output = await run('part1', {})
  expect(output).toContain('Test Files  2 passed (2)')
  expect(output).toContain('Slow test files skipped: 1.')
  expect(output).not.toContain('.test.ts')
})

test('a long run selects only slow files', async () => {
  expect(await run('part1', { RAFT_TESTS: 'long' })).toContain('Files  1 passed (1)')
})

test('CI retries real-time tests but not deterministic ones', async () => {
  const output = await run('part2', { CI: 'true' })
  expect(output).toContain('Test Files  1 failed | 1 passed (2)')
  expect(output).toMatch(/FAIL .*rules\.test\.ts/)
})

test('nothing is retried outside CI', async () => {
  expect(await run('part2', {})).toContain('Test Files  2 failed (2)')
})
