/** Whatever a learner logs reaches the test log, in order and readably. */
import { afterEach, expect, test } from 'vitest'
import { prettyLine } from '../../../src/base/testlog/pretty.ts'
import { discardFlood } from '../../../src/sim/diagnose/flood.ts'
import {
  captureConsole,
  learnerLogger,
  releaseConsole,
} from '../../../src/sim/diagnose/learner-log.ts'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'
import { Machine } from '../../../src/sim/simulator/machine.ts'
import { serverLogger } from '../../../src/sim/simulator/node-logs.ts'

afterEach(releaseConsole)

function setUp() {
  const clock = new VirtualClock()
  const lines: string[] = []
  const write = (text: string) =>
    lines.push(prettyLine(JSON.parse(text)).trim().replace(/ +/g, ' '))
  const root = learnerLogger({ write }, 'a test', clock)
  const machine = new Machine({
    clock,
    afterEvent() {},
    onPowerFailure() {},
    server: 2,
  })
  captureConsole(root)
  const running = () => ({ term: 7, role: 'Leader' })
  const logger = serverLogger(root.child({ server: 2 }), running)
  return { clock, lines, machine, logger }
}

test('console and logger calls appear in order, at the running server', () => {
  const { lines, machine, logger } = setUp()
  machine.run(() => {
    logger.debug('one')
    console.log('two %d', 2, new Set([0, 1]), '\u001b[31mred\u001b[39m')
    logger.info({ votes: new Set([0, 2]), next: new Map([[1, 5]]) }, 'three')
    console.error('four\nfive')
    Reflect.apply(logger.warn, logger, ['six', new Map([[1, 5]])])
    const traced = { event: 'role', term: 7, role: 'Leader' }
    logger.info({ ...traced, state: { votes: new Set([1]) } }, 'seven: 100%')
    logger.info({ server: 0, time: 99 }, 'eight')
    // As `trace` logs it in the explorer, where nothing nests its fields first.
    logger.info({ ...traced, event: 'mine', term: 1 }, 'nine')
  })
  console.log('from the test')
  expect(lines).toEqual([
    '0.000 2 [debug] one',
    '0.000 2 [console] two 2 Set(2) { 0, 1 } red',
    '0.000 2 [info] three votes=[0, 2] next={"1":5}',
    '0.000 2 [console] four',
    '0.000 2 [console] five',
    '0.000 2 [warn] six Map(1) { 1 => 5 }',
    '0.000 2 Leader t7 seven: 100% votes=[1]',
    '0.000 2 [info] eight server=0 time=99',
    '0.000 2 [mine] nine term=1 role="Leader"',
    '0.000 TEST [console] from the test',
  ])
})

test('the console is restored afterward', () => {
  const original = console
  setUp()
  expect(console).not.toBe(original)
  releaseConsole()
  expect(console).toBe(original)
})

test('a long burst of lines is written in full, unless a guard ends it', async () => {
  const { clock, lines, logger } = setUp()
  const burst = () => {
    for (let i = 0; i < 600; i += 1) logger.info(`${i}`)
  }
  burst()
  clock.advance(1)
  burst()
  await null
  const numbers = Array.from({ length: 1200 }, (_, i) => `${i % 600}`)
  expect(lines.splice(0).map((line) => line.split(' ').at(-1))).toEqual(numbers)
  burst()
  discardFlood()
  await null
  expect(lines).toHaveLength(500)
})
