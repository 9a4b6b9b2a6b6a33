import { expect, test } from 'vitest'
import { part } from '../../../../part2/test/lab.ts'
import { silentLogger } from '../../../src/base/testlog/logger.ts'
import { beginFault } from '../../../src/sim/simulator/faults/index.ts'
import type {
  ClientEnvironment,
  ServerDependencies,
} from '../../../src/sim/simulator/part.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'

const REPLY_DELAY_MS = 100

/** A cluster whose servers reply after a delay, through a promise or a callback. */
function slowReplySimulation(
  replyStyle: 'by promise' | 'by callback',
  seed = 1,
): Simulation {
  type OnReply = (reply: object) => void
  const build = (dependencies: ServerDependencies) => {
    const server = part.build(dependencies)
    const pending: OnReply[] = []
    const replyLater = (onDone: OnReply) =>
      dependencies.clock.setTimeout(() => onDone({ thought: true }), REPLY_DELAY_MS)
    const operate = (_args: unknown, onReply: OnReply) => {
      if (replyStyle === 'by promise') return new Promise(replyLater)
      pending.push(onReply)
      replyLater(onReply)
      return undefined
    }
    const stop = () => {
      for (const onReply of pending) onReply({ thought: false })
    }
    return Object.assign(server, { operate, stop })
  }
  const slowPart = { ...part, rpcs: { ...part.rpcs, Operate: 'operate' }, build }
  const simulation = new Simulation({
    part: slowPart as typeof part,
    size: 3,
    seed,
    logger: () => silentLogger,
  })
  simulation.startAll()
  return simulation as unknown as Simulation
}

function operate(
  simulation: Simulation,
  client: ClientEnvironment,
  server: number,
): Promise<number> {
  return new Promise((resolve) =>
    client.send(server, 'Operate', {}, () => resolve(simulation.clock.now())),
  )
}

/** Returns the arrival times of the replies to two sequential requests. */
async function replyTimes(seed: number): Promise<number[]> {
  const simulation = slowReplySimulation('by promise', seed)
  const client = simulation.join()
  const times: number[] = []
  const sendRequests = async () => {
    while (times.length < 2) times.push(await operate(simulation, client, 0))
  }
  void sendRequests()
  await simulation.sleep(1_000)
  return times
}

test('async code runs deterministically in virtual time', async () => {
  const times = await replyTimes(1)
  // Two requests, each taking 100 ms plus a round trip.
  expect(times[1]).toBeGreaterThan(204)
  expect(times[1]).toBeLessThan(220)
  expect(await replyTimes(1)).toEqual(times)
  expect(await replyTimes(2)).not.toEqual(times)
})

test('a delayed reply arrives at the same time by promise or by callback', async () => {
  const [first, second] = await Promise.all(
    (['by promise', 'by callback'] as const).map(async (replyStyle) => {
      const simulation = slowReplySimulation(replyStyle)
      const client = simulation.join()
      return simulation.until(operate(simulation, client, 0))
    }),
  )
  expect(first).toBeGreaterThan(REPLY_DELAY_MS)
  expect(first).toBeLessThanOrEqual(REPLY_DELAY_MS + 10)
  expect(second).toBe(first)
})

test('a crashed server never sends its pending replies', async () => {
  for (const replyStyle of ['by promise', 'by callback'] as const) {
    const simulation = slowReplySimulation(replyStyle)
    const reply = operate(simulation, simulation.join(), 0)
    await simulation.sleep(REPLY_DELAY_MS / 2)
    simulation.crash(0)
    simulation.reboot(0)
    await expect(simulation.until(reply, 500)).rejects.toThrow(
      'still pending after 500 ms',
    )
  }
})

test('async code runs until it blocks before time advances', async () => {
  const simulation = slowReplySimulation('by callback')
  const client = simulation.join()
  await simulation.sleep(1_000)
  let repliedAtMs = 0
  const sendRequest = async () => {
    await null
    repliedAtMs = await operate(simulation, client, 0)
  }
  const pendingRequest = simulation.until(sendRequest())
  await simulation.sleep(1_000)
  await pendingRequest
  expect(repliedAtMs).toBeGreaterThan(1_000)
  expect(repliedAtMs).toBeLessThan(1_000 + 2 * REPLY_DELAY_MS)
})

test('a client reaches both sides of a partition until it is disconnected', async () => {
  const simulation = slowReplySimulation('by callback')
  const client = simulation.join()
  beginFault(simulation, { kind: 'partition', groups: [[0], [1, 2]] })
  await simulation.until(
    Promise.all([0, 1].map((id) => operate(simulation, client, id))),
  )
  beginFault(simulation, { kind: 'disconnect', server: client.id })
  await expect(simulation.until(operate(simulation, client, 0), 500)).rejects.toThrow(
    'still pending',
  )
})

test('time stops when a run ends, even if a client is still waiting', async () => {
  const simulation = slowReplySimulation('by callback')
  const client = simulation.join()
  const reply = simulation.until(operate(simulation, client, 0))
  await simulation.sleep(1)
  simulation.end()
  const endedAtMs = simulation.clock.now()
  await new Promise((resolve) => setImmediate(resolve))
  await new Promise((resolve) => setImmediate(resolve))
  expect(simulation.clock.now()).toBe(endedAtMs)
  void reply
})
