/** Dropping and delaying one message in flight. */
import { expect, test } from 'vitest'
import { fromHash, toHash } from '../src/sim/link.ts'
import { Playback } from '../src/sim/playback.ts'
import { findInFlight, fractionTraveled } from '../src/sim/simulation/traffic.ts'
import './parts.ts'

const VOTE = { from: 1, to: 0, message: 'RequestVoteReply', nth: 1 }

/** Server 0 needs one more vote to win, and only server 1's is on its way. */
async function voteInFlight() {
  const playback = new Playback({ part: 3, servers: 3, seed: 1, actions: [] })
  await playback.goTo(1)
  await playback.act({ do: 'crash', server: 2 })
  await playback.act({ do: 'timeout', server: 0 })
  const find = () => findInFlight(playback.simulation.inFlight, VOTE)
  for (let i = 0; i < 5 && !find(); i += 1) await playback.step()
  await playback.goTo(Math.ceil(playback.time) + 5)
  const vote = find()
  if (!vote) throw new Error('no vote is in flight')
  return { playback, vote }
}

async function leaderAt(playback: Playback, time: number) {
  await playback.goTo(time)
  return playback.simulation.leader
}

test('a dropped vote never arrives, in the run or in its link', async () => {
  const { playback } = await voteInFlight()
  const droppedAt = playback.time
  expect(await leaderAt(playback, 200)).toBe(0)
  await playback.goTo(droppedAt)
  await playback.act({ do: 'drop', ...VOTE })
  expect(playback.simulation.inFlight.filter(({ id }) => id.from === 1)).toMatchObject([
    { lostAt: droppedAt },
  ])
  expect(await leaderAt(playback, 200)).toBeNull()
  const { recording } = playback
  expect(fromHash(toHash(recording, 200))).toEqual({ recording, time: 200 })
  await playback.goTo(droppedAt - 1)
  expect(findInFlight(playback.simulation.inFlight, VOTE)).toBeDefined()
  expect(await leaderAt(playback, 200)).toBeNull()
})

test('delays add up, and the message continues from where it is', async () => {
  const { playback, vote } = await voteInFlight()
  const { arrivesAt } = vote
  const fraction = fractionTraveled(vote, playback.time)
  expect(fraction).toBeGreaterThan(0)
  for (const ms of [100, 50]) await playback.act({ do: 'delay', ...VOTE, ms })
  expect(fractionTraveled(vote, playback.time)).toBeCloseTo(fraction)
  expect(await leaderAt(playback, arrivesAt + 149.9)).toBeNull()
  expect(await leaderAt(playback, arrivesAt + 150.1)).toBe(0)
})

test('a message that has arrived is not delivered again', async () => {
  const { playback } = await voteInFlight()
  expect(await leaderAt(playback, 100)).toBe(0)
  await playback.act({ do: 'delay', ...VOTE, ms: 10 })
  await playback.goTo(200)
  const messages = playback.simulation.events.map(({ msg }) => msg)
  expect(messages).toContain('the RequestVoteReply from 1 to 0 is not in flight')
  expect(
    messages.filter((msg) => msg.startsWith('receives RequestVote r')),
  ).toHaveLength(1)
})

test('dropping a duplicate leaves the other copy in flight', async () => {
  const playback = new Playback({ part: 2, servers: 5, seed: 1, actions: [] })
  await playback.act({ do: 'unreliable' })
  const live = () => playback.simulation.inFlight.filter(({ lostAt }) => lostAt === null)
  const findCopy = () =>
    live().find(({ rpc }, i) => live().findIndex((other) => other.rpc === rpc) < i)
  for (let i = 0; i < 200 && !findCopy(); i += 1) await playback.step()
  const copy = findCopy()
  if (!copy) throw new Error('no message was duplicated')
  await playback.act({ do: 'drop', ...copy.id })
  expect(copy.lostAt).not.toBeNull()
  expect(live().filter(({ rpc }) => rpc === copy.rpc)).toHaveLength(1)
})
