// @module-tag slow
import { expect, test } from 'vitest'
import { stateKey } from '../../../src/sim/model-check/interner.ts'
import {
  type Bounds,
  type ClusterState,
  ModelChecker,
  type Transition,
} from '../../../src/sim/model-check/search.ts'
import { parseStartState } from '../../../src/sim/model-check/start-states.ts'
import { buildTrace } from '../../../src/sim/model-check/trace.ts'
import { playTrace } from '../../../src/sim/model-check/trace-player.ts'
import { silentLogger } from '../../../src/sim/simulator/index.ts'
import type { Part, ServerDependencies } from '../../../src/sim/simulator/part.ts'
import { testAtSizes } from '../../support/sizes.ts'
import {
  boundsWith,
  loadNamedPart,
  loadPartWithBug,
  searchAll,
  successors,
} from './helpers.ts'

test('part 1 never elects two leaders in a term, with three servers and two timeouts', async () => {
  const result = searchAll(await loadNamedPart('part1'), { timeouts: 2 })
  expect(result).toMatchObject({ isAll: true, violation: null })
  expect(result.states).toBeGreaterThan(10_000)
})

test.each([
  ['part1', { timeouts: 2 }, null],
  ['part2', { timeouts: 1, heartbeats: 1, commands: 1 }, null],
  // A reply callback captures the entries in flight when its heartbeat was sent.
  ['part3', { timeouts: 1, heartbeats: 2, commands: 1 }, 'a server leads term 1'],
] as const)(
  'in %s with %j, states with equal keys have equal successors',
  async (name, bounds, startState) => {
    const comparison = comparePaths(
      await loadNamedPart(name),
      boundsWith(bounds),
      startState,
      2_000,
    )
    expect(comparison.compared).toBeGreaterThan(200)
    expect(comparison.mismatches).toEqual([])
  },
)

testAtSizes(
  'with a crash, states with equal keys have equal successors',
  { quick: 400, full: 2_000 },
  async (maxStates) => {
    const bounds = boundsWith({ timeouts: 1, commands: 1, crashes: 1 })
    const comparison = comparePaths(
      await loadNamedPart('part3'),
      bounds,
      null,
      maxStates,
    )
    expect(comparison.compared).toBeGreaterThan(200)
    expect(comparison.mismatches).toEqual([])
  },
)

test('states with equal keys have equal successors near the start', async () => {
  const bounds = boundsWith({ timeouts: 1, commands: 1, crashes: 1 })
  const comparison = comparePaths(await loadNamedPart('part3'), bounds, null, 15)
  expect(comparison.compared).toBeGreaterThan(5)
  expect(comparison.mismatches).toEqual([])
})

/**
 * Finds states that two paths lead to, and compares their successors. Memoization is
 * off, so nothing computed on one path is reused on another.
 */
function comparePaths(
  part: Part,
  bounds: Bounds,
  startState: string | null,
  maxStates: number,
) {
  const checker = new ModelChecker(part, 3, false)
  const isGoal = startState === null ? null : parseStartState(startState)
  const goal = checker.run(checker.start, {
    bounds,
    isGoal,
    isOver: () => isGoal === null,
  })
  const start = goal.end ? { ...goal.end, messages: [] } : checker.start
  const successorsByKey = new Map<string, readonly string[]>()
  const mismatches: string[][] = []
  let compared = 0
  let frontier: readonly ClusterState[] = [start]
  while (frontier.length > 0 && successorsByKey.size < maxStates) {
    const nextFrontier: ClusterState[] = []
    for (const cluster of frontier) {
      const key = checker.keyOf(cluster)
      const { next, names } = successors(checker, cluster, bounds)
      const previous = successorsByKey.get(key)
      successorsByKey.set(key, names)
      if (!previous) nextFrontier.push(...next.map(({ after }) => after))
      else compared += 1
      if (previous && previous.join() !== names.join())
        mismatches.push([...previous, '≠', ...names])
    }
    frontier = nextFrontier
  }
  return { compared, mismatches }
}

test.each([
  ['second-vote', { timeouts: 2 }, 5],
  ['vote-forgotten', { timeouts: 2 }, 6],
  ['term-not-synced', { timeouts: 1, crashes: 1 }, 4],
])(
  '%s causes the same violations without state merging',
  async (name, bounds, depth) => {
    const part = await loadPartWithBug(name)
    const merged = violationsUpTo(part, boundsWith(bounds), depth, true)
    expect(merged.size).toBeGreaterThan(0)
    expect(violationsUpTo(part, boundsWith(bounds), depth, false)).toEqual(merged)
  },
)

