// @module-tag slow
/** Our source changes under an exercise, in a copy that has no history and no release. */
import { cpSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { NOTHING_CARRIED } from '../../../src/course/exercise/carry/carry-folder.ts'
import {
  notYetStatement,
  replaceBodies,
} from '../../../src/course/exercise/editing/bodies.ts'
import { giveMethods } from '../../../src/course/exercise/give.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { newFolderPath } from './copy.ts'

const RAFT = 'src/raft.ts'

function withMajority(text: string, body: string): string {
  return replaceBodies(
    text,
    RAFT,
    new Map([['ConsensusModule.majority', `{\n${body}\n}`]]),
  )
}

function writeMajority(folder: string, body: string) {
  writeFileSync(join(folder, RAFT), withMajority(readText(join(folder, RAFT)), body))
}

function newCheckout() {
  const root = dirname(newFolderPath('part1'))
  const filter = (path: string) => !path.endsWith('node_modules')
  for (const name of ['part1', 'part2', 'tsconfig.json'])
    cpSync(join(ROOT, name), join(root, name), { recursive: true, filter })
  for (const name of ['.', 'part1', 'part2'])
    symlinkSync(join(ROOT, name, 'node_modules'), join(root, name, 'node_modules'))
  return {
    root,
    /** Each version has its own `majority`, helpers and top-level statement. */
    pull(v: number) {
      const extra = `const BASE${v} = 2\nconst quorum${v} = () => BASE${v}\nvoid 'v${v}'\n`
      for (const part of ['part1', 'part2']) {
        const text = withMajority(readText(join(ROOT, part, RAFT)), `return 100 + ${v}`)
        writeFileSync(join(root, part, RAFT), text + extra)
      }
    },
    make(part: string, from?: string) {
      const folder = join(root, 'exercises', part)
      const options = {
        root,
        part,
        folder,
        stage: 1,
        force: true,
        ...(from && { from }),
      }
      return { ...makeExercise(options), folder, text: readText(join(folder, RAFT)) }
    },
  }
}

test('code from the start and from --give is replaced by our newer code', () => {
  const { root, pull, make } = newCheckout()
  pull(1)
  const { folder } = make('part1')
  pull(2)
  giveMethods({ root, part: 'part1', folder }, ['majority'])
  pull(3)
  const next = make('part2', folder)
  expect(next).toMatchObject(NOTHING_CARRIED)
  expect(next.text).toContain('return 100 + 3')
  expect(next.text).not.toMatch(/'v1'|BASE1/)
})

test('a student’s method survives two carries, with the old helpers that it needs', () => {
  const { pull, make } = newCheckout()
  pull(1)
  const { folder } = make('part1')
  writeMajority(folder, 'return quorum1()')
  for (const [i, part] of ['part1', 'part2'].entries()) {
    pull(i + 2)
    const { text } = make(part, folder)
    expect(text).toMatch(/return quorum1\(\).*const BASE1.*const quorum1/s)
    expect(text.match(/void 'v\d'/g)).toEqual([`void 'v${i + 2}'`])
  }
})

test('a stub is ours even if we have renamed its method', () => {
  const { make } = newCheckout()
  const { folder, text } = make('part1')
  writeFileSync(join(folder, RAFT), text.replaceAll(/\bmajority\(/g, 'formerName('))
  const next = make('part2', folder)
  expect(next).toMatchObject(NOTHING_CARRIED)
  expect(next.text).not.toContain('formerName')
})

test.each([
  ['our', 'return 100 + 1', []],
  ['their', 'return 7', ['ConsensusModule.majority']],
])('%s code below a mark is recognized', (_, code, dropped) => {
  const { pull, make } = newCheckout()
  pull(1)
  const { folder } = make('part1')
  const mark = notYetStatement('majority', 'update your version')
  writeMajority(folder, `${mark}\n// Your version from part1:\n${code}`)
  pull(2)
  expect(make('part2', folder).dropped).toEqual(dropped)
})
