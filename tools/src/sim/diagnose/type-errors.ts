/** Type-checks a learner's files. The tests run without that, so a typo shows up late. */
import { spawnSync } from 'node:child_process'
import { realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTempDir, removeIfPossible } from '../../base/cli/cleanup.ts'
import { ROOT } from '../../base/cli/root.ts'
import type { Diagnosis } from './diagnosis.ts'

/** Code that breaks only these rules of ours still runs correctly. */
const LENIENT_OPTIONS = {
  noUnusedLocals: false,
  noUnusedParameters: false,
  noImplicitOverride: false,
  noUncheckedIndexedAccess: false,
  exactOptionalPropertyTypes: false,
  erasableSyntaxOnly: false,
}

const MISSING_EXTENSION = /: error TS283[45]:/

/**
 * The errors that may explain a failure.
 *
 * @param tests the test files to check along with the folder's `src`.
 */
export function findTypeErrors(
  folder: string,
  tests: readonly string[] = [],
): Diagnosis[] {
  const tempDir = createTempDir('raft-types-')
  const config = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: LENIENT_OPTIONS,
    include: [join(realpathSync(folder), 'src')],
    ...(tests.length > 0 && { files: tests }),
    exclude: [],
  }
  try {
    writeFileSync(join(tempDir, 'tsconfig.json'), JSON.stringify(config))
    return runTypeChecker(ROOT, folder, tempDir)
  } finally {
    removeIfPossible(tempDir)
  }
}

/** @param project the directory of the tsconfig.json. */
export function runTypeChecker(
  root: string,
  folder: string,
  project = '.',
): Diagnosis[] {
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const options = ['--pretty', 'false', '--typeRoots', join(root, 'node_modules/@types')]
  // For one part, more threads cost CPU time and finish no sooner.
  options.push('--singleThreaded')
  const check = (...overrides: string[]): string =>
    spawnSync(process.execPath, [tsc, '-p', project, ...options, ...overrides], {
      cwd: realpathSync(folder),
      encoding: 'utf8',
    }).stdout
  const output = check()
  // The test runner accepts `./utils`. So does this mode, but it has false errors of its own.
  const confirmed = MISSING_EXTENSION.test(output)
    ? check('--module', 'preserve', '--moduleResolution', 'bundler')
    : output
  const errors = output.matchAll(/^((?:src|test)\/.+?)\((\d+),\d+\): error \w+: (.*)/gm)
  return [...errors]
    .filter(([, file, line]) => confirmed.includes(`${file}(${line},`))
    .map(([, file = '', line, problem = '']) => ({ file, line: Number(line), problem }))
}
