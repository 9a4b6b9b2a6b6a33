import { expect, test } from 'vitest'
import type { Rpc } from '../../../src/base/testlog/event.ts'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'
import { CostModel, jsonLength, SlowLink } from '../../../src/sim/simulator/costs.ts'
import { Machine } from '../../../src/sim/simulator/machine.ts'

/** A 1000 bytes/s link that records when each message departs or is dropped. */
function newLink(transport: 'calls' | 'stream') {
  const clock = new VirtualClock()
  const link = new SlowLink(1000, clock, transport)
  const departures: string[] = []
  const send = (
    name: string,
    bytes: number,
    entries: string[] = [],
    prevLogIndex = 0,
  ) => {
    const rpc: Rpc = {
      id: name,
      method: 'AppendEntries',
      kind: 'request',
      from: 0,
      to: 1,
      args: { prevLogIndex, entries },
    }
    const record = (outcome: string) =>
      departures.push(`${name} ${outcome} ${Math.round(clock.now())}`)
    link.carry({
      rpc,
      bytes,
      depart: () => record('at'),
      giveUp: (reason) => record(reason),
    })
  }
  return { clock, link, departures, send }
}

test('on a stream, entries queue behind earlier bytes', () => {
  const { clock, departures, send } = newLink('stream')
  send('a', 300, ['entry'])
  send('b', 200, ['entry'])
  clock.advance(50)
  send('c', 100, ['entry'])
  clock.advance(1000)
  expect(departures).toEqual(['a at 300', 'b at 500', 'c at 600'])
})

test('on a stream, a heartbeat overtakes entries unless it depends on them', () => {
  const { clock, link, departures, send } = newLink('stream')
  send('entries', 300, ['entry'])
  clock.advance(105)
  expect(link.bytesWaiting).toBe(200)
  send('following', 5, [], 1)
  send('heartbeat', 5)
  clock.advance(1000)
  expect(departures).toEqual(['heartbeat at 115', 'entries at 305', 'following at 310'])
  expect(link.bytesWaiting).toBe(0)
})

test('on a stream, a probe stays behind its batch, whatever heads the queue', () => {
  const { clock, departures, send } = newLink('stream')
  send('obsolete', 100, ['entry'], 9)
  send('batch', 100, ['entry'], 1)
  send('probe', 5, [], 2)
  clock.advance(1000)
  expect(departures).toEqual(['obsolete at 100', 'batch at 200', 'probe at 205'])
})

test('calls share bandwidth, so the shortest finishes first', () => {
  const { clock, departures, send } = newLink('calls')
  send('a', 200, ['entry'])
  send('b', 200, ['entry'])
  send('heartbeat', 20)
  clock.advance(1000)
  expect(departures).toEqual(['heartbeat at 60', 'a at 410', 'b at 420'])
})

test('a call that misses its deadline is dropped and frees the link', () => {
  const { clock, departures, send } = newLink('calls')
  send('long', 600, ['entry'])
  clock.advance(400)
  send('other', 50, ['entry'])
  clock.advance(1000)
  expect(departures[0]).toBe('other at 500')
  expect(departures[1]).toMatch(/^long deadline exceeded 5\d\d$/)
  expect(departures).toHaveLength(2)
})

test('queued messages leave at once when a link is opened, and never if it is cleared', () => {
  const { clock, link, departures, send } = newLink('stream')
  send('a', 300, ['entry'])
  send('b', 300, ['entry'])
  clock.advance(100)
  link.open()
  clock.advance(1000)
  expect(departures).toEqual(['a at 100', 'b at 100'])
  send('c', 300, ['entry'])
  link.clear()
  clock.advance(1000)
  expect(departures).toHaveLength(2)
})

function newMachine() {
  const globalClock = new VirtualClock()
  const events: string[] = []
  const machine = new Machine({
    clock: globalClock,
    afterEvent: () => {},
    onPowerFailure: () => {},
  })
  const record = (name: string) => () =>
    void events.push(`${name} at ${globalClock.now()}`)
  return { globalClock, machine, events, record }
}

test('a busy machine defers incoming events and outgoing messages', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.clock.setTimeout(record('timer'), 10)
  machine.run(() => {
    machine.afterWork(record('sent before'))
    machine.work(20)
    machine.work(10)
    machine.afterWork(record('sent after'))
  })
  machine.run(() => {
    record('message')()
    machine.work(5)
  })
  globalClock.advance(100)
  expect(events).toEqual([
    'sent before at 0',
    'sent after at 30',
    'message at 30',
    'timer at 35',
  ])
})

test('a machine that crashes while busy sends nothing', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.run(() => {
    machine.work(20)
    machine.afterWork(record('sent'))
  })
  globalClock.advance(10)
  machine.crashed = true
  globalClock.advance(100)
  expect(events).toEqual([])
})

test('a machine paused while busy continues once it is both resumed and idle', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.run(() => machine.work(20))
  machine.pause()
  machine.run(record('message'))
  globalClock.advance(10)
  machine.resume()
  expect(events).toEqual([])
  globalClock.advance(10)
  machine.run(() => machine.work(20))
  machine.pause()
  machine.run(record('another'))
  globalClock.advance(30)
  expect(events).toEqual(['message at 20'])
  machine.resume()
  expect(events).toEqual(['message at 20', 'another at 50'])
})

test('work takes no time until a machine or disk is slowed down', () => {
  const costs = new CostModel()
  expect([costs.ofHandling(1e6, 1e6), costs.ofWriting(1e6), costs.ofSync()]).toEqual([
    0, 0, 0,
  ])
  costs.machine = { bytesPerSecond: 1000, entriesPerSecond: 100 }
  expect(costs.ofHandling(500, 10)).toBe(600)
  costs.machine = { entriesPerSecond: 100 }
  expect(costs.ofHandling(500, 10)).toBe(100)
})

test('a slow disk charges for bytes written and for each sync', () => {
  const costs = new CostModel()
  costs.disk = { bytesPerSecond: 1000, syncMs: 7 }
  const entries = ['x'.repeat(98)]
  expect(jsonLength(entries)).toBe(102)
  expect(costs.ofSaving([1, entries], false)).toBe(102)
  expect(costs.ofSaving([], true)).toBe(7)
  expect(costs.ofSaving([1, null], true)).toBe('[1,null]'.length + 7)
})

test('jsonLength matches JSON.stringify', () => {
  const args = { a: null, b: [], c: {}, d: [1, -2.5, true], e: [{ text: 'x' }, 'y'] }
  expect(jsonLength(args)).toBe(JSON.stringify(args).length)
})
