/** The fault schedules that a chaos run generates. */
import { expect, test } from 'vitest'
import {
  generateFaultSchedule,
  withDescription,
} from '../../../src/live/chaos/faults.ts'
import { randomStreams } from '../../../src/sim/simulator/random.ts'

const AN_HOUR = 3_600_000
const THREE_SERVERS = { servers: 3, machines: null, hasMembers: false }

test('a single server gets no link faults', () => {
  const kinds = generateFaultSchedule(
    randomStreams(1)(),
    { ...THREE_SERVERS, servers: 1 },
    AN_HOUR,
  ).map(({ kind }) => kind)
  expect(kinds).toContain('kill')
  expect(kinds.filter((kind) => /link|heard|partition/.test(kind))).toEqual([])
})

test('a saved fault keeps its kind, and describes it in standard terms', () => {
  const saved = generateFaultSchedule(randomStreams(1)(), THREE_SERVERS, AN_HOUR)
  expect(saved.map(withDescription)).toContainEqual(
    expect.objectContaining({
      kind: 'is not heard',
      description: expect.stringContaining('one-way partition'),
    }),
  )
})

test('the seed determines the schedule', () => {
  const generate = (seed: number) =>
    generateFaultSchedule(randomStreams(seed)(), THREE_SERVERS, AN_HOUR)
  expect(generate(7)).toEqual(generate(7))
  expect(generate(7)).not.toEqual(generate(8))
})

test('machine-level faults are generated only when they are supported', () => {
  const kinds = (machines: { hasClocks: boolean; hasNetem: boolean } | null) =>
    new Set(
      generateFaultSchedule(
        randomStreams(1)(),
        { ...THREE_SERVERS, machines },
        AN_HOUR,
      ).map(({ kind }) => kind as string),
    )
  const machines = { hasClocks: false, hasNetem: false }
  expect(kinds(null)).not.toContain('full disk')
  expect(kinds(machines)).toContain('full disk')
  expect(kinds(machines)).not.toContain('wrong clock')
  expect(kinds({ ...machines, hasClocks: true })).toContain('wrong clock')
  expect(kinds({ ...machines, hasNetem: true })).toContain('unruly cable')
})

test('membership faults are generated only when the part supports them', () => {
  const kinds = (hasMembers: boolean) =>
    generateFaultSchedule(
      randomStreams(1)(),
      { ...THREE_SERVERS, hasMembers },
      AN_HOUR,
    ).map(({ kind }) => kind as string)
  for (const kind of ['add server', 'remove server', 'hand over']) {
    expect(kinds(false)).not.toContain(kind)
    expect(kinds(true)).toContain(kind)
  }
})
