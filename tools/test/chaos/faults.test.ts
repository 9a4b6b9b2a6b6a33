/** The fault schedules that a chaos run generates. */
import { expect, test } from 'vitest'
import { drawFaults } from '../../src/chaos/faults.ts'
import { randomStreams } from '../../src/lab/random.ts'

const AN_HOUR = 3_600_000
const THREE = { servers: 3, machines: null, hasMembers: false }

test('a single server gets no link faults', () => {
  const kinds = drawFaults(randomStreams(1)(), { ...THREE, servers: 1 }, AN_HOUR).map(
    ({ kind }) => kind,
  )
  expect(kinds).toContain('kill')
  expect(kinds.filter((kind) => /link|heard|partition/.test(kind))).toEqual([])
})

test('the seed determines the schedule', () => {
  const draw = (seed: number) => drawFaults(randomStreams(seed)(), THREE, AN_HOUR)
  expect(draw(7)).toEqual(draw(7))
  expect(draw(7)).not.toEqual(draw(8))
})

test('machine-level faults are generated only when they are supported', () => {
  const kinds = (machines: { hasClocks: boolean; hasNetem: boolean } | null) =>
    new Set(
      drawFaults(randomStreams(1)(), { ...THREE, machines }, AN_HOUR).map(
        ({ kind }) => kind as string,
      ),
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
    drawFaults(randomStreams(1)(), { ...THREE, hasMembers }, AN_HOUR).map(
      ({ kind }) => kind as string,
    )
  for (const kind of ['add server', 'remove server', 'hand over']) {
    expect(kinds(false)).not.toContain(kind)
    expect(kinds(true)).toContain(kind)
  }
})
