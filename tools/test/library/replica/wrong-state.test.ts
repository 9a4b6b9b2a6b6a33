// @module-tag slow
/** When a replica distrusts its state, and when it doesn't. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { OutcomeRecord } from '../../../src/library/replica/checks/outcome-record.ts'
import { tally } from '../../../src/library/replica/checks/tally.ts'
import { toCheckOperation } from '../../../src/library/replica/machine-store.ts'
import { hashState } from '../../../src/library/replica/values/hash.ts'
import { runToEnd } from '../../../src/library/replica/work-queue.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import {
  type Apply,
  createCluster,
  createClusterOf,
  type List,
  push,
} from './shared-log.ts'

const IDS = [0, 1, 2]
const [OK = [], HELD, WRONG] = ['ok', 'held', 'wrong'].map((each) => Array(3).fill(each))
const double = (state: List, item: unknown) => void state.items.push(item, item)
const rejecting =
  (Class: ErrorConstructor): Apply =>
  (state, item) => {
    if (item === 'bad') throw new Class('no')
    push(state, item)
  }

let emitted: unknown[]
beforeEach(() => {
  emitted = []
  const spy = vi.spyOn(process, 'emitWarning')
  spy.mockImplementation((text) => void emitted.push(text))
  return () => spy.mockRestore()
})

async function createThree(apply: Apply = push) {
  const cluster = await createCluster(apply, apply, apply)
  return {
    ...cluster,
    hashes: () => cluster.log.filter((entry) => /"hash/.test(Object(entry).key)).length,
    restartAll(next: Apply, options = {}) {
      IDS.forEach(cluster.crash)
      for (const id of IDS) cluster.start(id, next, options)
    },
  }
}

describe('an edit that changes old commands', () => {
  test('is refused on every replay, logs no hash, and can be undone', async () => {
    const { submit, restartAll, settle, verdicts, hashes, at } = await createThree()
    await submit('milk')
    const before = hashes()
    for (const _ of [1, 2]) {
      restartAll(double)
      expect(verdicts()).toEqual(WRONG)
      await settle()
      expect([verdicts(), hashes()]).toEqual([WRONG, before])
    }
    expect(at(0).trust.whyNoResults()).toMatch(/replay differs.*undo.*acceptState/)
    restartAll(push)
    expect(verdicts()).toEqual(OK)
  })

  test('needs the override once, and the next edit is refused again', async () => {
    const { submit, restartAll, settle, verdicts } = await createThree()
    await submit('milk')
    restartAll(double, { accept: true })
    await settle()
    restartAll(double)
    expect(verdicts()).toEqual(OK)
    restartAll(push)
    expect(verdicts()).toEqual(WRONG)
  })

  test('silences nobody in a rolling deploy with the override', async () => {
    const { submit, start, verdicts } = await createThree()
    const tagging: Apply = (state, item) => {
      Object.assign(state, { tags: [] })
      push(state, item)
    }
    await submit('milk')
    for (const accept of [true, false])
      for (const id of IDS) {
        start(id, tagging, { accept })
        expect(verdicts()).toEqual(OK)
        await submit('eggs')
        expect(verdicts()).toEqual(OK)
      }
  })
})

describe('a replica that is outvoted', () => {
  test('is wrong until its state matches again', async () => {
    const clearing = (apply: Apply) => (state: List, item: unknown) =>
      item === 'clear' ? state.items.splice(0) : apply(state, item as never)
    const { submit, verdicts } = await createCluster(
      ...[push, double, push].map(clearing),
    )
    await submit('milk')
    expect(verdicts()).toEqual(['ok', 'wrong', 'ok'])
    await submit('clear')
    expect(verdicts()).toEqual(OK)
  })

  test('is wrong again after a run with the override', async () => {
    const { submit, start, settle, verdicts } = await createCluster(push, double, push)
    await submit('milk')
    start(1, double, { accept: true })
    await settle()
    expect(verdicts()).toEqual(OK)
    start(1, double)
    expect(verdicts()).toEqual(['ok', 'wrong', 'ok'])
  })

  test('forgets what succeeded, so that the undo needs no override', async () => {
    const strict = rejecting(Error)
    const { submit, start, verdicts } = await createCluster(strict, push, strict)
    await submit('bad')
    expect(verdicts()).toEqual(['ok', 'wrong', 'ok'])
    start(1, strict)
    expect(verdicts()).toEqual(OK)
  })
})

describe('replicas whose states have no majority', () => {
  const tagging = (tag: unknown) => (state: List) => push(state, tag)

  test.each(['ab', 'abc', 'aabb', 'aabbc'])('all refuse, as in %s', async (tags) => {
    const applies = [...tags].map(tagging)
    const { submit, verdicts, at, start } = await createClusterOf(tags.length, applies)
    await submit('milk')
    // A restart changes nothing, although the replay matches the server's own hash.
    start(0, tagging('a'))
    expect(verdicts()).toEqual(applies.map(() => 'wrong'))
    expect(at(0).trust.whyNoResults()).toMatch(/may be wrong.*differ \(.* versus /)
  })

  test('name `new Date()` in a helper as a cause', async () => {
    const { submit, at } = await createCluster(...IDS.map(tagging))
    await submit('milk')
    expect(at(0).trust.whyNoResults()).toMatch(/helper.*new Date\(Date.now\(\)\)/)
  })

  test('recover once the edit is undone', async () => {
    const strict = rejecting(Error)
    const { submit, start, settle, verdicts } = await createClusterOf(2, [strict, push])
    await submit('bad')
    expect(verdicts()).toEqual(['wrong', 'wrong'])
    start(1, strict)
    await settle()
    expect(verdicts()).toEqual(['ok', 'ok'])
  })

  test('recover once a member returns and decides', async () => {
    const { submit, start, settle, verdicts } = await createCluster(push, double)
    await submit('milk')
    start(2, push)
    await settle()
    expect(verdicts()).toEqual(['ok', 'wrong', 'ok'])
  })

  test('recover once the rival is removed', async () => {
    const { submit, crash, settle, verdicts, members } = await createClusterOf(2, [
      push,
      double,
    ])
    await submit('milk')
    crash(1)
    await settle()
    expect(verdicts()).toEqual(['wrong'])
    members.delete(1)
    await settle()
    expect(verdicts()).toEqual(['ok'])
  })
})

test('other servers’ agreement doesn’t clear one whose query wrote', async () => {
  const { submit, at, verdicts } = await createThree()
  at(0).trust.noteWriter('the query')
  await submit('milk')
  expect(verdicts()).toEqual(['wrong', 'ok', 'ok'])
})

describe('a throw in a replay that no check covers', () => {
  test.each([Error, TypeError])(
    'is wrong if the command once succeeded',
    async (Class) => {
      const { submit, restartAll, settle, verdicts, at } = await createThree()
      await submit('bad', 0)
      for (const _ of [1, 2]) {
        restartAll(rejecting(Class))
        await settle()
        expect(verdicts()).toEqual(WRONG)
      }
      expect(at(0).trust.doubt).toMatch(/once succeeded.*"no" at .*wrong-state.test.ts/)
      restartAll(push)
      expect(verdicts()).toEqual(OK)
      // Even if no hash is logged in between.
      restartAll(rejecting(Class), { accept: true })
      restartAll(rejecting(Class))
      expect(verdicts()).toEqual(OK)
    },
  )

  test('is healthy if it threw before, even after a run in which it didn’t', async () => {
    const { submit, restartAll, verdicts } = await createThree(rejecting(TypeError))
    await submit('bad', 0)
    restartAll(push)
    restartAll(rejecting(TypeError))
    expect(verdicts()).toEqual(OK)
  })

  test.each([
    [Error, OK],
    [TypeError, HELD],
    [ReferenceError, HELD],
  ])('without a record, %o gives %j', async (Class, expected) => {
    const { submit, restartAll, start, settle, verdicts, fileOf } = await createThree()
    await submit('bad', 0)
    for (const id of IDS) rmSync(fileOf(id))
    for (const _ of [1, 2]) {
      restartAll(rejecting(Class))
      await settle()
      expect(verdicts()).toEqual(expected)
    }
    start(0, rejecting(Class), { accept: true })
    await settle()
    expect(verdicts()).toEqual(OK)
  })

  test.each([
    ['nobody', [], OK],
    ['one server', [0], ['wrong', 'held', 'held']],
  ])('if %s had applied it before a crash', async (_, applied: number[], expected) => {
    const { submit, crash, restartAll, settle, verdicts } = await createThree()
    for (const id of IDS) if (!applied.includes(id)) crash(id)
    await submit('bad', 0)
    for (const _ of [1, 2]) {
      restartAll(rejecting(TypeError))
      expect(verdicts()[1]).toBe('held')
    }
    await settle()
    expect(verdicts()).toEqual(expected)
  })
})

/** The sign and payload of a NaN depend on how it was computed. */
const nanWith = (bits: number) => {
  const array = new Float32Array(Uint32Array.of(0x7fc00000 | bits, 0).buffer)
  return [array, array.buffer, new Uint8Array(array.buffer, 1)]
}

