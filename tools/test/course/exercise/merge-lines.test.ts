import fc from 'fast-check'
import { expect, test } from 'vitest'
import { mergeLines } from '../../../src/course/exercise/upgrade/merge-lines.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

const lines = (text: string) => text.replaceAll(' ', '\n')

test.each([
  ['edits of neighboring lines', 'a B c', 'a b C', 'a B C', []],
  ['two additions at the end', 'a b c mine', 'a b c ours', 'a b c ours mine', []],
  ['the same edit on both sides', 'a B c', 'a B c', 'a B c', []],
  ['a deletion', 'a c', 'A b c', 'A c', []],
  ['a formatter’s edit', 'a b; c', 'a B c', 'a B c', []],
  ['two edits of one line', 'x a mine c', 'a ours c', 'x a ours c', [3]],
  ['an addition among lines that we replaced', 'a mine b c', 'A B c', 'A B c', [2]],
])('merges %s', (_, own, next, text, conflicts) => {
  expect(mergeLines(lines(own), lines('a b c'), lines(next))).toEqual({
    text: lines(text),
    conflicts,
  })
})

test('a line of the learner’s is kept or reported, and ours are all kept', () => {
  const edits = fc.array(fc.constantFrom('keep', 'keep', 'drop', 'add', 'replace'), {
    minLength: 8,
    maxLength: 8,
  })
  const apply = (some: string[], side: string) =>
    some.flatMap((edit, i) => [
      ...(edit === 'add' || edit === 'replace' ? [`${side}${i}`] : []),
      ...(edit === 'add' || edit === 'keep' ? [`base${i}`] : []),
    ])
  fc.assert(
    fc.property(edits, edits, (theirs, ours) => {
      const [own, next] = [apply(theirs, 'own'), apply(ours, 'next')]
      const base = apply(Array(8).fill('keep'), '')
      const [ownText, baseText, nextText] = [own, base, next].map((each) =>
        [...each, 'end'].join('\n'),
      )
      const { text, conflicts } = mergeLines(
        ownText ?? '',
        baseText ?? '',
        nextText ?? '',
      )
      const added = (all: string[], side: string) =>
        all.filter((line) => line.startsWith(side))
      expect(added(text.split('\n'), 'next')).toEqual(added(next, 'next'))
      if (conflicts.length === 0)
        expect(added(text.split('\n'), 'own')).toEqual(added(own, 'own'))
    }),
    seeded(300),
  )
})
