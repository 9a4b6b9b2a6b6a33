/**
 * Schedules with steady reads on a slow network. Many heartbeat rounds are then in flight
 * at once, which tests CheckQuorum. Random faults and clients rarely coincide like that.
 */
import type { Part } from '../../simulator/index.ts'
import { type Random, uniform } from '../../simulator/random.ts'
import { type GeneratorOptions, type Schedule, withFaults } from './schedule.ts'

const SLOW_READS_CHANCE = 0.02
const READER_COUNT = 5
const READS_PER_CLIENT = 20
const MAX_DELAY_MS = [150, 250] as const

/** Adds readers and a network delay to a few schedules of parts with CheckQuorum. */
export function withSlowReads(
  schedule: Schedule,
  random: Random,
  { kinds }: GeneratorOptions,
  part?: Pick<Part, 'clients' | 'members'>,
): Schedule {
  // CheckQuorum is introduced together with membership changes.
  const createRead = part?.members && part.clients?.asks?.get
  if (!createRead || !kinds.includes('delay') || random() >= SLOW_READS_CHANCE)
    return schedule
  const { durationMs, clients = [] } = schedule
  const atMs = Math.round(durationMs * uniform(random, 0.1, 0.3))
  const maxMs = Math.round(uniform(random, ...MAX_DELAY_MS))
  const delay = {
    kind: 'delay',
    atMs,
    forMs: durationMs - atMs,
    chance: 1,
    maxMs,
  } as const
  const readers = Array.from({ length: READER_COUNT }, () => ({
    startsAtMs: atMs,
    gapMs: 1,
    operations: Array.from({ length: READS_PER_CLIENT }, () => createRead('key 0', '')),
  }))
  return { ...withFaults(schedule, [delay]), clients: [...clients, ...readers] }
}