test('a NaN’s bits raise no alarm, even against a hash without `canonical`', async () => {
  const [a, b, c] = [1, 2, 2].map((bits) => (state: List) => push(state, nanWith(bits)))
  const cluster = await createCluster(a as Apply, b as Apply, c as Apply)
  await cluster.submit('nan')
  expect([cluster.verdicts(), emitted]).toEqual([OK, []])
  const { hash = '' } = runToEnd(hashState(cluster.at(1).store.state))
  IDS.forEach(cluster.crash)
  cluster.commit(toCheckOperation({}))
  const check = cluster.log.length
  for (const server of IDS)
    cluster.commit(toCheckOperation({ report: { check, server, hash } }))
  cluster.start(0, a as Apply)
  expect(cluster.verdicts()).toEqual(['ok'])
  // The same bits still count as agreement.
  const own = { ...runToEnd(hashState(cluster.at(0).store.state)), check, server: 0 }
  const reports = [own, { check, server: 1, hash: own.hash }, { check, server: 2, hash }]
  expect(tally(reports as never, 0, IDS).sides).toEqual([[0, 1]])
  // A NaN in place of a number is still a difference.
  const canonicalOf = (...values: number[]) =>
    runToEnd(hashState(Float64Array.from(values))).canonical
  expect(
    new Set([canonicalOf(NaN, 0), canonicalOf(NaN, 1), canonicalOf(0, 0)]).size,
  ).toBe(3)
})

