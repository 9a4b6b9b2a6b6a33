import { expect, test } from 'vitest'
import {
  beginFault,
  endFault,
  type Fault,
} from '../../../../src/sim/simulator/faults/index.ts'
import type { Simulation } from '../../../../src/sim/simulator/simulation.ts'
import { write } from '../../logs.ts'
import { currentLeader, realLog } from '../../real-logs.ts'

interface Roles {
  readonly leader: number
  readonly follower: number
  readonly other: number
}

/** Runs a scenario from 400 ms on. In causes, the roles at that time replace the IDs. */
async function termsOf(scenario: (simulation: Simulation, roles: Roles) => void) {
  let names: string[] = []
  const log = realLog({ test: 'causes' }, (simulation) => {
    simulation.advance(400)
    const leader = currentLeader(simulation)
    const [follower = 0, other = 0] = simulation.ids.filter((id) => id !== leader)
    names = simulation.ids.map((id) =>
      id === leader ? 'L' : id === follower ? 'F' : 'O',
    )
    scenario(simulation, { leader, follower, other })
  })
  const lines = log.split('\n')
  const { pages } = await write(log)
  return (pages[0]?.analysis.terms ?? []).map((term) => ({
    ...term,
    cause: term.cause?.replace(/(?<=server |from |to )\d\b/g, (id) => names[+id] ?? id),
    lines: term.causeRows?.map((row) => JSON.parse(lines[row] ?? '').event),
  }))
}

test('an isolated follower campaigns in vain, and then deposes the leader', async () => {
  const terms = await termsOf((simulation, { follower }) => {
    beginFault(simulation, { kind: 'disconnect', server: follower })
    simulation.advance(650)
    endFault(simulation, { kind: 'disconnect', server: follower })
    simulation.advance(800)
  })
  const [first, second] = terms
  expect(first?.leaderlessMs).toBe(Math.round(first?.time ?? 0))
  expect(first?.isLowerBound).toBe(false)
  expect(second?.cause).toMatch(
    /^server F was isolated at 400 ms and timed out; no winner: its requests were lost/,
  )
  expect(second?.lines?.slice(0, 4)).toEqual(['fault', 'timer', 'drop', 'drop'])
  const last = terms.at(-1)
  expect(last?.cause).toMatch(/^server F was isolated at 400 ms.*server L was deposed/)
  // The leader kept its majority until the follower came back.
  expect(last?.leaderlessMs).toBeLessThan((last?.time ?? 0) - 1050)
})

test.each<[string, (roles: Roles) => Fault]>([
  ['server L crashed', ({ leader }) => ({ kind: 'crash', server: leader })],
  ['server L was paused', ({ leader }) => ({ kind: 'pause', server: leader })],
  ['server L was isolated', ({ leader }) => ({ kind: 'disconnect', server: leader })],
  [
    'server L began to lose its requests',
    ({ leader }) => ({ kind: 'drop-calls', server: leader, after: 0 }),
  ],
  [
    'the network was partitioned',
    ({ leader, follower, other }) => ({
      kind: 'partition',
      groups: [[leader], [follower, other]],
    }),
  ],
])('the outage begins when %s', async (text, fault) => {
  const terms = await termsOf((simulation, roles) => {
    beginFault(simulation, fault(roles))
    simulation.advance(1000)
  })
  const next = terms.filter(({ leader }) => leader !== null)[1]
  expect(next?.cause).toMatch(
    new RegExp(`^${text}.* at 400 ms, and server [FO] timed out$`),
  )
  expect(next?.leaderlessMs).toBe(Math.round((next?.time ?? 0) - 400))
})

test.each<[string, (roles: Roles) => Fault]>([
  [
    'the link from L to F was cut',
    ({ leader, follower }) => ({ kind: 'cut', from: leader, to: follower }),
  ],
  [
    "server F's clock was set to 10× speed",
    ({ follower }) => ({ kind: 'clock', server: follower, rate: 10 }),
  ],
])('a follower times out after %s', async (text, fault) => {
  const terms = await termsOf((simulation, roles) => {
    beginFault(simulation, fault(roles))
    simulation.advance(400)
  })
  expect(terms[1]?.cause).toContain(`${text} at 400 ms, and server F timed out`)
})

test('a fault that is over, or on another link, is not the cause', async () => {
  const terms = await termsOf((simulation, { leader, follower, other }) => {
    beginFault(simulation, { kind: 'disconnect', server: leader })
    simulation.advance(20)
    endFault(simulation, { kind: 'disconnect', server: leader })
    beginFault(simulation, { kind: 'cut', from: other, to: leader })
    simulation.advance(380)
    beginFault(simulation, { kind: 'cut', from: leader, to: follower })
    simulation.advance(400)
  })
  expect(terms[1]?.cause).toMatch(/^the link from L to F was cut at 800 ms, and/)
})

test('a line printed in the middle of a role change leaves the causes alone', async () => {
  const log = realLog({ test: 'causes' }, (simulation) => simulation.advance(400))
  const logWithPrint = log.replace(/^.*"event":"timer".*$/m, (line) => {
    const print = { ...JSON.parse(line), event: 'console', role: 'Candidate' }
    return `${line}\n${JSON.stringify(print)}`
  })
  expect(logWithPrint).not.toBe(log)
  const { pages } = await write(logWithPrint)
  expect(pages[0]?.analysis.terms[0]?.cause).toContain('timed out')
})
