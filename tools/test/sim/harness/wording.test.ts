import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { wording } from '../../../src/sim/harness/wording.ts'
import { newFolderPath } from '../../course/exercise/copy.ts'
import { rewordMessages } from '../../course/exercise/reword.ts'

afterEach(() => vi.unstubAllEnvs())

test('a part’s message must contain the expected text literally', () => {
  expect('cannot open a.log (EISDIR)').toMatch(wording('a.log (EISDIR)'))
  expect('cannot open a-log').not.toMatch(wording('a.log'))
})

test('an exercise may use any message, but must have one', () => {
  vi.stubEnv('RAFT_WORDING', 'any')
  const reason = expect.stringMatching(wording('too long'))
  expect({ reason: 'oversized' }).toEqual({ reason })
  expect({ reason: null }).not.toEqual({ reason })
})

test('rewording replaces messages and preserves API strings', () => {
  const folder = newFolderPath('part1')
  const file = join(folder, 'a.ts')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'b.ts'), "type Outcome = 'not done'")
  writeFileSync(file, `f('§', 'not done', 'too late', \`server \${g('is down')}\`)`)
  rewordMessages(folder)
  expect(readFileSync(file, 'utf8')).toBe("f('§', 'not done', 'reworded', 'reworded')")
})
