// @module-tag slow
// @module-tag history
import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createTempDir } from '../../src/cli/cleanup.ts'
import { RELEASED_CODE, readFingerprints } from '../../src/exercise/given-code.ts'
import { RELEASES } from '../../src/exercise/released-versions.ts'
import { documentedExports } from './exports.ts'
import { fingerprintsAt, git } from './released-code.ts'
import { readReleased } from './surface.ts'

function expectRecorded(items: readonly string[], list: readonly string[]) {
  const recorded = new Set(list)
  const missing = items.filter((item) => !recorded.has(item))
  expect(items).not.toEqual([])
  expect(missing, 'see "Make a release" in CONTRIBUTING.md').toEqual([])
}

test('the code of every release is recorded', () => {
  expectRecorded(fingerprintsAt(RELEASES), readFingerprints(RELEASED_CODE))
})

test('the exports of the latest release are recorded', () => {
  const folder = createTempDir('raft-release-')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  git('archive', '--output', join(folder, 'release.tar'), RELEASES[0] ?? '')
  execFileSync('tar', ['-xf', 'release.tar'], { cwd: folder })
  expectRecorded(documentedExports(folder), readReleased('exports'))
})
