import { expect, test } from 'vitest'
import { part } from '../../../../part1/test/lab.ts'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import { beginFault, endFault } from '../../../src/sim/simulator/faults/index.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'

/** Returns the test log of a five-server part 1 cluster under many kinds of faults. */
async function testLogOf(seed: number): Promise<string> {
  let text = ''
  const destination = {
    write(line: string) {
      text += line
    },
  }
  const simulation = new Simulation({
    part,
    size: 5,
    seed,
    logger: (clock) => testLogger(destination, 'determinism', clock),
  })
  simulation.startAll()
  await simulation.sleep(1_000)
  beginFault(simulation, { kind: 'unreliable' })
  await simulation.sleep(5_000)
  endFault(simulation, { kind: 'unreliable' })
  const groups = [
    [0, 1],
    [2, 3, 4],
  ]
  beginFault(simulation, { kind: 'partition', groups })
  beginFault(simulation, { kind: 'pause', server: 4 })
  await simulation.sleep(1_000)
  endFault(simulation, { kind: 'pause', server: 4 })
  endFault(simulation, { kind: 'partition' })
  beginFault(simulation, { kind: 'cut', from: 0, to: 2 })
  beginFault(simulation, { kind: 'clock', server: 1, rate: 1.5 })
  beginFault(simulation, { kind: 'crash', server: 3 })
  beginFault(simulation, { kind: 'drop-calls', server: 2, after: 3 })
  await simulation.sleep(2_000)
  simulation.audit()
  return text
}

test('the seed alone determines the test log, byte for byte', async () => {
  const first = await testLogOf(1)
  expect(first.split('\n').length).toBeGreaterThan(1_000)
  expect(await testLogOf(1)).toBe(first)
  expect(await testLogOf(2)).not.toBe(first)
})
