import { expect, test } from 'vitest'
import { fetchPart } from '../src/sim/part.ts'
import { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { describeViolation } from '../src/view/format.ts'

test('an invariant that throws stops the run, and no server is blamed', async () => {
  const part = await fetchPart(3)
  const watch = () => {
    throw new Error('oops')
  }
  const rules = [{ name: 'Mine', text: '', section: '', ofLogs: false, watch }]
  const { violation } = new PlaygroundSimulation(
    { part: 3, servers: 3, seed: 1 },
    { ...part, adapter: { ...part.adapter, rules } },
  )
  expect(violation && describeViolation(violation, 0)).toMatch(
    /^Stopped at .* “Mine” has a bug: watch\(\) threw Error: oops/,
  )
})
