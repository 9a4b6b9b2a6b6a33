import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { applyStyle } from '../../../src/base/cli/terminal/styles.ts'
import { unbroken, wrapText } from '../../../src/base/cli/terminal/wrap.ts'
import { prettyLine } from '../../../src/base/testlog/pretty.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

/** The module decides on color when it loads, so each setting gets its own copy. */
async function loadPrint(
  color: '0' | '1',
): Promise<typeof import('../../../src/base/cli/terminal/print.ts')> {
  vi.stubEnv('NO_COLOR', '').stubEnv('FORCE_COLOR', color)
  const url = `${join(ROOT, 'tools/src/base/cli/terminal/print.ts')}?color=${color}`
  return await import(url).finally(vi.unstubAllEnvs)
}

test('colored output without its color codes equals plain output', async () => {
  const render = async (color: '0' | '1') => {
    const { colorizeDiff, fitToTerminal, useColor } = await loadPrint(color)
    const lines = ['role', 'timer', 'drop', 'fault', 'test-end'].flatMap((event) =>
      ([undefined, 'Follower', 'Candidate', 'Leader', 'Dead'] as const).map((role) => {
        const line = { time: 1, test: 't', msg: 'a long message '.repeat(5), event }
        return prettyLine({ ...line, ...(role && { role }) }, { color: useColor })
      }),
    )
    lines.push(colorizeDiff('--- a\n@@ -1 +1 @@\n same\n-old\n+new'))
    const stream = { columns: 80 } as NodeJS.WriteStream
    return lines.map((line) => fitToTerminal(line, 37, stream)).join('\n')
  }
  const [plain, colored] = [await render('0'), await render('1')]
  expect(colored).not.toBe(plain)
  expect(stripVTControlCharacters(colored)).toBe(plain)
})

test('text cannot move the cursor, hide itself or set the title', async () => {
  const { fitToTerminal } = await loadPrint('1')
  expect(fitToTerminal('\x1b[2A\x1b[8m\x1b]0;x\x07\r')).toBe('␛[2A␛[8m␛]0;x␇␍')
})

test('wrapping fits the width, keeps the column and drops no text', () => {
  const word = fc
    .tuple(
      fc.stringMatching(/^[a-z=…]{1,70}$/, { size: 'max' }),
      fc.subarray(['bold', 'red'] as const),
    )
    .map(([text, style]) => applyStyle(style, text))
  fc.assert(
    fc.property(fc.array(word), fc.integer({ min: 30, max: 120 }), (words, width) => {
      const text = `${applyStyle('dim', 'label')}  ${words.join(' ')}`
      const wrapped = wrapText(text, width, 7)
      expect(wrapped.replace(/\s/g, '')).toBe(text.replace(/\s/g, ''))
      const rows = stripVTControlCharacters(wrapped).split('\n')
      for (const row of rows) expect(row.length).toBeLessThanOrEqual(width)
      for (const row of rows.slice(1)) expect(row).toMatch(/^ {7}\S/)
    }),
    seeded(50),
  )
})

test.for([
  ['  one two three four five six seven', '  one two three four five six\n  seven'],
  ['-   one two three four five six', '-   one two three four five\n↳   six'],
  ['+const one two three four five six', '+const one two three four five\n↳six'],
  ['  + one two three four five six', '  + one two three four five\n  ↳ six'],
  ['--one two three four five six seven', '--one two three four five six\nseven'],
  ['> 9 |   one two three four five', '> 9 |   one two three four\n        five'],
  ['  file:///one/two/three/four/five/six', '  file:///one/two/three/four/five/six'],
  [
    `to see it all, try ${unbroken('npm run it -- all')}`,
    'to see it all, try\nnpm run it -- all',
  ],
] as const)('wraps %j', ([text, wrapped]) => {
  expect(wrapText(text, 30)).toBe(wrapped)
})

test('text with no room beside its label goes below it', () => {
  expect(wrapText('a very long label   one two three', 30, 20)).toBe(
    'a very long label\n        one two three',
  )
})

test('the help texts fit in 80 columns, except for a lone command or value', () => {
  const blocks = readFileSync(join(ROOT, 'docs/cli.md'), 'utf8').match(/```text.*?```/gs)
  const overlong = blocks?.flatMap((block) => block.match(/^.{81,}$/gm) ?? [])
  expect(
    overlong?.filter((line) => !/^ +(\S+|(npm|\.\/\S+)( \S+)+)$/.test(line)),
  ).toEqual([])
})
