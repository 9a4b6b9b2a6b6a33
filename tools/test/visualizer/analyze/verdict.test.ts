/** A run has one verdict, from the simulator's findings, the test's result and the log. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { compileWithBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { silentLogger, testLogger } from '../../../src/base/testlog/logger.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { readShortestCases } from '../../../src/sim/explore/shortest.ts'
import { logCase } from '../../../src/sim/explore/timeline.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'
import { formatJson, formatText } from '../../../src/visualizer/command/report.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { leader, logOf, write } from '../logs.ts'

const start = { event: 'test-start', servers: 2, seed: 1, msg: 'starts' }
const checkEvent = (invariant: string) => ({
  event: 'check',
  invariant,
  msg: `${invariant}: it broke`,
})
const fail = (message: string) => ({
  event: 'test-end',
  status: 'fail',
  error: { message },
  msg: 'fails',
})
const PASS = { event: 'test-end', status: 'pass', msg: 'passes' }

async function reportFor(log: string) {
  const written = await write(log)
  const [json] = JSON.parse(formatJson(written))
  const names = (list: { invariant: string }[]) => list.map(({ invariant }) => invariant)
  return {
    text: formatText(written, true),
    violated: names(json.violations),
    warned: names(json.warnings),
    unchecked: json.unchecked,
  }
}

const cases = new Map(
  Object.entries(readShortestCases()).map(([name, savedCase]) => [
    savedCase.violation.invariant,
    { name, found: savedCase },
  ]),
)

test.for([...cases])(
  'a gallery bug that violates %s',
  { tags: 'slow', timeout: 60_000 },
  async ([invariant, { name, found }]) => {
    const log = join(tempFolder(), 'run.log')
    await logCase(
      await loadPart(await compileWithBug(findGalleryBug(name))),
      found,
      log,
      '',
    )
    const { text, violated, warned, unchecked } = await reportFor(
      readFileSync(log, 'utf8'),
    )
    expect(violated).toContain(invariant)
    expect([...warned, ...unchecked]).not.toContain(invariant)
    expect(text).not.toContain('no violations')
  },
)

describe('a violation is listed once', () => {
  test.each<[string, object[]]>([
    ['from a check', [checkEvent('Election Safety'), fail('Election Safety: it broke')]],
    ['from a failure alone', [fail('Election Safety: it broke\n  replay: x')]],
    ['if the test passes', [checkEvent('Election Safety'), PASS]],
    ['if the log is cut short', [checkEvent('Election Safety')]],
    ['if the log proves it too', [leader(1, 1), checkEvent('Election Safety'), PASS]],
  ])('%s', async (_, lines) => {
    const { text, violated } = await reportFor(logOf(start, leader(0, 1), ...lines))
    expect(violated).toEqual(['Election Safety'])
    expect(text.match(/^ +(\S+ )?Election Safety: /gm)).toHaveLength(1)
    expect(text).not.toContain('no violations')
  })
})

test.each<[object[], string]>([
  [[PASS], 'Checked, no violations: Election Safety'],
  [[fail('an infinite loop')], 'an infinite loop\n      Checked until the test failed:'],
  [[], 'Checked until the log ended: Election Safety'],
])('only a run that finishes is called clean: %j', async (end, expected) => {
  const { text, violated } = await reportFor(logOf(start, leader(0, 1), ...end))
  expect(violated).toEqual([])
  expect(text).toContain(expected)
})

describe('the log analyzer uses the simulator’s names', () => {
  const leaderFields = { server: 0, term: 1, role: 'Leader', msg: '' }
  const commit = (commitIndex: number, role = 'Leader') => ({
    ...leaderFields,
    event: 'commit',
    role,
    state: { commitIndex },
  })
  const restart = { ...leaderFields, event: 'start', role: 'Follower' }
  test.each<[string, object[], string[], string[]]>([
    ['a commit index that rises', [commit(3)], [], []],
    ['that falls on a leader', [commit(1)], ['Monotonic Commit'], []],
    [
      'that falls where a restart may be missing',
      [commit(1, 'Follower')],
      [],
      ['Monotonic Commit'],
    ],
    ['that falls after a restart', [restart, commit(1, 'Follower')], [], []],
    [
      'a committed entry that is removed',
      [{ ...leaderFields, event: 'truncate', index: 2 }],
      ['State Machine Safety'],
      [],
    ],
  ])('%s', async (_, lines, violated, warned) => {
    expect(await reportFor(logOf(start, commit(2), ...lines, PASS))).toMatchObject({
      violated,
      warned,
    })
  })
})

test('the index shows a violation as such, and names it once', async () => {
  const run = (name: string, ...lines: object[]) =>
    logOf(...[start, ...lines].map((line) => ({ ...line, test: name })))
  const { index = '' } = await write(
    run('a', checkEvent('Log Matching'), PASS) +
      run('b', checkEvent('Availability'), fail('Availability: it broke')),
  )
  const [, body = ''] = readFileSync(index, 'utf8').split('<tbody>')
  expect(body.match(/Log Matching|Availability|(?<=class="status fail">)\w+/g)).toEqual([
    'Log Matching',
    'violation',
    'Availability',
    'fail',
  ])
})

test('the invariants that the test checked are listed with those of the log', async () => {
  const { text, unchecked } = await reportFor(
    logOf({ ...start, checked: ['Log Matching', 'My Rule'] }, leader(0, 1), {
      ...PASS,
      checked: ['Linearizability'],
    }),
  )
  expect(text).toContain(
    'Checked, no violations: Log Matching, My Rule, Linearizability, Election Safety\n',
  )
  expect(unchecked).not.toContain('Log Matching')
})

test('an invariant that the test could not decide is listed as unchecked', async () => {
  const end = { ...PASS, checked: ['Linearizability'], unchecked: ['Stale Reads'] }
  const { text } = await reportFor(logOf(start, leader(0, 1), end))
  expect(text).toMatch(/Could not check: .*Stale Reads/)
  expect(text).not.toMatch(/no violations: .*Stale Reads/)
})

test('a violation is expected only once the test has named its invariant', async () => {
  const note = { event: 'note', expects: ['Election Safety'], msg: 'a disk is cloned' }
  const split = (term: number) => [leader(0, term), leader(1, term)]
  const expected = await reportFor(logOf(start, note, ...split(1), PASS))
  expect(expected.text).toContain('The test expects this: a disk is cloned')
  expect(expected.text).not.toContain('VIOLATION')
  const { text } = await reportFor(
    logOf(start, ...split(1), note, ...split(2), checkEvent('Durability'), PASS),
  )
  expect(text.match(/(VIOLATION|expected violation) [\w ]+/g)).toEqual([
    'VIOLATION Election Safety',
    'VIOLATION Durability',
    'expected violation Election Safety',
  ])
})

test('the simulator names the invariants that it has something to check for', async () => {
  const part = await loadPart(await compilePart('part1'))
  const rule = { text: '', section: '', ofLogs: false, watch: () => ({}) }
  const rules = [
    { ...rule, name: 'My Rule' },
    { ...rule, name: 'My Goals', isCoverage: true as const },
  ]
  let names: readonly string[] = []
  new Simulation({
    ...{ part: { ...part, rules }, size: 1, seed: 1, except: ['Monotonic Term'] },
    logger: (_clock, checked) => {
      names = checked
      return silentLogger
    },
  })
  expect(names).toEqual(['Election Safety', 'One Vote per Term', 'My Rule'])
})

test.each<[string, { lease?: boolean; view?: object }]>([
  ['Lease Safety', { lease: true }],
  ['Snapshot Coverage', { view: { snapshots: { lastIndex: 1 }, commitIndex: 1 } }],
  ['My Rule', { view: { members: [0, 1] } }],
])('%s is named only in a run that has a use for it', (name, feature) => {
  const namesWith = ({ lease, view }: typeof feature) => {
    const entry = { term: 0, command: 'x' }
    const part = {
      rpcs: {},
      submit: () => null,
      rules: [{ name: 'My Rule', needs: 'members', watch: () => ({}) }],
      build: () => ({ start() {} }),
      view: () => ({
        ...{ term: 0, role: 'Follower', votedFor: null, commitIndex: 0, lastApplied: 0 },
        ...{ firstIndex: 1, lastIndex: 1, entryAt: () => entry, members: [0], ...view },
      }),
    }
    let names: readonly string[] = []
    new Simulation({
      ...{ part: part as never, size: 1, seed: 1, lease },
      logger: (clock, checked) => {
        names = checked
        return testLogger({ write() {} }, 'a test', clock)
      },
    }).startAll()
    return names
  }
  const usual = namesWith({})
  expect(namesWith(feature).filter((each) => !usual.includes(each))).toEqual([name])
})
