// @module-tag slow
/** Follows every suggestion in every part, and type-checks the result. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { findEscapes } from '../../../src/sim/diagnose/escapes.ts'
import { pitfallsIn } from '../../../src/sim/diagnose/pitfalls.ts'
import { findTypeErrors } from '../../../src/sim/diagnose/type-errors.ts'
import { copySolution } from '../../course/exercise/copy.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'

const SLIPS = [
  'setTimeout(f)',
  'setInterval(f)',
  'clearTimeout(timer)',
  'queueMicrotask(f)',
  'Date.now()',
  'Math.random()',
  'f().then(g)',
  'f(this.stop)',
  'numbers.sort()',
]
const PARAMETERS = 'peer: Peer, args: RequestVoteArgs, timer: unknown, numbers: number[]'

/** The code in a suggestion, as class members. */
function follow(fix: string, i: number) {
  const text = fix.replaceAll('…', '').replace('write .', 'write numbers.')
  if (text.includes('private ')) return text.slice(text.indexOf('private '))
  const statements = text.match(/(?<=: |write +)\S.*/g)
  expect(statements, fix).not.toBeNull()
  return `advice${i}(${PARAMETERS}) { ${statements?.join(';')} }`
}

const parts = listParts(ROOT)
for (const part of parts) {
  const isSample = part === parts[0] || part === parts.at(-1)
  test(`the advice compiles in ${part}`, exhaustiveUnless(isSample), () =>
    checkAdvice(part),
  )
}

async function checkAdvice(part: string) {
  const folder = copySolution(part)
  const path = join(folder, 'src/raft.ts')
  const source = `${readFileSync(path, 'utf8')}\nconst ms = 1`
  const withMembers = (code: string) =>
    source.replace(/class ConsensusModule .*/, `$&\n${code}`)
  const slipped = withMembers(`slips() {\n${SLIPS.join('\n')}\n}`)
  writeFileSync(path, slipped)
  const diagnoses = [...(await findEscapes(folder)), ...pitfallsIn(slipped, path)]
  expect(diagnoses).toHaveLength(SLIPS.length)

  const advice = diagnoses.map(({ fix = '' }, i) => follow(fix, i)).join('\n')
  writeFileSync(path, withMembers(advice))
  expect(findTypeErrors(folder)).toEqual([])
  expect(await findEscapes(folder)).toEqual([])
}