/** Steps of a deterministic `apply`, from which the test builds machines. */
const STEPS: Apply[] = [
  push,
  (state) => state.items.shift(),
  (state, n: number) => push(state, Float64Array.of(n, (n - n) / 0, NaN)),
  (state) => push(state, { at: new Date(Date.now()) }),
  (state) => push(state, new Map([[state.items[0], state.items.length]])),
  (state) => push(state, CONSTANT),
  (_, n: number) => n % 2 === 0 || (null as never as string).length,
  (state, n: number) => state.items.length % 3 !== n % 3 || fail(new Error('sold out')),
  (_, n: number) => n % 5 !== 0 || fail(new ReferenceError('on purpose')),
  (_, n: number) => n % 7 !== 0 || fail(undefined),
]
const CONSTANT = { shared: [1] }
function fail(thrown: unknown): never {
  throw thrown
}

/**
 * A rolling deploy restarts each server with new code. If that changes old commands, it
 * takes `acceptState`, and another round without that option once the servers agree.
 */
test('no healthy machine is refused, whatever restarts, snapshots and deploys it sees', async () => {
  const kinds = [
    'submit',
    'submit',
    'submit',
    'crash',
    'start',
    'snapshot',
    'wait',
    'deploy',
  ]
  const events = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat(100)), {
    size: 'large',
    maxLength: 60,
  })
  const steps = fc.array(fc.constantFrom(...STEPS), { minLength: 1, maxLength: 4 })
  const sizes = fc.constantFrom(2, 2, 3, 3, 4)
  const seen = { held: 0, differed: 0, deployed: 0 }
  const property = fc.asyncProperty(
    steps,
    events,
    sizes,
    fc.boolean(),
    async (steps, events, size, changesState) => {
      const before: Apply = (state, n) => void steps.map((step) => step(state, n))
      const after: Apply = (state, n) => {
        if (changesState) Object.assign(state, { tags: [] })
        before(state, n)
      }
      const ids = [...Array(size).keys()]
      const cluster = await createClusterOf(size, Array(size).fill(before))
      const { submit, crash, snapshot, settle, verdicts, running } = cluster
      const phases = ids.map(() => 'old')
      const start = (id: number) => {
        // An old server that missed the last check can't tell that its code is unedited.
        if (changesState && phases.includes('accepting') && phases[id] === 'old')
          phases[id] = 'accepting'
        const accept = changesState && phases[id] === 'accepting'
        cluster.start(id, phases[id] === 'old' ? before : after, { accept })
      }
      const startAll = () => ids.filter((id) => !running.has(id)).forEach(start)
      const deploy = async () => {
        if (phases.every((phase) => phase === 'accepting')) {
          startAll()
          // A server that loaded a snapshot gets the new field with its next command.
          await submit(1)
        }
        const [from, to] = phases.includes('old')
          ? ['old', 'accepting']
          : ['accepting', 'new']
        const id = phases.indexOf(from as string)
        if (id === -1) return
        phases[id] = to as string
        start(id)
      }
      emitted = []
      for (const [kind, n] of events) {
        const id = n % size
        if (kind === 'submit') await submit(n, 0)
        if (kind === 'crash') ids.slice(id).forEach(crash)
        if (kind === 'start') start(id)
        if (kind === 'snapshot' && running.has(id)) snapshot(id)
        if (kind === 'wait') await settle(50 * n)
        if (kind === 'deploy') await deploy()
        expect(verdicts()).not.toContain('wrong')
        seen.held += Number(verdicts().includes('held'))
      }
      startAll()
      await settle()
      expect(verdicts()).not.toContain('wrong')
      if (!changesState || phases[0] === 'old')
        expect([verdicts(), emitted]).toEqual([ids.map(() => 'ok'), []])
      seen.differed += Number(size === 2 && emitted.length > 0)
      seen.deployed += Number(changesState && phases.at(-1) === 'new')
      ids.forEach(crash)
    },
  )
  await fc.assert(property, seeded(150))
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(0)
})

