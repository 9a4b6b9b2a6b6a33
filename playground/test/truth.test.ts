/** Compares what the playground says with the true state, after generated faults. */
import { seeded } from 'tools/harness'
import { randomStreams } from 'tools/simulator/random'
import { expect, test } from 'vitest'
import { fc } from '../../tools/test/support/fuzz.ts'
import type { UntimedAction } from '../src/sim/action.ts'
import { loadedPart, type Part } from '../src/sim/part.ts'
import { serverLabels } from '../src/view/format.ts'
import { headlineOf } from '../src/view/panels/headline.ts'
import { describeWaitingChange } from '../src/view/panels/waiting-changes.ts'
import { PARTS } from './parts.ts'
import { type Step, TrueState } from './true-state.ts'

const FIRST_ELECTION_MS = 900
/** Long enough for a change that first waits for a stuck learner, and for the verdict. */
const SETTLE_MS = 16_000
/** Endless elections keep colliding, which postpones the verdict as far as it can go. */
const VERDICT_MS = 25_000

for (const part of PARTS) {
  const name = `part ${part.number}: the verdict and the status text are true`
  // A smaller seed is no simpler a case, so shrinking would only take time.
  const seeds = fc.noShrink(fc.noBias(fc.nat()))
  const isTrue = fc.asyncProperty(seeds, (seed) => checkCase(part, seed))
  test(name, { tags: 'slow' }, () =>
    fc.assert(isTrue, seeded(part.adapter.members ? 25 : 2)),
  )
}

test.each<[string, number, UntimedAction[], number]>([
  ['a removal', 4, [{ do: 'remove', server: 3 }], 500],
  ['a removal that is only in the leader’s log', 4, [{ do: 'remove', server: 3 }], 0],
  ['an addition', 3, [{ do: 'add' }, { do: 'add' }], 1_500],
])('a bare majority must recover after %s', async (_, servers, changes, waitMs) => {
  const state = new TrueState(loadedPart(7), servers, 1)
  state.perform({ do: 'timeout', server: 0 })
  await state.wait(FIRST_ELECTION_MS)
  for (const change of changes) state.perform(change)
  await state.wait(waitMs)
  // Those that are left are no majority of the initial members.
  for (const server of [servers - 2, servers - 1]) state.perform({ do: 'crash', server })
  state.isDeaf = true
  await state.wait(VERDICT_MS)
  expect(state.run.violation?.invariant).toBe('Availability')
})

/** Runs the same faults twice: on correct code, and on code that then stops replying. */
async function checkCase(part: Part, seed: number): Promise<void> {
  const random = randomStreams(seed)()
  const servers = 3 + Math.floor(random() * 3)
  const correct = new TrueState(part, servers, seed)
  const buggy = new TrueState(part, servers, seed)
  const context = () =>
    `seed ${seed}, ${servers} servers: ${JSON.stringify(correct.steps)}`
  for (const state of [correct, buggy]) await state.wait(FIRST_ELECTION_MS)
  for (let left = 1 + Math.floor(random() * 10); left > 0; left -= 1) {
    const step = correct.pickStep(random)
    for (const state of [correct, buggy]) state.perform(step)
    checkResponse(correct, step, context())
    if (left === 1) break
    for (const state of [correct, buggy]) await state.wait(step.thenWaitMs)
    checkStatus(correct, context())
  }
  const { removed, run } = correct
  const healthy = run.ids.filter((id) => correct.isHealthy(id) && !removed.includes(id))
  buggy.isDeaf = true
  await correct.wait(SETTLE_MS)
  await buggy.wait(VERDICT_MS)
  checkStatus(correct, context())
  expect(run.violation, context()).toBeNull()

  const verdict = buggy.run.violation?.invariant ?? null
  const canRecover = part.hasLog
    ? await correct.canCommit()
    : healthy.length * 2 > servers
  // A change that only the correct code got to see can make or break a quorum.
  const known = healthy.map((id) => `${buggy.run.view(id).members}`)
  const isComparable = healthy.every((id) => known.includes(`${run.view(id).members}`))
  // A lone member needs no replies.
  const isUnharmed = verdict === null && (await buggy.canCommit())
  if (isUnharmed || (!canRecover && isComparable)) expect(verdict, context()).toBeNull()
  else if (canRecover && isComparable && correct.areLinked(healthy))
    expect(verdict, context()).toBe('Availability')
}

