import { expect, test } from 'vitest'
import type { Rpc } from '../../../src/base/testlog/event.ts'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'
import {
  Network,
  type NetworkFaults,
  RELIABLE,
  UNRELIABLE,
  UNRELIABLE_RPC,
} from '../../../src/sim/simulator/network.ts'
import { randomStreams } from '../../../src/sim/simulator/random.ts'

const MESSAGE_COUNT = 1_000

/** A network, and a record of what arrives and what is lost. */
function newNetwork({ seed = 1, faults = RELIABLE, simulated = true } = {}) {
  const clock = new VirtualClock()
  const arrived: { args: Rpc['args']; from: number; to: number; at: number }[] = []
  const dropped: string[] = []
  const network = new Network({
    clock,
    random: randomStreams(seed)(),
    simulated,
    onDrop: (_rpc, reason) => dropped.push(reason),
  })
  network.faults = faults
  let sent = 0
  const send = (from: number, to: number, kind: Rpc['kind'] = 'request') => {
    sent += 1
    const rpc = { id: `${sent}`, method: 'Test', kind, from, to, args: { number: sent } }
    network.carry(rpc, (args) => arrived.push({ args, from, to, at: clock.now() }))
  }
  const sendMany = (faults: NetworkFaults) => {
    network.faults = faults
    for (let i = 0; i < MESSAGE_COUNT; i += 1) send(0, 1)
    clock.advance(10_000)
  }
  const workingLinks = () => {
    arrived.length = 0
    for (const [from, to] of [0, 1, 2].flatMap((a) => [0, 1, 2].map((b) => [a, b]))) {
      if (from !== to) send(from as number, to as number)
    }
    clock.advance(10)
    return arrived.map(({ from, to }) => `${from}>${to}`).sort()
  }
  return { network, clock, arrived, dropped, send, sendMany, workingLinks }
}

const ALL_LINKS = ['0>1', '0>2', '1>0', '1>2', '2>0', '2>1']
const messageNumbers = (arrived: { args: Rpc['args'] }[]) =>
  arrived.map(({ args }) => args.number as number)

test('a reliable network delivers every message once, after 1 to 5 ms', () => {
  const { arrived, dropped, sendMany } = newNetwork()
  sendMany(RELIABLE)
  expect(new Set(messageNumbers(arrived)).size).toBe(MESSAGE_COUNT)
  expect(arrived).toHaveLength(MESSAGE_COUNT)
  expect(dropped).toEqual([])
  const delays = arrived.map(({ at }) => at)
  expect(Math.min(...delays)).toBeGreaterThanOrEqual(1)
  expect(Math.min(...delays)).toBeLessThan(1.1)
  expect(Math.max(...delays)).toBeLessThanOrEqual(5)
  expect(Math.max(...delays)).toBeGreaterThan(4.9)
})

test('messages can be reordered', () => {
  const { arrived, sendMany } = newNetwork()
  sendMany(RELIABLE)
  expect(messageNumbers(arrived)).not.toEqual(
    messageNumbers(arrived).toSorted((a, b) => a - b),
  )
})

test('an unreliable network drops, duplicates and delays 10% of messages each', () => {
  const { arrived, dropped, sendMany } = newNetwork()
  sendMany(UNRELIABLE)
  const lostCount = dropped.filter((reason) => reason === 'lost').length
  expect(lostCount / MESSAGE_COUNT).toBeCloseTo(0.1, 1)
  expect(new Set(messageNumbers(arrived)).size).toBe(MESSAGE_COUNT - lostCount)
  expect((arrived.length - (MESSAGE_COUNT - lostCount)) / MESSAGE_COUNT).toBeCloseTo(
    0.1,
    1,
  )
  const late = arrived.filter(({ at }) => at > 5)
  expect(late.length / MESSAGE_COUNT).toBeCloseTo(0.1, 1)
  expect(Math.max(...late.map(({ at }) => at))).toBeGreaterThan(300)
})

