import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { FileStorage } from '../../src/storage.ts'

test('a closed storage does not write to a file that reuses its descriptor', () => {
  const folder = mkdtempSync(join(tmpdir(), 'raft-closed-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const closed = new FileStorage(join(folder, 'one'))
  closed.load()
  closed.close()
  const next = new FileStorage(join(folder, 'two'))
  onTestFinished(() => next.close())
  expect(() => closed.saveTermAndVote(7, 1)).toThrow(/cannot write .*("fd"|EBADF)/)
  expect(next.load().currentTerm).toBe(0)
})
