// @module-tag slow
/** The verdict must not depend on where a server keeps its state. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { isCopySafe } from '../../../src/sim/model-check/copy-safety.ts'
import {
  INCONCLUSIVE_REASONS,
  NondeterminismMonitor,
} from '../../../src/sim/model-check/monitor.ts'
import {
  type Bounds,
  type ClusterState,
  ModelChecker,
} from '../../../src/sim/model-check/search.ts'
import {
  type ModelCheckReport,
  recheck,
  search,
} from '../../../src/sim/model-check/task.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'
import { quote } from '../../support/quote.ts'
import { boundsWith, loadNamedPart, loadPartWithBug } from './helpers.ts'

type Edit = readonly [from: string, to: string]

async function loadEditedPart(...edits: Edit[]): Promise<Part> {
  const path = 'part1/src/raft.ts'
  let text = readFileSync(join(ROOT, path), 'utf8')
  for (const [from, to] of edits) {
    expect(text).toContain(from)
    text = text.replaceAll(from, to)
  }
  return loadPart(await compilePart('part1', { path, text }))
}

function modelCheck(part: Part, timeouts: number, servers = 3): ModelCheckReport {
  return search(part, {
    servers,
    bounds: boundsWith({ timeouts }),
    after: [],
    limitMs: 100_000,
  })
}

const inModule = (code: string): Edit => ['export class', `${code}\nexport class`]
const inClass = (code: string): Edit => ['  constructor(', `${code}\nconstructor(`]
const inElection = (code: string): Edit => [
  quote('part1', 'this.currentTerm += 1'),
  `this.currentTerm += 1;${code}`,
]
const winsIf = (condition: string): Edit => [
  quote('part1', 'this.onVoteReply(peer.id, args, reply)'),
  `{ this.observeTerm(reply.term)
     if (!reply.voteGranted || !this.isStill('Candidate', args.term)) return
     if (${condition}) this.becomeLeader() }`,
]
const GRANTS_ALL: Edit = [
  quote('part1', 'this.currentTerm, voteGranted }'),
  'this.currentTerm, voteGranted: true }',
]

describe.each(
  Object.entries({
    'a closure': [inElection('let needed = 1'), winsIf('--needed === 0')],
    'a captured array': [
      inElection('const votes = []'),
      winsIf('votes.push(peer) === 1'),
    ],
    'a private field': [
      inClass('#needed = 0'),
      inElection('this.#needed = 1'),
      winsIf('--this.#needed === 0'),
    ],
    'a WeakMap': [
      inModule('const votes = new WeakMap()'),
      inElection('votes.set(this, [])'),
      winsIf('votes.get(this).push(peer) === 1'),
    ],
    'a cyclic helper': [
      inElection('this.tally = { server: this, needed: 1 }'),
      winsIf('--this.tally.needed === 0'),
    ],
  }),
)('with votes in %s', (_, edits) => {
  test('correct code passes', async () => {
    expect(modelCheck(await loadEditedPart(...edits), 1)).toMatchObject({
      isAll: true,
      inconclusive: null,
    })
  })

  test('two leaders are found', async () => {
    const { violation } = modelCheck(await loadEditedPart(...edits, GRANTS_ALL), 2)
    expect(violation?.invariant).toBe('Election Safety')
  })
})

test.each([
  ['this.clock.now()', 'clock'],
  ['Date.now()', 'clock'],
  ['this.date = new Date()', 'clock'],
  ['performance.now()', 'clock'],
  ['Math.random()', 'random'],
  ['if (this.random() > 0.5) this.becomeLeader()', 'random'],
  ['Promise.resolve().then(() => {})', 'async'],
  ['(async () => { await 0 })()', 'async'],
  ['setTimeout(() => {})', 'async'],
  ['this.currentTerm += elections++', 'shared'],
  ['if (this.id >= 0) return', 'noLeader'],
] as const)('an election that runs %s is inconclusive', async (code, reason) => {
  const globals = () => [Date, Date.now, Math.random, Promise, setTimeout]
  const before = globals()
  const report = modelCheck(
    await loadEditedPart(inModule('let elections = 0'), inElection(code)),
    1,
  )
  expect(report).toMatchObject({
    isAll: false,
    violation: null,
    inconclusive: INCONCLUSIVE_REASONS[reason],
  })
  expect(globals()).toEqual(before)
})

test('state that only another server disturbs is detected', async () => {
  const part = await loadEditedPart(
    inModule('let latest'),
    inElection('latest = this.id'),
    winsIf('latest === this.id'),
  )
  expect(modelCheck(part, 2).inconclusive).toBe(INCONCLUSIVE_REASONS.shared)
})

test('a counterexample must reproduce on fresh code', async () => {
  const part = await loadPartWithBug('second-vote')
  const report = modelCheck(part, 2)
  expect(recheck(part, report).violation).not.toBeNull()
  expect(recheck(await loadNamedPart('part1'), report)).toMatchObject({
    violation: null,
    isAll: false,
  })
})

test('comments, messages and renames keep a part safe to copy', async () => {
  const part = await loadEditedPart(
    inClass("/** It's new. */"),
    ['votesReceived', 'ballots'],
    ['peerId', 'voter'],
    ['becomes', 'is'],
  )
  expect(isCopySafe(part)).toBe(true)
})

test.each([
  ['part2', { timeouts: 1, commands: 1, heartbeats: 1 }],
  ['part3', { timeouts: 1, commands: 1, crashes: 1 }],
  ['part1', { timeouts: 2, doubled: 1 }],
])('replay and copying reach the same visible states in %s', async (name, bounds) => {
  const part = await loadNamedPart(name)
  const monitor = new NondeterminismMonitor()
  expect(visibleStates(new ModelChecker(part, 2, true, monitor), bounds)).toEqual(
    visibleStates(new ModelChecker(part, 2), bounds),
  )
  expect(monitor.reason).toBeNull()
})

function visibleStates(checker: ModelChecker, bounds: Partial<Bounds>): Set<string> {
  const states = new Set<string>()
  const isGoal = ({ servers }: ClusterState) => {
    const views = servers.map(({ seen }) => seen.before)
    states.add(
      views.map((v) => [v.term, v.role, v.votedFor, v.lastIndex, v.commitIndex]).join(),
    )
    return false
  }
  const result = checker.run(checker.start, {
    bounds: boundsWith(bounds),
    isGoal,
    isOver: () => false,
  })
  expect(result.isAll).toBe(true)
  return states
}

test.each([
  ['an hour’s pause', (reads: number) => (reads > 10 ? 3_600_000 : 0), null],
  ['slow work', (reads: number) => reads * 500, INCONCLUSIVE_REASONS.time],
])('only work uses up the time limit: %s', async (_, timeAt, inconclusive) => {
  const part = await loadEditedPart()
  // The module binds the clock as it loads, so this test needs its own copy.
  const clock = vi.spyOn(performance, 'now')
  const { search } = await import(
    `${ROOT}/tools/src/sim/model-check/task.ts?${!inconclusive}`
  )
  Reflect.deleteProperty(performance, 'now')
  clock.mockClear().mockImplementation(() => timeAt(clock.mock.calls.length))
  const bounds = boundsWith({ timeouts: 1 })
  const report = search(part, { servers: 3, bounds, after: [], limitMs: 5_000 })
  expect(report.inconclusive).toBe(inconclusive)
  expect(clock.mock.calls.length).toBeGreaterThan(10)
})
