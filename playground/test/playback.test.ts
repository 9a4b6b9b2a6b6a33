// @module-tag slow
/** Playing, rewinding and deterministic replay. */
import { expect, test } from 'vitest'
import type { Recording } from '../src/sim/action.ts'
import { Playback } from '../src/sim/playback.ts'
import './parts.ts'

const FIVE_SERVERS: Recording = { part: 3, servers: 5, seed: 7, actions: [] }

function visibleState({ simulation, time }: Playback) {
  const servers = simulation.ids.map((id) => {
    const view = simulation.view(id)
    const { role, term, votedFor, lastIndex, commitIndex } = view
    const log = Array.from({ length: lastIndex }, (_, i) => view.entryAt(i + 1))
    const condition = simulation.condition(id)
    return { role, term, votedFor, log, commitIndex, condition }
  })
  const { inFlight, events, violation } = simulation
  return structuredClone({ time, servers, flights: inFlight, events, violation })
}

/** A run with a bit of everything. */
async function eventfulRun(): Promise<Playback> {
  const playback = new Playback(FIVE_SERVERS)
  playback.play()
  const playFrames = async (frames: number) => {
    for (let frame = 0; frame < frames; frame += 1) await playback.tick(16.7)
  }
  await playback.act({ do: 'timeout', server: 2 })
  await playFrames(100)
  await playback.act({ do: 'submit', server: 2, command: 'x=1' })
  await playback.act({ do: 'cut', server: 2, other: 4 })
  await playFrames(90)
  await playback.act({ do: 'pause', server: 1 })
  await playFrames(90)
  await playback.act({ do: 'crash', server: 2 })
  await playback.act({ do: 'resume', server: 1 })
  await playFrames(300)
  await playback.act({ do: 'restart', server: 2 })
  await playFrames(200)
  return playback
}

const actionsAhead = ({ recording, time }: Playback) =>
  recording.actions.filter(({ at }) => at > time).length

test('replaying a recording reproduces every message', async () => {
  const live = await eventfulRun()
  const replay = new Playback(live.recording)
  await replay.goTo(live.time)
  expect(visibleState(replay)).toEqual(visibleState(live))
})

test('a run reports when it reaches the action limit', async () => {
  const playback = new Playback({ part: 1, servers: 3, seed: 1, actions: [] })
  for (let i = 0; i < 250; i += 1) {
    await playback.act({ do: 'pause', server: 0 })
    expect(playback.actionsBlockedReason).toBeNull()
    await playback.act({ do: 'resume', server: 0 })
  }
  expect(playback.actionsBlockedReason).toBe(
    'This run has reached the limit of 500 actions',
  )
  await playback.act({ do: 'pause', server: 0 })
  expect(playback.recording.actions).toHaveLength(500)
  expect(playback.simulation.condition(0).isPaused).toBe(false)
})

test('the frame rate does not affect the run', async () => {
  const oneJump = new Playback(FIVE_SERVERS)
  await oneJump.goTo(2000)
  const manyFrames = new Playback(FIVE_SERVERS)
  for (let time = 0; time < 2000; time += 3.7) await manyFrames.goTo(time)
  await manyFrames.goTo(2000)
  expect(visibleState(manyFrames)).toEqual(visibleState(oneJump))
})

test('step goes to the next event, and back to the previous one', async () => {
  const playback = new Playback(FIVE_SERVERS)
  await playback.step()
  const first = visibleState(playback)
  expect(first.events.at(-1)?.time).toBe(playback.time)
  expect(playback.time).toBeGreaterThan(300)
  await playback.step()
  const second = visibleState(playback)
  expect(second.time).toBeGreaterThan(first.time)
  await playback.step()
  await playback.back()
  expect(visibleState(playback)).toEqual(second)
  await playback.back()
  expect(visibleState(playback)).toEqual(first)
  await playback.back()
  expect(playback.time).toBe(0)
  await playback.back()
  expect(playback.time).toBe(0)
})

test('recorded actions count as steps', async () => {
  const actions = [{ do: 'disconnect', at: 50, server: 3 }] as const
  const playback = new Playback({ ...FIVE_SERVERS, actions })
  await playback.step()
  expect(playback.time).toBe(50)
  expect(playback.simulation.condition(3).isConnected).toBe(false)
  await playback.back()
  expect(playback.simulation.condition(3).isConnected).toBe(true)
  expect(actionsAhead(playback)).toBe(1)
})

