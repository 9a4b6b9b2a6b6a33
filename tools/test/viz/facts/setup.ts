/** Gives each simulated scenario a witness. */
import { afterEach, beforeEach, vi } from 'vitest'
import { TestRun } from '../../../src/harness/run.ts'
import { silentLogger, testLogger } from '../../../src/testlog/logger.ts'
import { logTestStart } from '../../../src/testlog/test-markers.ts'
import { Witness } from './witness.ts'

const witnesses: Witness[] = []

beforeEach(() => {
  vi.spyOn(TestRun.prototype, 'start').mockImplementation(function (
    this: TestRun,
    clock,
  ) {
    const { seed, network, replay } = this
    if (network !== 'simulated') return silentLogger
    const witness = new Witness(true)
    witnesses.push(witness)
    const logger = testLogger(witness, 'scenario', clock)
    logTestStart(logger, { part: 'part', seed, network, replay, servers: 0 })
    return logger
  })
})

afterEach(async () => {
  for (const witness of witnesses.splice(0)) {
    await witness.check()
    console.log('checked', ...witness.seen)
  }
})
