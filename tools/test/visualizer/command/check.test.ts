import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkLogs } from '../../../src/library/package/api.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { leader, logOf } from '../logs.ts'

const VIZ = 'tools/src/visualizer/command/cli.ts'
const PASS = { event: 'test-end', status: 'pass' }
const HEALTHY = logOf(leader(0, 1), leader(1, 2), PASS)
const SPLIT_BRAIN = `noise\n${logOf(leader(0, 1), leader(1, 1), PASS)}`

async function runViz(log: string, ...args: string[]) {
  const outDir = tempFolder({ 'run.log': log })
  const file = join(outDir, 'run.log')
  const result = await runHere(VIZ, '-o', outDir, ...args, file)
  return { ...result, file, outDir }
}

test.each([
  ['a healthy log', 0, 0, HEALTHY, []],
  ['a violation', 0, 1, SPLIT_BRAIN, []],
  ['an empty log', 1, 2, '', []],
  ['an unknown option', 1, 2, HEALTHY, ['--jsno']],
  ['a malformed --field', 1, 2, HEALTHY, ['--field', 'server']],
  ['a malformed --pattern', 1, 2, 'text\n', ['--pattern', '(']],
  ['a log without evidence', 0, 3, logOf(PASS), []],
  ['a corrupt line', 0, 3, HEALTHY.replace('"server":1', 'server'), []],
  ['a violation and a corrupt line', 0, 1, `\n{"time\n${SPLIT_BRAIN}`, []],
])(
  '%s exits with %i, or %i with --check',
  async (_name, defaultExitCode, checkCode, log, args) => {
    expect((await runViz(log, ...args)).exitCode).toBe(defaultExitCode)
    expect((await runViz(log, ...args, '--check')).exitCode).toBe(checkCode)
  },
)

test('a leader in free text, beside checked logs, leaves the result unknown', async () => {
  const logs = tempFolder({
    'n1.log': '{"time":1,"node":"n1","role":"leader","term":1}\n',
    'n2.log': '2025/03/01 10:00:00.310 Node 2 became leader in term 1\n',
  })
  const args = ['--check', '-o', tempFolder(), logs]
  expect((await runHere(VIZ, ...args)).exitCode).toBe(3)
})

test('the terminal and the index show a violation in a passing test', async () => {
  const { stdout, file, outDir } = await runViz(
    SPLIT_BRAIN + logOf({ ...PASS, test: 'b' }),
  )
  expect(stdout).toContain('Election Safety: servers 0 and 1 both led term 1')
  expect(stdout).toContain(`${file}:3: ${SPLIT_BRAIN.split('\n')[2]}`)
  expect(stdout).toContain('2 tests: 2 pass; 1 with invariant violations')
  const index = readFileSync(join(outDir, 'index.html'), 'utf8')
  expect(index.match(/Violates [\w ]*/g)).toEqual(['Violates Election Safety'])
})

test('checkLogs has no limit on pages', { tags: ['slow', 'exhaustive'] }, async () => {
  const tests = Array.from({ length: 2001 }, (_, i) => ({ ...PASS, test: `t${i}` }))
  const outDir = tempFolder({ 'run.log': logOf(...tests) })
  expect(await checkLogs(join(outDir, 'run.log'), { outDir })).toHaveLength(2001)
})

test('a corrupt line counts in a log of many tests too', { tags: 'slow' }, async () => {
  const tests = Array.from({ length: 150 }, (_, i) =>
    logOf({ ...leader(0, 1), test: `t${i}` }, { ...PASS, test: `t${i}` }),
  )
  const log = tests.toSpliced(1, 0, '{"time":1,"te\n').join('') + 'noise\n'.repeat(3000)
  const { exitCode, stdout } = await runViz(log, '--check', '--json')
  expect(exitCode).toBe(3)
  expect(JSON.parse(stdout)[0].unchecked).toContain('Election Safety')
})

test('--json and checkLogs give the same report', async () => {
  const { stdout, file, outDir } = await runViz(SPLIT_BRAIN, '--json')
  const reports = await checkLogs(file, { outDir })
  expect(JSON.parse(stdout)).toEqual(reports)
  expect(reports).toEqual([
    {
      name: 'a test',
      status: 'pass',
      page: join(outDir, 'a-test.html'),
      leaders: ['0', '1'].map((server) => ({ term: 1, server })),
      violations: [
        {
          invariant: 'Election Safety',
          evidence: [2, 3].map((line) => ({ file, line })),
        },
      ],
      warnings: [],
      unchecked: expect.arrayContaining(['State Machine Safety']),
    },
  ])
})

test('a cluster log read with --field prints its term table', async () => {
  const line = {
    time: '2024-05-01T10:00:00.250Z',
    box: 'east',
    era: 7,
    role: 'leader',
    msg: 'won',
  }
  const { stdout } = await runViz(
    `${JSON.stringify(line)}\n`,
    '--field',
    'server=box',
    '--field',
    'term=era',
  )
  expect(stdout).toMatch(/7 +east +10:00:00\.250/)
  expect(stdout).toContain('Could not check: One Vote per Term')
  expect(stdout).toContain('1 cluster log')
})

test('a test name cannot fake a result line or a color', async () => {
  const name = 'a\npass  b\u001b[32m\u009b'
  const log = logOf({ ...PASS, status: 'fail', test: name })
  expect((await runViz(log)).stdout).toContain('a␊pass  b␛[32m')
  expect((await runViz(log, '--test', 'other')).stderr).toContain('a␊pass  b␛[32m')
  expect(JSON.parse((await runViz(log, '--json')).stdout)[0].name).toBe(name)
})