/** Maps each violation within `depth` events to the fewest events that cause it. */
function violationsUpTo(part: Part, bounds: Bounds, depth: number, isMerging: boolean) {
  const checker = new ModelChecker(part, 3, isMerging)
  const violations = new Map<string, number>()
  const seen = new Set<string>()
  let frontier = [checker.start]
  for (let events = 1; events <= depth; events += 1) {
    const next = frontier.flatMap((from) => successors(checker, from, bounds).next)
    for (const { violation } of next) {
      const message = violation?.message
      if (message && !violations.has(message)) violations.set(message, events)
    }
    frontier = next.flatMap(({ after, violation }) => {
      const key = checker.keyOf(after)
      if (violation || (isMerging && seen.has(key))) return []
      seen.add(key)
      return [after]
    })
  }
  return violations
}

/** Either leads term 1 for one turn or does nothing. Both end in the same state. */
class TransientLeader {
  readonly currentTerm = 1
  role: 'Follower' | 'Leader' = 'Follower'
  private readonly clock: ServerDependencies['clock']

  constructor({ clock }: ServerDependencies) {
    this.clock = clock
  }

  start(): void {
    const idleTimer = this.clock.setTimeout(() => this.clock.clearTimeout(leadTimer), 50)
    const leadTimer = this.clock.setTimeout(() => {
      this.clock.clearTimeout(idleTimer)
      this.role = 'Leader'
      this.clock.setTimeout(() => {
        this.role = 'Follower'
      }, 0)
    }, 50)
  }

  stop(): void {}
  trace(): void {}
}

test('finds two leaders in a term even if the first has already stepped down', () => {
  const part: Part<TransientLeader> = {
    rpcs: {},
    transport: 'calls',
    build: (dependencies) => new TransientLeader(dependencies),
    view: (server) => ({
      votedFor: null,
      commitIndex: 0,
      lastApplied: 0,
      firstIndex: 1,
      lastIndex: 0,
      term: 1,
      get role() {
        return server.role
      },
      entryAt: () => undefined,
    }),
  }
  const { violation } = searchAll(part as Part, { heartbeats: 2 }, 2)
  expect(violation?.message).toContain('were both elected leader of term 1')
})

test.each([
  ['half-is-enough', { timeouts: 2 }, 4, 'Election Safety'],
  ['stale-vote-replies', { timeouts: 3 }, 3, 'Election Safety'],
  ['match-from-log', { timeouts: 2, commands: 1 }, 3, 'Leader Completeness'],
  ['vote-not-saved', { timeouts: 2, crashes: 1 }, 3, 'One Vote per Term'],
] as const)(
  'the shortest trace for %s reproduces in the simulator',
  async (name, bounds, servers, invariant) => {
    const part = await loadPartWithBug(name)
    const result = searchAll(part, bounds, servers)
    const trace = buildTrace(result.end as ClusterState)
    const { violation } = playTrace(part, trace, () => silentLogger)
    expect(violation?.invariant).toBe(invariant)
    expect(violation?.message).toBe(result.violation?.message)
  },
)

test('different ID sequences have different keys, even for large IDs', () => {
  const rows = [[0], [1, 0], [0x8000], [0x8001, 0], [0x10000], [2, 0], [0, 0x8000]]
  expect(new Set(rows.map(stateKey)).size).toBe(rows.length)
})

test('a request can arrive after its sender has crashed twice', async () => {
  const checker = new ModelChecker(await loadNamedPart('part3'), 3)
  const { end } = checker.run(checker.start, {
    bounds: boundsWith({ timeouts: 1 }),
    isGoal: ({ messages }) => messages.length > 0,
    isOver: () => false,
  })
  let cluster = end as ClusterState
  for (const action of ['crash', 'crash', 'message']) {
    const steps = checker.stepsFrom(cluster, boundsWith({ crashes: 2 }))
    cluster = checker.take(
      cluster,
      steps.find(({ event }) => event.do === action) as Transition,
    ).after
  }
  expect(buildTrace(cluster).scenes.at(-1)).toMatchObject({
    do: 'receive',
    from: 0,
    nth: 1,
  })
})
