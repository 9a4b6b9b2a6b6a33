import { expect, test } from 'vitest'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'
import { Machine, PowerFailure } from '../../../src/sim/simulator/machine.ts'

/** A machine, and a record of what happened on it. */
function newMachine() {
  const globalClock = new VirtualClock()
  const events: string[] = []
  const machine: Machine = new Machine({
    clock: globalClock,
    afterEvent: () => events.push('checked'),
    onPowerFailure: () => {
      machine.crashed = true
      events.push('power failure')
    },
  })
  const record = (name: string) => () => events.push(name)
  return { globalClock, machine, events, record }
}

test('afterEvent runs after every event', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.run(record('message'))
  machine.clock.setTimeout(record('timer'), 10)
  globalClock.advance(10)
  expect(events).toEqual(['message', 'checked', 'timer', 'checked'])
})

test('a resumed machine handles deferred events in order', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.clock.setTimeout(record('timer at 20'), 20)
  machine.clock.setTimeout(record('timer at 10'), 10)
  machine.pause()
  expect(machine.isUp).toBe(false)
  globalClock.advance(15)
  machine.run(record('message at 15'))
  globalClock.advance(15)
  expect(events).toEqual([])

  machine.resume()
  expect(machine.isUp).toBe(true)
  expect(events.filter((name) => name !== 'checked')).toEqual([
    'timer at 10',
    'message at 15',
    'timer at 20',
  ])
})

test('an earlier deferred event can clear a timer that came due during a pause', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.pause()
  const timer = machine.clock.setTimeout(record('timer'), 10)
  machine.run(() => machine.clock.clearTimeout(timer))
  globalClock.advance(20)
  machine.resume()
  expect(events).not.toContain('timer')
})

test('a machine that pauses again while catching up defers the remaining events', () => {
  const { machine, events, record } = newMachine()
  machine.pause()
  machine.run(() => machine.pause())
  machine.run(record('second'))
  machine.run(record('third'))
  machine.resume()
  expect(events).not.toContain('second')
  machine.resume()
  expect(events.filter((name) => name !== 'checked')).toEqual(['second', 'third'])
})

test('a crashed machine runs nothing, not even deferred events', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.clock.setTimeout(record('timer'), 10)
  machine.pause()
  machine.run(record('message'))
  machine.crashed = true
  machine.resume()
  machine.run(record('message'))
  globalClock.advance(20)
  expect(machine.isUp).toBe(false)
  expect(events).toEqual([])
})

test('a clock that runs twice as fast fires its timers in half the time', () => {
  const { globalClock, machine, events, record } = newMachine()
  machine.setClockRate(2)
  machine.clock.setTimeout(record('timer'), 100)
  globalClock.advance(49)
  expect(events).toEqual([])
  globalClock.advance(1)
  expect(events).toContain('timer')
  expect(machine.clock.now()).toBe(100)
})

test('a PowerFailure crashes the machine immediately, and other errors propagate', () => {
  const { machine, events, record } = newMachine()
  machine.run(() => {
    events.push('before')
    throw new PowerFailure()
  })
  machine.run(record('after'))
  expect(events).toEqual(['before', 'power failure'])

  const other = newMachine().machine
  const bug = () => {
    throw new TypeError('a bug')
  }
  expect(() => other.run(bug)).toThrow('a bug')
  expect(other.crashed).toBe(false)
})
