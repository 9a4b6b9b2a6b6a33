/** A bug in an invariant or in test/lab.ts must not be blamed on the servers. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { part as part3 } from '../../../../part3/test/lab.ts'
import { part as part4 } from '../../../../part4/test/lab.ts'
import { silentLogger } from '../../../src/base/testlog/logger.ts'
import { runSchedule } from '../../../src/sim/explore/run/run.ts'
import { checkAgainstProto } from '../../../src/sim/harness/proto-check.ts'
import { ModelChecker } from '../../../src/sim/model-check/search.ts'
import { evidenceOf } from '../../../src/sim/simulator/evidence.ts'
import type { Invariant, Part, Rpc } from '../../../src/sim/simulator/index.ts'
import { framesOf } from '../../../src/sim/simulator/setup-error.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'

/** Elects a leader and commits a command. @returns the error, as the explorer sees it. */
function failureOf(part: object, act = (_simulation: Simulation) => {}): Error {
  const simulation = new Simulation({
    part: part as Part,
    size: 3,
    seed: 1,
    logger: () => silentLogger,
  })
  try {
    simulation.startAll()
    simulation.advance(500)
    act(simulation)
    simulation.submit(simulation.leader() ?? 0, 'x')
    simulation.advance(200)
  } catch (error) {
    try {
      return simulation.noteViolation(error)
    } catch (setupError) {
      return setupError as Error
    }
  }
  throw new Error('the run passed')
}

function withInvariant(watch: () => unknown, part: object = part3): Part {
  const invariant = { name: 'Mine', text: '', section: '', ofLogs: false, watch }
  return { ...(part as Part), rules: [invariant as Invariant] }
}

function slip(): never {
  throw new TypeError('oops')
}

test.for([
  ['watch() threw TypeError: oops', slip],
  ['its elected hook threw TypeError: oops', () => ({ elected: slip })],
  ['its applied hook threw TypeError: oops', () => ({ applied: slip })],
] as const)('an invariant is blamed when %s', ([problem, watch]) => {
  const error = failureOf(withInvariant(watch))
  expect(String(error)).toBe(
    `SetupError: the check for the invariant “Mine” has a bug: ${problem}`,
  )
  expect(framesOf(error)).toEqual([expect.stringContaining('setup-errors.test.ts')])
  expect(evidenceOf(error)).toEqual([])
})

test('a misspelled hook, or one that returns no message, is named', () => {
  const misspelled = withInvariant(() => ({ electd() {} }))
  expect(failureOf(misspelled).message).toContain('no hook named "electd"')
  expect(() => new ModelChecker(misspelled, 3)).toThrow('no hook named "electd"')
  const boolean = withInvariant(() => ({ elected: () => false }))
  expect(failureOf(boolean).message).toContain('its elected hook returned false')
})

test('a server is still blamed if its state or its code makes a check throw', () => {
  const hole = failureOf(part3, (simulation) => {
    Reflect.get(simulation.server(simulation.leader() ?? 0), 'log').push(undefined)
  })
  expect(hole.message).toMatch(/^No Exceptions: a server threw TypeError/)
  const view: typeof part3.view = (server) =>
    Object.assign(part3.view(server), { lookUp: slip })
  const watch: Invariant['watch'] = () => ({
    elected: ({ now }) => now.lookUp?.('x')?.value,
  })
  expect(failureOf(withInvariant(watch as never, { ...part3, view })).message).toBe(
    'No Exceptions: a server threw TypeError: oops',
  )
})

test('an RPC that test/lab.ts leaves out, or that has no handler, is named', () => {
  const { RequestVote } = part4.rpcs
  expect(String(failureOf({ ...part4, rpcs: { RequestVote } }))).toMatch(
    /^SetupError: .* test\/lab\.ts .* add AppendEntries: 'appendEntries'/,
  )
  const send = (simulation: Simulation) => simulation.join().send(0, 'Add', {}, () => {})
  expect(String(failureOf(part4, send))).toMatch(
    /^SetupError: .* Add, which is missing from clients\.rpcs in test\/lab\.ts/,
  )
  const rpcs = { ...part4.rpcs, Add: 'add' }
  expect(String(failureOf({ ...part4, rpcs }, send))).toMatch(
    /^SetupError: .* the method add handles the RPC Add, but the server has no such/,
  )
})

test('an operation that test/lab.ts leaves out still reaches the service', async () => {
  const { Put: _, ...rpcs } = part4.clients?.rpcs ?? {}
  const unlisted = { ...part4, clients: { ...part4.clients, rpcs } } as Part
  const schedule = { seed: 1, servers: 1, durationMs: 500, timeouts: 0, file: null }
  const operations = [{ op: 'put', key: 'x', value: '1' }]
  const clients = [{ startsAtMs: 0, gapMs: 1, operations }]
  const workload = { faults: [], commandsAtMs: [], clients }
  const { violation } = await runSchedule(unlisted, { ...schedule, ...workload })
  expect(violation).toBeNull()
})

test('a setup error ends a search, but in the grader it only fails the run', async () => {
  const part = { ...part3, rpcs: {} } as Part
  const schedule = { seed: 1, servers: 3, durationMs: 500, timeouts: 0, file: null }
  const run = () => runSchedule(part, { ...schedule, faults: [], commandsAtMs: [] })
  await expect(run()).rejects.toThrow('test/lab.ts')
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('RAFT_GRADE_SECONDS', '10')
  expect((await run()).violation?.invariant).toBe('No Exceptions')
})

test('an operation without a specification ends a search too', async () => {
  const schedule = { seed: 1, servers: 1, durationMs: 500, timeouts: 0, file: null }
  const operations = [{ op: 'put', key: 'x', value: '1', ttl: 9 }]
  const clients = [{ startsAtMs: 0, gapMs: 1, operations }]
  await expect(
    runSchedule(part4 as Part, { ...schedule, faults: [], commandsAtMs: [], clients }),
  ).rejects.toThrow('specifications.ts')
})

test('a field that raft.proto lacks is named, even inside an entry', () => {
  const protoFile = new URL('../../../../part3/raft.proto', import.meta.url)
  const check = (entry: object) => () => {
    const args = { term: 1, entries: [{ term: 1, command: 'x', ...entry }] }
    const rpc = { id: '1', method: 'AppendEntries', kind: 'request', from: 0, to: 1 }
    checkAgainstProto(protoFile, { ...rpc, args } as Rpc)
  }
  expect(check({})).not.toThrow()
  expect(check({ atMs: 5 })).toThrow(/field atMs.* message LogEntry in raft\.proto/)
})
