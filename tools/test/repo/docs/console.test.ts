// @module-tag slow
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { parseConsole } from '../../../src/base/markdown/console.ts'
import { markdownFiles } from '../../../src/base/markdown/files.ts'
import { parseCodeBlocks } from '../../../src/base/markdown/read.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

test('a command keeps its continuation lines, and none of its output', () => {
  const command = fc.constantFrom(
    'ls',
    'serve &',
    'echo undo',
    'until ready; do sleep 1; done',
    'f() { ls; }',
    'ls \\\n  -l |\n  wc &&\n  ls',
    'for i in 1 2; do\n    ls \\\n      $i\n  done | wc',
    'f() {\n    if a; then\n      b\n    elif c; then\n      d\n    fi\n  }',
  )
  const output = fc.array(
    fc.constantFrom('', '…', '    1.000  0  x', '{', '  done', 'a \\'),
  )
  fc.assert(
    fc.property(
      fc.array(fc.record({ command, output }), { minLength: 1 }),
      (entries) => {
        const text = entries.flatMap(({ command, output }) => [
          `$ ${command}`,
          ...output,
        ])
        expect(parseConsole(text.join('\n').split('\n'))).toMatchObject(entries)
      },
    ),
    seeded(100),
  )
  expect(() => parseConsole(['ls'])).toThrow('must begin with "$ "')
})

test('every command in the docs is complete as the site copies it', () => {
  const commands = markdownFiles(ROOT)
    .flatMap((file) => parseCodeBlocks(readFileSync(join(ROOT, file), 'utf8')))
    .flatMap(({ language, lines }) =>
      language === 'console' ? parseConsole(lines) : [],
    )
    .map(({ command }) => command)
  expect(commands.filter((command) => command.includes('\n'))).not.toEqual([])
  // After `set -n`, the subshell parses the command, but doesn't run it.
  const script = 'for body; do (eval "set -n\n$body") || echo "$body"; done'
  const { stdout, stderr } = spawnSync('bash', ['-c', script, 'bash', ...commands])
  expect(`${stdout}${stderr}`).toBe('')
})
