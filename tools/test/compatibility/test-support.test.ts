// @module-tag slow
// @module-tag history
/** A reader's own tests may import a part's test support by its released paths and names. */
import { basename } from 'node:path'
import { parseSync } from 'oxc-parser'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { RELEASES } from '../../src/exercise/released-versions.ts'
import { ScratchRepo } from '../docs/scratch.ts'
import { git } from './released-code.ts'

/** One assertion for each value that a release's support modules exported. */
function exportAssertions(commit: string): string[] {
  const tree = `${commit}:part7/test`
  return git('ls-tree', '-r', '--name-only', tree)
    .split('\n')
    .filter((file) => /(?<!\.test)\.ts$/.test(file))
    .flatMap((file) =>
      parseSync(basename(file), git('show', `${tree}/${file}`))
        .module.staticExports.flatMap(({ entries }) => entries)
        .filter(({ isType, exportName }) => !isType && exportName.name)
        .map(({ exportName }) => `(await import('./${file}')).${exportName.name}`),
    )
    .map((value) => `expect(${value}, "${value}").toBeDefined()`)
}

let repo: ScratchRepo
beforeAll(() => {
  repo = new ScratchRepo(ROOT)
  const assertions = new Set(RELEASES.flatMap(exportAssertions))
  expect([...assertions].join()).toContain("import('./single.ts')).membersOf")
  repo.write('part7/test/own.test.ts', [
    "import { expect, test } from 'vitest'",
    "import { Load } from './load.ts'",
    "import { leaderOf } from './rules-setup.ts'",
    "test('released names', async () => {",
    'expect(Load.prototype.mustHaveDone).toBeTypeOf("function")',
    'expect(leaderOf(3).pieces).toEqual([])',
    ...assertions,
    '})',
  ])
})
afterAll(() => repo.remove())

test.each([
  'npm test -- part7/test/own',
  "./dotest.sh part7 'released names' --no-open",
])('%s finds every released export', async (command) => {
  const { output, exitCode } = await repo.run(`${command} # cold`)
  expect(exitCode, output).toBe(0)
})
