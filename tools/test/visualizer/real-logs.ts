import { Writable } from 'node:stream'
import { part } from '../../../part3/test/lab.ts'
import { silentLogger, testLogger } from '../../src/base/testlog/logger.ts'
import { logTestEnd, logTestStart } from '../../src/base/testlog/test-markers.ts'
import { beginFault, endFault } from '../../src/sim/simulator/faults/index.ts'
import { Simulation } from '../../src/sim/simulator/simulation.ts'

export interface RealRun {
  readonly test: string
  readonly servers?: number
  readonly seed?: number
  /** The error that fails the test, if any. */
  readonly error?: Error
}

/** Runs a scenario on real servers in the simulator, and returns its test log. */
export function realLog(
  options: RealRun,
  scenario: (simulation: Simulation) => void,
): string {
  const { test, servers = 3, seed = 1, error = null } = options
  const chunks: string[] = []
  const destination = new Writable({
    write(chunk, _encoding, done) {
      chunks.push(String(chunk))
      done()
    },
  })
  let logger = silentLogger
  const simulation = new Simulation({
    part,
    size: servers,
    seed,
    logger: (clock) => {
      logger = testLogger(destination, test, clock)
      const replay = `./dotest.sh part3 '${test}' --seed ${seed}`
      logTestStart(logger, {
        part: 'part3',
        seed,
        network: 'simulated',
        servers,
        replay,
      })
      return logger
    },
  })
  simulation.startAll()
  scenario(simulation)
  simulation.end()
  for (const id of simulation.ids) simulation.server(id).stop()
  logTestEnd(logger, simulation.clock.now(), error)
  return chunks.join('')
}

/** The leader with the highest term. */
export function currentLeader(simulation: Simulation): number {
  const leaders = simulation.ids.filter((id) => simulation.view(id).role === 'Leader')
  leaders.sort((a, b) => simulation.view(a).term - simulation.view(b).term)
  const last = leaders.at(-1)
  if (last === undefined) throw new Error('there is no leader')
  return last
}

/**
 * A run with many kinds of fault: disconnect, crash, pause, partition and a cut link.
 */
export function eventfulLog(test = 'an eventful run', error?: Error): string {
  return realLog({ test, servers: 5, ...(error && { error }) }, (simulation) => {
    simulation.advance(400)
    const first = currentLeader(simulation)
    simulation.submit(first, 'set x 1')
    simulation.advance(150)
    beginFault(simulation, { kind: 'disconnect', server: first })
    simulation.submit(first, 'lost command')
    simulation.advance(700)
    const secondLeader = currentLeader(simulation)
    simulation.submit(secondLeader, 'set y 2')
    simulation.advance(100)
    endFault(simulation, { kind: 'disconnect', server: first })
    simulation.advance(200)
    beginFault(simulation, { kind: 'crash', server: secondLeader })
    simulation.advance(600)
    endFault(simulation, { kind: 'crash', server: secondLeader })
    simulation.advance(200)
    const thirdLeader = currentLeader(simulation)
    const others = simulation.ids.filter((id) => id !== thirdLeader)
    beginFault(simulation, { kind: 'pause', server: thirdLeader })
    simulation.advance(500)
    endFault(simulation, { kind: 'pause', server: thirdLeader })
    simulation.advance(200)
    const groups = [others.slice(0, 2), [thirdLeader, ...others.slice(2)]]
    beginFault(simulation, { kind: 'partition', groups })
    simulation.advance(300)
    endFault(simulation, { kind: 'partition' })
    const [from = 0, to = 1] = others
    beginFault(simulation, { kind: 'cut', from, to })
    simulation.advance(200)
    endFault(simulation, { kind: 'cut', from, to })
    simulation.advance(300)
  })
}