test('a damaged record never claims what it wasn’t told', () => {
  const file = join(tempFolder(), 'outcomes')
  const open = (lastLogIndex: number) =>
    new OutcomeRecord({
      file,
      snapshotIndex: 0,
      lastLogIndex,
      isLeader: () => true,
      onError: fail,
    })
  const outcomes = fc.array(fc.constantFrom('succeeded', 'threw'), { minLength: 1 })
  const property = fc.property(outcomes, fc.nat(), fc.nat(12), (outcomes, at, zeros) => {
    const first = open(0)
    for (const [i, outcome] of outcomes.entries())
      first.add(i + 1, outcome as never, true)
    first.close()
    const bytes = readFileSync(file)
    const start = at % bytes.length
    writeFileSync(file, bytes.fill(0, start, Math.min(start + zeros, bytes.length)))
    const second = open(outcomes.length)
    second.close()
    for (const [i, outcome] of outcomes.entries())
      expect([outcome, zeros > 0 && 'unknown']).toContain(second.before(i + 1))
    expect(second.before(outcomes.length + 1)).toBeNull()
  })
  fc.assert(property, seeded(50))
})

test('a leader has written an outcome before its client can get the result', async () => {
  const file = join(tempFolder(), 'outcomes')
  let isLeader = false
  const log = { file, snapshotIndex: 0, lastLogIndex: 0 }
  const record = new OutcomeRecord({ ...log, isLeader: () => isLeader, onError: fail })
  record.add(1, 'threw', true)
  isLeader = true
  record.add(2, 'succeeded', true)
  await Promise.resolve()
  expect(readFileSync(file, 'utf8')).toBe('0 unknown\n1 threw\n2 succeeded\n')
  record.close()
})
