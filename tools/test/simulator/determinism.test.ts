import { expect, test } from 'vitest'
import { part } from '../../../part1/test/lab.ts'
import { beginFault, endFault } from '../../src/simulator/faults/index.ts'
import { Simulation } from '../../src/simulator/simulation.ts'
import { testLogger } from '../../src/testlog/logger.ts'

/** Returns the test log of a five-server part 1 cluster under many kinds of faults. */
async function testLogOf(seed: number): Promise<string> {
  let text = ''
  const destination = {
    write(line: string) {
      text += line
    },
  }
  const world = new Simulation({
    part,
    size: 5,
    seed,
    logger: (clock) => testLogger(destination, 'determinism', clock),
  })
  world.startAll()
  await world.sleep(1_000)
  beginFault(world, { kind: 'unreliable' })
  await world.sleep(5_000)
  endFault(world, { kind: 'unreliable' })
  const groups = [
    [0, 1],
    [2, 3, 4],
  ]
  beginFault(world, { kind: 'partition', groups })
  beginFault(world, { kind: 'pause', server: 4 })
  await world.sleep(1_000)
  endFault(world, { kind: 'pause', server: 4 })
  endFault(world, { kind: 'partition' })
  beginFault(world, { kind: 'cut', from: 0, to: 2 })
  beginFault(world, { kind: 'clock', server: 1, rate: 1.5 })
  beginFault(world, { kind: 'crash', server: 3 })
  beginFault(world, { kind: 'drop-calls', server: 2, after: 3 })
  await world.sleep(2_000)
  world.audit()
  return text
}

test('the seed alone determines the test log, byte for byte', async () => {
  const first = await testLogOf(1)
  expect(first.split('\n').length).toBeGreaterThan(1_000)
  expect(await testLogOf(1)).toBe(first)
  expect(await testLogOf(2)).not.toBe(first)
})
