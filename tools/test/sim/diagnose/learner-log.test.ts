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
    describe: () => ({ server: 2, term: 7, role: 'Leader' }),
  })
  captureConsole(root)
  return { clock, lines, machine, logger: root.child({ server: 2 }) }
}

test('console and logger calls appear in order, at the running server', () => {
  const { lines, machine, logger } = setUp()
  machine.run(() => {
    logger.debug('one')
    console.log('two %d', 2, new Set([0, 1]), '\u001b[31mred\u001b[39m')
    logger.info({ votes: new Set([0, 2]), next: new Map([[1, 5]]) }, 'three')
    console.error('four\nfive')
    Reflect.apply(logger.warn, logger, ['six', new Map([[1, 5]])])
    logger.info({ event: 'role', state: { votes: new Set([1]) } }, 'seven: 100%')
    logger.info({ server: 0, time: 99 }, 'eight')
  })
  console.log('from the test')
  expect(lines).toEqual([
    '0.000 2 Leader t7 [debug] one',
    '0.000 2 Leader t7 [console] two 2 Set(2) { 0, 1 } red',
    '0.000 2 Leader t7 [info] three votes=[0, 2] next={"1":5}',
    '0.000 2 Leader t7 [console] four',
    '0.000 2 Leader t7 [console] five',
    '0.000 2 Leader t7 [warn] six Map(1) { 1 => 5 }',
    '0.000 2 seven: 100% votes=[1]',
    '0.000 2 Leader t7 [info] eight server_=0 time_=99',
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
