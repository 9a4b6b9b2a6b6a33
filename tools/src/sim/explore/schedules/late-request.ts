/**
 * Holds a leader's requests back until it has been reelected, and then isolates it while a
 * client reads. A follower rejects such a request in the new term, and a leader that takes
 * that for a current reply serves stale reads. Random faults almost never line up like this.
 */
import type { Part } from '../../simulator/index.ts'
import type { Random } from '../../simulator/random.ts'
import type { GeneratorOptions, Schedule, ScheduledFault } from './schedule.ts'

const LATE_REQUEST_CHANCE = 0.1
/** With more servers, the leader needs several late replies for a quorum. */
const SERVERS = 3
const KEY = 'key 0'

/** Many reads give the first term more heartbeat rounds than the second one reaches. */
const READ_AT_MS = 400
/** For a moment, messages are delayed until about `ISOLATE_AT_MS`. */
const HOLD_AT_MS = 1_200
/** No two servers can talk, which ends the term. The leader gets the longest log. */
const DEPOSE_AT_MS = 1_260
const REELECT_AT_MS = 1_600
/** The others elect a leader of their own, which a writer finds after a timeout. */
const ISOLATE_AT_MS = 2_200
const HEAL_AT_MS = 4_000

const FAULTS: readonly ScheduledFault[] = [
  { kind: 'delay', ...during(HOLD_AT_MS, DEPOSE_AT_MS), chance: 1, maxMs: 1_000 },
  { kind: 'disconnect', ...during(DEPOSE_AT_MS, REELECT_AT_MS), server: 0 },
  { kind: 'cut', ...during(DEPOSE_AT_MS, ISOLATE_AT_MS - 1), from: 1, to: 2 },
  { kind: 'partition', ...during(ISOLATE_AT_MS, HEAL_AT_MS), groups: [[0], [1, 2]] },
]

/** Replaces the faults and clients of a few schedules, in the parts that have ReadIndex. */
export function withLateRequest(
  schedule: Schedule,
  random: Random,
  { kinds, leases, mayHoldRequests = true }: GeneratorOptions,
  part?: Pick<Part, 'clients' | 'leases'>,
): Schedule {
  const { seed, servers, durationMs, file } = schedule
  const { get, put } = part?.clients?.asks ?? {}
  // Leases come with ReadIndex. With them on, their own schedules take precedence.
  const isPossible =
    mayHoldRequests &&
    part?.leases !== undefined &&
    !leases &&
    servers === SERVERS &&
    durationMs >= HEAL_AT_MS &&
    FAULTS.every(({ kind }) => kinds.includes(kind))
  if (!get || !put || !isPossible || random() >= LATE_REQUEST_CHANCE) return schedule
  const reads = (length: number) => Array.from({ length }, () => get(KEY, ''))
  const clients = [
    { startsAtMs: READ_AT_MS, gapMs: 1, operations: reads(60) },
    { startsAtMs: REELECT_AT_MS, gapMs: 200, operations: reads(12) },
    { startsAtMs: ISOLATE_AT_MS, gapMs: 1, operations: [put(KEY, '2.0 ')] },
  ]
  const rest = { timeouts: 0, commandsAtMs: [DEPOSE_AT_MS + 1], faults: FAULTS, clients }
  return { seed, servers, durationMs, file, ...rest }
}

/** Server 0 stands for the leader at the start of the fault. */
function during(atMs: number, untilMs: number) {
  return { atMs, forMs: untilMs - atMs, fromLeader: true }
}
