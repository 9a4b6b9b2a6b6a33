import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { wording } from '../../../src/sim/harness/wording.ts'
import { rewordMessages } from '../../course/exercise/reword.ts'
import { tempFolder } from '../../support/temp-folder.ts'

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
  const folder = tempFolder({
    'a.ts': `f('§', 'not done', 'too late', \`server \${g('is down')}\`)`,
    'b.ts': "type Outcome = 'not done'",
  })
  const file = join(folder, 'a.ts')
  rewordMessages(folder)
  expect(readFileSync(file, 'utf8')).toBe("f('§', 'not done', 'reworded', 'reworded')")
})