test('RAFT_UNRELIABLE_RPC drops 10% of calls and delays 10% by 75 ms', () => {
  const { arrived, sendMany } = newNetwork()
  sendMany(UNRELIABLE_RPC)
  // A call is a request and a reply.
  expect((arrived.length / MESSAGE_COUNT) ** 2).toBeCloseTo(0.9, 1)
  const late = arrived.filter(({ at }) => at > 5)
  expect(1 - (1 - late.length / MESSAGE_COUNT) ** 2).toBeCloseTo(0.1, 1)
  expect(new Set(late.map(({ at }) => at))).toEqual(new Set([75]))
})

test('with real sockets, no latency is added by default', () => {
  const { arrived, send } = newNetwork({ simulated: false })
  send(0, 1)
  expect(arrived).toHaveLength(1)
})

test('messages are copied, so later changes by the sender are not delivered', () => {
  const { network, clock } = newNetwork()
  const args = { term: 1, entries: [{ term: 1 }] }
  const copies: Rpc['args'][] = []
  network.faults = { ...RELIABLE, duplication: 1 }
  network.carry(
    { id: '1', method: 'Test', kind: 'request', from: 0, to: 1, args },
    (copy) => copies.push(copy),
  )
  args.term = 2
  ;(args.entries[0] as { term: number }).term = 2
  clock.advance(10)
  expect(copies).toEqual([
    { term: 1, entries: [{ term: 1 }] },
    { term: 1, entries: [{ term: 1 }] },
  ])
  // The two copies share no objects.
  expect(copies[0]).not.toBe(copies[1])
  expect(copies[0]?.entries).not.toBe(copies[1]?.entries)
})

test('cutting a link blocks only one direction', () => {
  const { network, dropped, workingLinks } = newNetwork()
  network.cut(0, 1)
  expect(workingLinks()).toEqual(ALL_LINKS.filter((link) => link !== '0>1'))
  expect(dropped).toEqual(['no link'])
  network.mend(0, 1)
  expect(workingLinks()).toEqual(ALL_LINKS)
})

test('partitioned servers reach only their own group until the partition heals', () => {
  const { network, workingLinks } = newNetwork()
  network.partition([[0, 2], [1]])
  network.cut(2, 0)
  expect(workingLinks()).toEqual(['0>2'])
  network.heal()
  expect(workingLinks()).toEqual(ALL_LINKS)
})

test('a disconnected server neither sends nor receives, even after healing', () => {
  const { network, workingLinks } = newNetwork()
  network.disconnect(1)
  network.heal()
  expect(network.isConnected(1)).toBe(false)
  expect(workingLinks()).toEqual(['0>2', '2>0'])
  network.reconnect(1)
  expect(workingLinks()).toEqual(ALL_LINKS)
})

test('cutting a link drops the messages in flight on it', () => {
  const { network, clock, arrived, dropped, send } = newNetwork()
  send(0, 1)
  send(1, 0)
  clock.advance(0.5)
  network.cut(0, 1)
  clock.advance(10)
  expect(arrived.map(({ from }) => from)).toEqual([1])
  expect(dropped).toEqual(['link cut in flight'])
})

test('dropCallsAfter drops requests beyond the given count, but not replies', () => {
  const { network, clock, arrived, dropped, send } = newNetwork()
  network.dropCallsAfter(0, 2)
  for (let i = 0; i < 4; i += 1) send(0, 1)
  send(0, 1, 'reply')
  send(1, 0)
  clock.advance(10)
  expect(dropped).toEqual(['call dropped', 'call dropped'])
  expect(messageNumbers(arrived).toSorted()).toEqual([1, 2, 5, 6])
  network.keepCalls(0)
  send(0, 1)
  clock.advance(10)
  expect(messageNumbers(arrived)).toContain(7)
})

test('requests are counted, but replies are not', () => {
  const { network, send } = newNetwork()
  send(0, 1)
  send(1, 0, 'reply')
  expect(network.requests).toBe(1)
})

test('the same seed delivers the same messages at the same times', () => {
  const arrivalsFor = (seed: number) => {
    const simulation = newNetwork({ seed })
    simulation.sendMany(UNRELIABLE)
    return simulation.arrived
  }
  expect(arrivalsFor(3)).toEqual(arrivalsFor(3))
  expect(arrivalsFor(3)).not.toEqual(arrivalsFor(4))
})
