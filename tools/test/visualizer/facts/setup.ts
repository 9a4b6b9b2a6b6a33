/** Gives each simulated scenario a test oracle. */
import { afterEach, beforeEach, vi } from 'vitest'
import { silentLogger, testLogger } from '../../../src/base/testlog/logger.ts'
import { logTestStart } from '../../../src/base/testlog/test-markers.ts'
import { TestRun } from '../../../src/sim/harness/run.ts'
import { Oracle } from './oracle.ts'

const oracles: Oracle[] = []

beforeEach(() => {
  vi.spyOn(TestRun.prototype, 'start').mockImplementation(function (
    this: TestRun,
    clock,
  ) {
    const { seed, network, replay } = this
    if (network !== 'simulated') return silentLogger
    const oracle = new Oracle(true)
    oracles.push(oracle)
    const logger = testLogger(oracle, 'scenario', clock)
    logTestStart(logger, { part: 'part', seed, network, replay, servers: 0 })
    return logger
  })
})

afterEach(async () => {
  for (const oracle of oracles.splice(0)) {
    await oracle.check()
    // simulator.test.ts reads this, to be sure that something was checked.
    console.log('checked', ...oracle.seen)
  }
})
