/** Option parsing and test selection in dotest.sh. */
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { hasDisplay } from '../../../src/base/cli/open.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { parseDotestOptions } from '../../../src/course/dotest/options.ts'
import { selectTests } from '../../../src/course/dotest/select.ts'
import { captureOutput } from '../../support/capture-output.ts'

test.each([
  [['part1', 'a', '--seed', 'seven'], 'It must be a whole number from 0 to 4294967295'],
  [['part1', 'a', '--seed', '-1'], "'-1' is invalid"],
  [['part1', 'a', '--seed', '4294967296'], 'from 0 to 4294967295'],
  [['part1', 'a', '--seeds', '0'], 'from 1 to 4294967295'],
  [['part1', 'a', '--seed', '1', '--seeds', '2'], 'cannot be used with'],
  [['part1', 'a', '--network', 'tcp'], 'simulated, grpc'],
  [['part1', 'a', '--network', 'grpc', '--seeds', '2'], '--seeds needs virtual time'],
  [['part1', 'a', '--sed', '1'], 'Did you mean --seed?'],
  [['part1', '--seed'], 'argument missing'],
  [['part1', 'a', '--inspect-brk', '--network', 'grpc'], 'needs virtual time'],
  [['part1', 'a', '--inspect-brk', '--seeds', '2'], 'cannot be used with'],
  [['part1', 'a', '--inspect-brk', '--watch'], 'cannot be used with'],
  [['part1', 'a', '--inspect-brk=65536'], 'It must be [host:]port'],
  [['part1', 'a', '--inspect-brk=ws://localhost:1'], 'It must be [host:]port'],
  [['part9'], 'there is no part "part9"; there are part1, part2'],
  [['part1/test/none.test.ts:3'], 'there is no file "part1/test/none.test.ts"'],
  [['README.md:3'], 'README.md is not in a part or an exercise'],
  [['part1/src/raft.ts:3', 'a'], 'leave out the pattern'],
  [[], "missing required argument 'part'"],
])('%j gives a one-line error', (args, message) => {
  const output = captureOutput('stderr')
  const argv = ['node', 'dotest', ...args]
  expect(() => parseDotestOptions(argv, ['part1', 'part2'])).toThrow(message)
  expect(output()).toMatch(/^error: .*\n$/)
  expect(output()).toContain(message)
})

test('options take precedence over the environment', () => {
  const parseArgs = (...args: string[]) =>
    parseDotestOptions(['node', 'dotest', ...args], ['part1'])
  const plain = { part: 'part1', pattern: '', seed: 1, seeds: null, open: true }
  const defaults = { network: 'simulated', verbose: false }
  expect(parseArgs('part1')).toEqual({ ...plain, ...defaults })
  expect(
    parseArgs('./part1/', 'two', 'words', '--no-open', '--seeds', '9'),
  ).toMatchObject({
    part: 'part1',
    pattern: 'two words',
    seeds: 9,
    open: false,
  })
  vi.stubEnv('RAFT_SEED', '7')
  vi.stubEnv('RAFT_NETWORK', 'grpc')
  expect(parseArgs('part1')).toMatchObject({ seed: 7, network: 'grpc' })
  expect(parseArgs('part1', '--seed', '8', '--network', 'simulated')).toMatchObject({
    seed: 8,
    network: 'simulated',
  })
  vi.unstubAllEnvs()
})

test.each([
  [['a', '--inspect-brk'], '127.0.0.1', 9229],
  [['--inspect-brk', 'a'], '127.0.0.1', 9229],
  [['a', '--inspect-brk=0'], '127.0.0.1', 0],
  [['a', '--inspect-brk', '9230'], '127.0.0.1', 9230],
  [['a', '--inspect-brk=localhost:9230'], 'localhost', 9230],
  [['a', '--inspect-brk=[::1]:9230'], '::1', 9230],
])('%j debugs on host %s, port %i', (args, host, port) => {
  const request = parseDotestOptions(['node', 'dotest', 'part1', ...args], ['part1'])
  expect(request).toMatchObject({ pattern: 'a', inspect: { host, port } })
})

test('a pattern is an exact name, or a case-insensitive substring or regex', async () => {
  const names = ['a leader', 'a leader is lost', 'A new LEADER (5.2)', 'a [ b']
  expect(await selectTests(names, 'a leader')).toEqual(['a leader'])
  expect(await selectTests(names, 'Leader')).toEqual(names.slice(0, 3))
  expect(await selectTests(names, '^a (new|leader) ')).toEqual(names.slice(1, 3))
  expect(await selectTests(names, '(5.2)')).toEqual(['A new LEADER (5.2)'])
  expect(await selectTests(names, '[')).toEqual(['a [ b'])
  expect(await selectTests(names, '')).toEqual(names)
  expect(await selectTests(names, 'nothing')).toEqual([])
  expect(await selectTests(['a b c', 'c b a'], 'A c')).toEqual(['a b c'])
  expect(await selectTests(['a b c'], 'a c b')).toEqual([])
  // JavaScript's own regex engine would backtrack forever on this one.
  expect(await selectTests(['a'.repeat(1_000)], '(a+)+$b')).toEqual([])
})

test('a browser opens only if there is a display, and never in CI', () => {
  expect(hasDisplay({ DISPLAY: ':0' }, 'linux')).toBe(true)
  expect(hasDisplay({ WAYLAND_DISPLAY: 'wayland-0' }, 'linux')).toBe(true)
  expect(hasDisplay({}, 'linux')).toBe(false)
  expect(hasDisplay({}, 'darwin')).toBe(true)
  expect(hasDisplay({}, 'win32')).toBe(true)
  expect(hasDisplay({ DISPLAY: ':0', CI: 'true' }, 'linux')).toBe(false)
})

test('inside a part, the part is optional', () => {
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(join(ROOT, 'part2/src'))
  onTestFinished(() => cwd.mockRestore())
  captureOutput('stderr')
  const parse = (...args: string[]) =>
    parseDotestOptions(['node', 'dotest', ...args], ['part1', 'part2'])
  expect(parse('-v', 'comes', 'back')).toMatchObject({
    part: 'part2',
    pattern: 'comes back',
    verbose: true,
  })
  expect(parse('localhost:7000')).toMatchObject({ pattern: 'localhost:7000' })
  for (const place of [
    'raft.ts:12',
    'part2/src/raft.ts:12:5',
    'part2\\src\\raft.ts:12',
    join(ROOT, 'part2/src/raft.ts:12'),
  ]) {
    const cursor = { file: 'src/raft.ts', line: 12 }
    expect(parse(place)).toMatchObject({ part: 'part2', cursor })
  }
  expect(parse()).toMatchObject({ part: 'part2', pattern: '' })
  expect(parse('part1', 'partition')).toMatchObject({
    part: 'part1',
    pattern: 'partition',
  })
  expect(() => parse('exercises/part9', 'x')).toThrow('there is no part')
})
