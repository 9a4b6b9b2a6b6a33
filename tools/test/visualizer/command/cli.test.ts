// @module-tag slow
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { execaSync } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logOf } from '../logs.ts'

vi.setConfig({ testTimeout: 60_000 })

const program = fileURLToPath(
  new URL('../../../bin/raft-testlog-viz.js', import.meta.url),
)

const LOG = logOf(
  { test: 'first one', event: 'test-start', servers: 1 },
  { test: 'first one', event: 'test-end', status: 'pass' },
  { test: 'second', event: 'test-end', status: 'fail', error: { message: 'no' } },
)

/** Runs the real executable in a directory, with piped input. */
function spawnViz(args: readonly string[], cwd: string, input = '') {
  return execaSync(process.execPath, [program, ...args], {
    cwd,
    input,
    env: { NO_COLOR: '1', FORCE_COLOR: undefined },
    reject: false,
    stripFinalNewline: false,
  })
}

/** Runs the CLI in this process, writing the pages to `outDir`. */
function runViz(args: readonly string[], outDir: string, input = '') {
  const stdin = vi.spyOn(process, 'stdin', 'get')
  onTestFinished(() => stdin.mockRestore())
  stdin.mockReturnValue(Readable.from([Buffer.from(input)]) as typeof process.stdin)
  return runHere('tools/src/visualizer/command/cli.ts', '--out-dir', outDir, ...args)
}

test('turns a piped log into pages and prints their URLs', () => {
  const cwd = tempFolder()
  const { exitCode, stdout: out } = spawnViz([], cwd, `noise\n${LOG}`)
  expect(exitCode).toBe(0)
  const page = pathToFileURL(join(cwd, 'timelines/first-one.html')).href
  expect(out).toContain(`pass  first one\n      ${page}`)
  expect(out).toContain('2 tests: 1 pass, 1 fail; 1 non-event line skipped')
  expect(out.trimEnd()).toMatch(/timelines\/index\.html$/)
})

test('handles input and output paths that contain spaces', () => {
  const cwd = join(tempFolder(), 'a b')
  mkdirSync(cwd)
  writeFileSync(join(cwd, 'run 1.log'), LOG)
  const args = ['run 1.log', '--out-dir', 'my pages', '--test', '/^second$/']
  expect(spawnViz(args, cwd).exitCode).toBe(0)
  expect(readdirSync(join(cwd, 'my pages'))).toEqual(['second.html'])
})

test('the page is self-contained, and its script is under 175 kB', async () => {
  const outDir = tempFolder()
  await runViz([], outDir, LOG)
  const html = readFileSync(join(outDir, 'second.html'), 'utf8')
  const [script = ''] = /<script>.*?<\/script>/s.exec(html) ?? []
  expect(script.length).toBeGreaterThan(10_000)
  expect(Buffer.byteLength(script)).toBeLessThan(175_000)
  expect(html).not.toMatch(/<(link|img|iframe)|src=|@import|url\((?!"?data:)/)
})

test.each([
  [
    'a file that does not exist',
    ['no.log'],
    '',
    /^raft-testlog-viz: no\.log does not exist\n$/,
  ],
  [
    '--compare with one log',
    ['--compare', 'no.log'],
    '',
    /^raft-testlog-viz: --compare needs exactly two logs of the same test\n$/,
  ],
  ['empty input', [], '', /^raft-testlog-viz: Standard input is empty\n$/],
  ['input without events', [], 'a\n\0\n', /no test log events: it has no lines of/],
  [
    'a pattern that matches nothing',
    ['--test', 'third'],
    LOG,
    /No test matches "third".*\n {2}first one\n {2}second/,
  ],
  ['an invalid regex', ['--test', '/(/'], LOG, /is not a valid regular expression\n$/],
  ['an unknown option', ['--colour'], LOG, /unknown option/],
])('%s exits with 1 and a clear message', async (_, args, input, message) => {
  const outDir = join(tempFolder(), 'timelines')
  const { exitCode, stdout, stderr } = await runViz(args, outDir, input)
  expect(exitCode).toBe(1)
  expect(stderr).toMatch(message)
  expect(stderr).not.toMatch(/^\s+at /m)
  expect(stdout).toBe('')
  expect(existsSync(outDir)).toBe(false)
})

test('a failing process exits with 1 and writes nothing', () => {
  const cwd = tempFolder()
  const { exitCode, stdout, stderr } = spawnViz(['--test', 'third'], cwd, LOG)
  expect(exitCode).toBe(1)
  expect(stderr).toMatch(/^raft-testlog-viz: No test matches "third"/)
  expect(stdout).toBe('')
  expect(existsSync(join(cwd, 'timelines'))).toBe(false)
})

test('--help shows examples and what the exit codes mean', async () => {
  const { exitCode, stdout } = await runViz(['--help'], tempFolder())
  expect(exitCode).toBe(0)
  expect(stdout).toMatch(/Examples:\n.*raft-testlog-viz run\.log/)
  expect(stdout).toContain('Exit codes:\n  0  ')
})
