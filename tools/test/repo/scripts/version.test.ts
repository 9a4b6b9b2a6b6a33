// @module-tag slow
/** A release has one version number, wherever a user looks for it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import manifest from '../../../../package.json' with { type: 'json' }
import { createProgram } from '../../../src/base/cli/command.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { captureOutput } from '../../support/capture-output.ts'
import { run } from '../../support/start-command.ts'

test('the changelog starts with this version', () => {
  const changelog = readFileSync(join(ROOT, 'CHANGELOG.md'), 'utf8')
  const heading = /^## (?!Unreleased$)(.*)/m.exec(changelog)?.[1]
  expect(heading?.replace(/ \(\d{4}-\d\d-\d\d\)$/, '')).toBe(manifest.version)
})

test('every tool prints it, and does nothing else', () => {
  const output = captureOutput()
  const program = createProgram('tool').argument('<required>')
  expect(() => program.parse(['--version'], { from: 'user' })).toThrow(
    expect.objectContaining({ exitCode: 0 }),
  )
  expect(output()).toBe(`${manifest.version}\n`)
})

// A part has its own copy of the number, since it must work outside the repository.
test.each([[[]], [['part7']]])('./raft.sh %j prints it', async (args) => {
  const result = await run(['./raft.sh', ...args, '--version'])
  expect(result).toMatchObject({ exitCode: 0, stdout: manifest.version })
})