test('acting after a rewind discards the later actions', async () => {
  const playback = await eventfulRun()
  await playback.goTo(100)
  expect(actionsAhead(playback)).toBeGreaterThan(0)
  await playback.act({ do: 'disconnect', server: 0 })
  expect(actionsAhead(playback)).toBe(0)
  expect(playback.recording.actions.map((action) => action.do)).toEqual([
    'timeout',
    'disconnect',
  ])
})

test('time advances at the chosen speed, and long frames are capped', async () => {
  const playback = new Playback(FIVE_SERVERS)
  await playback.tick(50)
  expect(playback.time).toBe(0)
  playback.play()
  await playback.tick(50)
  expect(playback.time).toBeCloseTo(5)
  for (let i = 0; i < 9; i += 1) playback.faster()
  await playback.tick(50)
  expect(playback.time).toBeCloseTo(55)
  for (let i = 0; i < 9; i += 1) playback.slower()
  await playback.tick(60_000)
  expect(playback.time).toBeCloseTo(56)
})

test('a frame with a negative duration changes nothing', async () => {
  const playback = new Playback(FIVE_SERVERS)
  playback.play()
  await playback.tick(-5)
  expect(playback.time).toBe(0)
  expect(playback.isPlaying).toBe(true)
})

test('playback hurries to a distant caption, and pauses there', async () => {
  const playback = new Playback(FIVE_SERVERS)
  playback.playUntil(400, 150)
  await playback.tick(100)
  expect(playback.isPlaying).toBe(true)
  await playback.tick(100)
  expect(playback.time).toBe(400)
  expect(playback.isPlaying).toBe(false)
})

test('a forced timeout makes a server a candidate immediately', async () => {
  const playback = new Playback(FIVE_SERVERS)
  await playback.act({ do: 'timeout', server: 4 })
  const server = playback.simulation.view(4)
  expect(server.role).toBe('Candidate')
  expect(playback.simulation.condition(4).votes).toEqual([4])
  expect(playback.simulation.inFlight).toHaveLength(4)
  await playback.goTo(100)
  expect(server.role).toBe('Leader')
  expect(playback.simulation.leader).toBe(4)
  expect(playback.simulation.condition(4).electionTimer).toBeNull()
})

test('a follower rejects a command and says why', async () => {
  const playback = new Playback(FIVE_SERVERS)
  await playback.act({ do: 'submit', server: 1, command: 'x=1' })
  expect(playback.simulation.events.at(-1)?.msg).toContain('server 1 is not the leader')
})

test('a run ends at the time limit', async () => {
  const playback = new Playback({ ...FIVE_SERVERS, part: 1, servers: 3 })
  await playback.goTo(1e9)
  expect(playback.time).toBe(600_000)
  expect(playback.simulation.isOver).toBe(true)
  playback.play()
  expect(playback.isPlaying).toBe(false)
})

test('a service’s timer is not mistaken for an election timer', async () => {
  const playback = new Playback({ part: 4, servers: 3, seed: 1, actions: [] })
  await playback.act({ do: 'timeout', server: 0 })
  await playback.goTo(200)
  await playback.act({ do: 'ask', what: 'put', key: 'x', value: '1' })
  await playback.goTo(7000)
  const { simulation } = playback
  expect(simulation.requests[0]?.outcome).toBe('done')
  expect(simulation.condition(0).electionTimer).toBeNull()
  const elections = simulation.events.filter(({ event, role }) => {
    return event === 'role' && role === 'Candidate'
  })
  expect(elections).toHaveLength(1)
})

test('the frame rate does not affect client requests', async () => {
  const requests = [700, 700.5, 900, 1300].map((at) => {
    return { do: 'ask', at, what: 'append', key: 'x', value: `${at}` } as const
  })
  const run: Recording = { part: 4, servers: 3, seed: 3, actions: requests }
  const oneJump = new Playback(run)
  await oneJump.goTo(2000)
  const manyFrames = new Playback(run)
  for (let time = 0; time < 2000; time += 3.7) await manyFrames.goTo(time)
  await manyFrames.goTo(2000)
  expect(manyFrames.simulation.events).toEqual(oneJump.simulation.events)
  expect(oneJump.simulation.requests.map(({ outcome }) => outcome)).toContain('done')
})
