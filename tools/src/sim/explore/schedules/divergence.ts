/**
 * Leaves a server with uncommitted entries from two terms, which a later leader must
 * overwrite (§5.3). With PreVote and CheckQuorum, random faults almost never do that.
 */
import { quorumSize } from '../../../base/events/raft.ts'
import { randomSubset } from '../../simulator/faults/sampler.ts'
import { pick, type Random } from '../../simulator/random.ts'
import type { GeneratorOptions, Schedule, ScheduledFault } from './schedule.ts'

const DIVERGENCE_CHANCE = 0.02
const REQUIRED_KINDS = ['transfer', 'partition', 'crash'] as const
/** The other servers must form a majority. */
const MIN_SERVERS = 3

/** The target server takes over from the first leader. */
const TRANSFER_AT_MS = 400
/** All servers are isolated: the target accepts a command, then steps down. */
const ISOLATE_AT_MS = 500
/** The target wins another term, but its voters crash before they get its entries. */
const REELECT_AT_MS = 950
/** The other servers restart and elect a leader without the target. */
const REPLACE_AT_MS = 1_300
const HEAL_AT_MS = 2_100

/** Replaces the first faults of a few schedules, and leaves the others unchanged. */
export function withDivergence(
  schedule: Schedule,
  random: Random,
  { kinds }: GeneratorOptions,
): Schedule {
  const { servers, durationMs, faults, commandsAtMs } = schedule
  const isPossible =
    servers >= MIN_SERVERS &&
    durationMs >= HEAL_AT_MS &&
    REQUIRED_KINDS.every((kind) => kinds.includes(kind))
  if (!isPossible || random() >= DIVERGENCE_CHANCE) return schedule
  return {
    ...schedule,
    timeouts: 0,
    faults: [
      ...divergenceFaults(random, servers),
      ...faults.filter(({ atMs }) => atMs > HEAL_AT_MS),
    ],
    // With more commands, the target would get a snapshot instead of entries.
    commandsAtMs: [ISOLATE_AT_MS, ...commandsAtMs.filter((atMs) => atMs > HEAL_AT_MS)],
  }
}

function divergenceFaults(random: Random, servers: number): ScheduledFault[] {
  const ids = Array.from({ length: servers }, (_, id) => id)
  const target = pick(random, ids)
  const others = ids.filter((id) => id !== target)
  // In a bare majority, only the server with the most up-to-date log can win.
  const voters = randomSubset(random, others, quorumSize(servers) - 1)
  const bystanders = others.filter((id) => !voters.includes(id))
  const isolated = ids.map((id) => [id])
  const crashes = voters.map((server): ScheduledFault => {
    const forMs = REPLACE_AT_MS - REELECT_AT_MS
    return { kind: 'crash', atMs: REELECT_AT_MS, forMs, server, moment: { on: 'vote' } }
  })
  return [
    { kind: 'transfer', atMs: TRANSFER_AT_MS, forMs: 1, server: target },
    partition(isolated, ISOLATE_AT_MS, REELECT_AT_MS),
    partition([[target, ...voters], bystanders], REELECT_AT_MS, REPLACE_AT_MS),
    ...crashes,
    partition([[target], others], REPLACE_AT_MS, HEAL_AT_MS),
  ]
}

function partition(groups: number[][], atMs: number, untilMs: number): ScheduledFault {
  return { kind: 'partition', atMs, forMs: untilMs - atMs, groups }
}