/** The headline after a command. */
function checkResponse(state: TrueState, step: Step, context: string): void {
  if (step.do !== 'submit') return
  const { server } = step
  const { text } = headlineOf(state.run)
  const expected = () => {
    if (state.crashed.has(server)) return /has crashed/
    if (state.paused.has(server)) return /is paused/
    if (!state.run.part.hasLog) return /has no log/
    const view = state.run.view(server)
    if (Reflect.get(view, 'isHandingOver') && view.role === 'Leader')
      return /transferring/
    if (view.role === 'Leader') return /accepts entry|commits up to/
    return state.removed.includes(server) ? /no longer a member/ : /is not the leader/
  }
  expect(text, context).toMatch(new RegExp(`^Server ${server} `))
  expect(text, context).toMatch(expected())
}

function checkStatus(state: TrueState, context: string): void {
  const { run, removed, configurations } = state
  const { event } = headlineOf(run)
  if (event?.event === 'role' && event.role === 'Leader')
    expect(run.view(event.server ?? -1).role, context).toBe('Leader')
  expect(
    run.members.filter((id) => removed.includes(id)),
    context,
  ).toEqual([])
  for (const id of run.ids) {
    const [label] = serverLabels(run, id, false)
    expect(label === 'crashed', context).toBe(state.crashed.has(id))
    expect(label === 'paused', context).toBe(state.paused.has(id))
    if (!state.isHealthy(id)) continue
    if (removed.includes(id)) expect(label, context).toBe('no longer a member')
    else if (run.members.includes(id) && configurations.at(-1)?.includes(id))
      expect(label, context).not.toMatch(/member|learner/)
  }
  if (run.leader !== null) {
    const server = Object(run.server(run.leader))
    const { nextIndex = [], matchIndex = [] } = server.consensus ?? server
    const { progress } = run.condition(run.leader)
    expect(progress?.nextIndex ?? {}, context).toEqual(Object.fromEntries(nextIndex))
    expect(progress?.matchIndex ?? {}, context).toEqual(Object.fromEntries(matchIndex))
  }
  checkWaitingChanges(state, context)
}

/** Every change is done, rejected or listed, and what the list says about it holds. */
function checkWaitingChanges(state: TrueState, context: string): void {
  const { run, removed, configurations } = state
  const lines = run.waitingChanges.map((change) => describeWaitingChange(change))
  const isListed = (change: string) =>
    lines.some((line) => line.startsWith(`Waiting to ${change}:`))
  for (const id of run.ids) {
    expect(isListed(`add server ${id}`), context).toBe(
      !configurations.flat().includes(id),
    )
    const wasRequested = state.steps.some(
      (step) => step.do === 'remove' && step.server === id,
    )
    const isOpen = wasRequested && !removed.includes(id)
    const wasRejected = run.events.some(({ msg }) =>
      msg.startsWith(`the leader won’t remove server ${id}`),
    )
    if (!isOpen || !wasRejected)
      expect(isListed(`remove server ${id}`), context).toBe(isOpen)
  }
  const leaders = run.ids.filter((id) => run.view(id).role === 'Leader')
  for (const { server, reason } of run.waitingChanges) {
    if (reason.is === 'no leader') expect(leaders, context).toEqual([])
    if (reason.is === 'leader paused')
      expect(state.paused, context).toContain(reason.leader)
    if (reason.is === 'catching up') expect(state.isHealthy(server), context).toBe(true)
    if (reason.is === 'unreachable') {
      const isReachable =
        state.isHealthy(server) && state.areLinked([server, run.leader ?? -1])
      expect(isReachable, context).toBe(false)
    }
    if (reason.is !== 'no quorum') continue
    const { leader, members, available } = reason
    const canReply = (id: number) =>
      state.isHealthy(id) &&
      (leader === null || (state.isHealthy(leader) && state.areLinked([id, leader])))
    expect(available, context).toEqual(
      members.filter((id) => id === leader || canReply(id)),
    )
    expect(available.length * 2, context).toBeLessThanOrEqual(members.length)
  }
}
