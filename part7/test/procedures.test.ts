/**
 * The procedures of docs/running.md, in virtual time, with clients running and faults
 * striking at random.
 */
import { describe } from 'vitest'
import type { Timing } from '../src/raft.ts'
import { adding } from './harness.ts'
import { procedure } from './support/deployment.ts'

describe('a machine is replaced', () => {
  procedure('after it has failed', 3, async (d) => {
    await d.runWithFaults()
    const failedId = d.pick(d.inService)
    await d.stop(failedId)
    await d.change({ remove: failedId })
    const addedId = await d.provision()
    await d.change(adding(addedId))
    await d.runWithFaults()
    await d.expectHealthy([...d.inService])
  })

  procedure('while it still works', 3, async (d) => {
    await d.runWithFaults()
    const retiredId = d.pick(d.inService)
    await d.change(adding(await d.provision()))
    await d.change({ remove: retiredId })
    await d.stop(retiredId)
    await d.runWithFaults()
    await d.expectHealthy([...d.inService])
  })
})

const SHORT_TIMEOUT: Timing['electionTimeout'] = [150, 300]
const LONG_TIMEOUT: Timing['electionTimeout'] = [1_000, 2_000]

describe('the election timeout is changed one server at a time', () => {
  for (const [direction, from, to] of [
    ['down', LONG_TIMEOUT, SHORT_TIMEOUT],
    ['up', SHORT_TIMEOUT, LONG_TIMEOUT],
  ] as const) {
    procedure(
      `${direction}, with leases`,
      3,
      async (d) => {
        const { h } = d
        await d.runWithFaults()
        // As usual, the leader goes last.
        const order = h.ids.toSorted((a, b) => +(a === d.leader()) - +(b === d.leader()))
        for (const id of order) {
          await d.stop(id)
          await d.start(id, to)
          await d.until(`server ${id} is ready`, () => h.report(id).lastApplied > 0)
          await d.runWithFaults()
        }
        await d.expectHealthy(h.ids)
      },
      { settings: { lease: true }, timing: { electionTimeout: from } },
    )
  }
})
