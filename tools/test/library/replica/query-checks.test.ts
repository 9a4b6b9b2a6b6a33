// @module-tag slow
/** Which runs of a query are checked in a large state, and what comes of the others. */
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/index.ts'
import { hostQueries, useTickingClock } from './query-host.ts'

type State = { ids: number[] }
const REFUSAL = /a query can't change the state/
const createState = (length = 1200): State => ({
  ids: Array.from({ length }, (_, i) => i),
})

/** A query that has passed its checks, on a replica that has no time for another. */
async function busyWithWriter(hasWitness: boolean) {
  useTickingClock()
  const host = hostQueries(createState(), hasWitness)
  const writer = { isWriting: false }
  const query = ({ ids }: State) => (writer.isWriting ? ids.reverse() : ids)[0]
  for (const _ of [1, 2]) await host.read(query)
  writer.isWriting = true
  return { ...host, query }
}

describe('a write that slips through', () => {
  test('to the state ends all results once its query is caught', async () => {
    const { state, query, read, command, rest } = await busyWithWriter(true)
    command()
    await read(query)
    expect(state.ids[0]).toBe(1199)
    rest()
    await expect(read(query)).rejects.toThrow(REFUSAL)
    await expect(read(() => 1)).rejects.toThrow(/may be wrong.*ids.reverse.*restart/s)
  })

  test.each([true, false])('to a copy is found, and undone', async (hasCommand) => {
    const { state, query, read, command, lines } = await busyWithWriter(false)
    expect(await read(query)).toBe(1199)
    if (hasCommand) command()
    expect([await read((s) => s.ids[0]), state.ids[0]]).toEqual([0, 0])
    expect(lines).toEqual([expect.stringMatching(/ids.reverse.*changed a copy/)])
    for (const _ of [1, 2]) await expect(read(query)).rejects.toThrow(REFUSAL)
  })
})

test('a busy replica checks each query once on a new copy', async () => {
  const { query, read, command } = await busyWithWriter(false)
  command()
  await read((s) => s.ids.length)
  await expect(read(query)).rejects.toThrow(REFUSAL)
})

test('a state that has shrunk is always checked again', async () => {
  const { state, query, read, command } = await busyWithWriter(true)
  command(() => state.ids.splice(30))
  await read((s) => s.ids.length)
  command()
  await expect(read(query)).rejects.toThrow(REFUSAL)
})

test('a query that freezes its copy never gets the state', async () => {
  useTickingClock()
  const { state, read, command } = hostQueries(createState(), true)
  for (let i = 0; i < 5; i += 1) {
    expect(await read((s) => Object.freeze(s.ids).length)).toBe(1200 + i)
    command(() => state.ids.push(i))
  }
})

test('watchers that wait for a check share one copy, and a signal ends the wait', async () => {
  useTickingClock()
  const { watch, command, queries } = hostQueries(createState(), true)
  const seen: object[] = []
  const query = (s: State) => void seen.push(s)
  await watch(query)
  command()
  const controller = new AbortController()
  const leaving = queries.watcher(query)(controller.signal)
  const staying = Array.from({ length: 20 }, () => watch(query))
  controller.abort()
  await expect(leaving).rejects.toThrow('abort')
  await Promise.all(staying)
  expect([seen.length, new Set(seen).size]).toEqual([21, 2])
})

test('only a known read gets the state itself, if it’s large and has a witness', async () => {
  useTickingClock()
  const action = fc.record({
    kind: fc.constantFrom('command', 'command', 'read', 'read', 'read', 'watch', 'rest'),
    id: fc.nat(1),
    isWriting: fc.nat(12).map((n) => n === 0),
  })
  const counts = { lent: 0, caught: 0, slipped: 0 }
  const property = fc.asyncProperty(
    fc.constantFrom(30, 1200, 1200),
    fc.boolean(),
    fc.array(action, { size: 'large', maxLength: 60 }),
    async (size, hasWitness, actions) => {
      const host = hostQueries(createState(size), hasWitness)
      const truth = createState(size)
      const known = new Set<number>()
      for (const { kind, id, isWriting } of actions) {
        if (kind === 'rest') host.rest()
        if (kind === 'command')
          for (const s of [truth, host.state])
            host.command(() => s.ids.unshift(s.ids.length))
        if (kind !== 'read' && kind !== 'watch') continue
        let hadState = false
        const look = (s: State) => {
          hadState = s === host.state
          return (isWriting ? s.ids.reverse() : s.ids).slice(0, 3)
        }
        const query = id === 0 ? (s: State) => look(s) : (t: State) => look(t)
        const outcome = await host[kind](query).catch(String)
        const mayBeUnchecked = size > 1000 && known.has(id)
        known.add(id)
        if (hadState)
          expect([kind, hasWitness, mayBeUnchecked]).toEqual(['read', true, true])
        counts.lent += Number(hadState)
        if (!isWriting) expect(outcome).toEqual(truth.ids.slice(0, 3))
        else if (REFUSAL.test(String(outcome))) counts.caught += 1
        else {
          expect(mayBeUnchecked).toBe(true)
          counts.slipped += 1
          if (!hadState) expect(host.state).toEqual(truth)
          return
        }
        if (host.trust.whyNoResults()) break
      }
      expect(host.state).toEqual(truth)
    },
  )
  await fc.assert(property, seeded(150))
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(3)
})
