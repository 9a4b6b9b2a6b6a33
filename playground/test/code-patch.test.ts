// @module-tag slow
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { createDiff, withDifference } from '../src/own/change.ts'

/** Applies the edit from `old` to `edited` to `current`. A bar separates lines. */
function rebase(old: string, edited: string, current: string): string {
  const toFileText = (text: string) => `${text.replaceAll('|', '\n')}\n`
  const diff = createDiff('raft.ts', toFileText(old), toFileText(edited))
  return withDifference(toFileText(current), diff).trimEnd().replaceAll('\n', '|')
}

test('an edit to the released `becomeFollower` of part 7 still applies', () => {
  const source = readFileSync(
    new URL('../../part7/src/raft.ts', import.meta.url),
    'utf8',
  )
  const old = '    if (!wasLeader) return\n    this.leaderId = null\n'
  const edited = `${old}    mine()\n`
  expect(withDifference(source, createDiff('raft.ts', old, edited))).toContain(edited)
})

test('an edit survives every combination of comments around it', () => {
  const comments = ['', '|', " // it's", '|// a', '|/** b */', '|/**| * c| */']
  const files = comments.flatMap((above) =>
    comments.map((below) => `f(1)${above}|f(2)${below}|f(3)`),
  )
  for (const old of files) {
    for (const current of files) {
      const result = rebase(old, old.replace('f(2)', 'g(2)'), current)
      expect(result.match(/\w\(\d\)/g)).toEqual(['f(1)', 'g(2)', 'f(3)'])
    }
  }
})

test.each([
  ['an insertion', 'a|// x|b', 'a|n|// x|b', 'a|// y|b', 'a|n|// y|b'],
  ['a deletion', 'a|// x|b|c', 'a|// x|c', 'a|b|c', 'a|c'],
  ['commenting out', '// x|a|b', '// x|/*|a|*/|b', '// y|a|b', '// y|/*|a|*/|b'],
  ['an edit in a comment', '/**| * x| */|a', '/**| * z| */|b', '// y|a', '// y|b'],
  ['an edit to repeated code', '// x|a', '// x|b', 'c|a|// y|a', 'c|a|// y|b'],
])('%s applies after comments change', (_, old, edited, current, expected) => {
  expect(rebase(old, edited, current)).toBe(expected)
})

test.each([
  ['the code differs', 'a|b', 'a|n', 'a|c'],
  ['a string differs after //', "f('//x')", 'n', "f('//y')"],
  ['only a bracket locates it', '}|// x', '}|n|// x', '}|// y|}|// z'],
])('the error includes the diff if %s', (_, old, edited, current) => {
  expect(() => rebase(old, edited, current)).toThrow(
    expect.objectContaining({ difference: expect.stringContaining('\n+n\n') }),
  )
})

test('an edit applies after a message was reworded and an identifier renamed', () => {
  const old = "say('old words')|if (holdsToLeader()) return"
  const current = "say('new words')|if (heardLeaderRecently()) return"
  expect(rebase(old, old.replace('(holds', '(!holds'), current)).toBe(
    current.replace('(heard', '(!heard'),
  )
})

test('an edit applies after an ordinary word was renamed, and keeps its comment', () => {
  const old = 'const isOld = f()|if (this.unanswered.has(id)) return'
  const current = 'const isStale = f()|if (this.inFlight.has(id)) return'
  expect(
    rebase(old, `${old.replace('if (', 'if (isOld || ')} // unanswered`, current),
  ).toBe(
    'const isStale = f()|if (isStale || this.inFlight.has(id)) return // unanswered',
  )
})

test('a word is not renamed in a part that never had it', () => {
  const edited = "a()|let asked = FACTOR|say('Sending')|b()"
  expect(rebase('a()|b()', edited, 'a()|b()')).toBe(edited)
})
