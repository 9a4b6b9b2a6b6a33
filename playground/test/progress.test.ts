/** The marks on the logs must not lag behind the leader. */
import { expect } from 'vitest'
import { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { testEachPart } from './each-part.ts'

testEachPart('the leader’s nextIndex and matchIndex are current', async (part) => {
  const run = new PlaygroundSimulation({ part: part.number, servers: 3, seed: 1 }, part)
  run.perform({ do: 'timeout', server: 0, at: 0 })
  await run.runTo(100)
  run.perform({ do: 'submit', server: 0, command: 'a', at: 100 })
  const server = run.server(0) as Record<string, never>
  const { nextIndex = [], matchIndex = [] } = server.consensus ?? server
  while (await run.step(300)) {
    const { progress } = run.condition(0)
    expect(progress?.nextIndex ?? {}).toEqual(Object.fromEntries(nextIndex))
    expect(progress?.matchIndex ?? {}).toEqual(Object.fromEntries(matchIndex))
  }
  const { lastIndex } = run.view(0)
  if (part.hasLog) expect(run.condition(0).progress?.matchIndex?.[1]).toBe(lastIndex)
  expect(run.condition(1).progress).toBeNull()
})
