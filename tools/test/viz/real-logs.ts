import { Writable } from 'node:stream'
import { part } from '../../../part3/test/lab.ts'
import { beginFault, endFault } from '../../src/simulator/faults/index.ts'
import { Simulation } from '../../src/simulator/simulation.ts'
import { silentLogger, testLogger } from '../../src/testlog/logger.ts'
import { logTestEnd, logTestStart } from '../../src/testlog/test-markers.ts'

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
  scenario: (world: Simulation) => void,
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
  const world = new Simulation({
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
  world.startAll()
  scenario(world)
  for (const id of world.ids) world.server(id).stop()
  logTestEnd(logger, world.clock.now(), error)
  return chunks.join('')
}

/** The leader with the highest term. */
export function currentLeader(world: Simulation): number {
  const leaders = world.ids.filter((id) => world.view(id).role === 'Leader')
  leaders.sort((a, b) => world.view(a).term - world.view(b).term)
  const last = leaders.at(-1)
  if (last === undefined) throw new Error('there is no leader')
  return last
}

/**
 * A run with many kinds of fault: disconnect, crash, pause, partition and a cut link.
 */
export function eventfulLog(test = 'an eventful run', error?: Error): string {
  return realLog({ test, servers: 5, ...(error && { error }) }, (world) => {
    world.advance(400)
    const first = currentLeader(world)
    world.submit(first, 'set x 1')
    world.advance(150)
    beginFault(world, { kind: 'disconnect', server: first })
    world.submit(first, 'lost command')
    world.advance(700)
    const second = currentLeader(world)
    world.submit(second, 'set y 2')
    world.advance(100)
    endFault(world, { kind: 'disconnect', server: first })
    world.advance(200)
    beginFault(world, { kind: 'crash', server: second })
    world.advance(600)
    endFault(world, { kind: 'crash', server: second })
    world.advance(200)
    const third = currentLeader(world)
    const others = world.ids.filter((id) => id !== third)
    beginFault(world, { kind: 'pause', server: third })
    world.advance(500)
    endFault(world, { kind: 'pause', server: third })
    world.advance(200)
    const groups = [others.slice(0, 2), [third, ...others.slice(2)]]
    beginFault(world, { kind: 'partition', groups })
    world.advance(300)
    endFault(world, { kind: 'partition' })
    const [from = 0, to = 1] = others
    beginFault(world, { kind: 'cut', from, to })
    world.advance(200)
    endFault(world, { kind: 'cut', from, to })
    world.advance(300)
  })
}
