// @module-tag slow
import { realpathSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { makeExercise } from '../../src/exercise/make.ts'
import { partsWithExercise } from '../../src/exercise/plan.ts'
import { newFolderPath, SLOW } from './copy.ts'

describe.each(partsWithExercise(ROOT))('the exercise for %s', (part) => {
  test('type-checks with its stubs', SLOW, async () => {
    const folder = newFolderPath(part)
    makeExercise({ root: ROOT, part, folder, stage: 1, force: false })
    const tsc = join(ROOT, 'node_modules/.bin/tsc')
    const types = ['--typeRoots', join(ROOT, 'node_modules/@types')]
    const { stdout } = await execa(tsc, ['-p', realpathSync(folder), ...types], {
      reject: false,
    })
    expect(stdout).toBe('')
  })
})
