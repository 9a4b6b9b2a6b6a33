// @module-tag slow
import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { tempFolder } from '../../support/temp-folder.ts'

function runCheck(failing: string[], ...groups: string[]) {
  const bin = tempFolder()
  for (const name of ['tsc', 'biome', 'knip', 'tsx']) {
    const script = `#!/bin/sh\nexit ${Number(failing.includes(name))}\n`
    writeFileSync(join(bin, name), script, { mode: 0o755 })
  }
  const args = ['--import', 'tsx', 'scripts/testing/check.ts', ...groups]
  const env = { ...process.env, PATH: bin }
  return spawnSync(process.execPath, args, { cwd: ROOT, env, encoding: 'utf8' })
}

test('npm run check reports every failure', () => {
  expect(runCheck(['biome', 'knip'])).toMatchObject({
    status: 1,
    stderr: 'FAILED: biome check --error-on-warnings\nFAILED: knip\n',
  })
})

test('a group runs only its own checks', () => {
  expect(runCheck(['biome'], 'typecheck').status).toBe(0)
  expect(runCheck(['biome'], 'lint').status).toBe(1)
  expect(runCheck([], 'typo').status).toBe(2)
})
