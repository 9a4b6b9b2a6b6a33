/**
 * Ends some runs by freezing a minority. Unlike a crashed server, a frozen one accepts
 * requests and never responds, so a client has to move on by itself.
 */
import { injectFault } from '../../simulator/faults/index.ts'
import { InvariantViolation, type Part, type Simulation } from '../../simulator/index.ts'
import { pick, type Random } from '../../simulator/random.ts'
import type { GeneratorOptions, Schedule } from './schedule.ts'

const FREEZE_CHANCE = 0.1
/** With fewer servers, the others would not form a majority. */
const MIN_SERVERS = 3
/** Enough to wait for every frozen server in turn, and for many elections. */
const CLIENT_TIMEOUT_MS = 20_000

export function withFrozenMinority(
  schedule: Schedule,
  random: Random,
  { kinds, mayFreeze = true }: GeneratorOptions,
  part?: Pick<Part, 'clients'>,
): Schedule {
  const isPossible =
    mayFreeze &&
    kinds.includes('pause') &&
    part?.clients?.probe !== undefined &&
    schedule.servers >= MIN_SERVERS
  if (!isPossible || random() >= FREEZE_CHANCE) return schedule
  return { ...schedule, freezes: pick(random, ['leader', 'followers'] as const) }
}

/**
 * Freezes the largest minority of a healthy cluster, with or without its leader.
 *
 * @throws InvariantViolation if a client that tries those servers first gets no response.
 */
export async function checkFrozenMinority(
  simulation: Simulation,
  freezeTarget: NonNullable<Schedule['freezes']>,
): Promise<void> {
  const leader = simulation.leader()
  const { clients } = simulation.part
  if (leader === null || !clients?.probe) return
  const { members = simulation.ids } = simulation.view(leader)
  const followers = members.filter((id) => id !== leader)
  const servers =
    freezeTarget === 'leader' ? [leader, ...followers] : [...followers, leader]
  const frozen = servers.slice(0, Math.floor((servers.length - 1) / 2))
  if (frozen.length === 0) return
  const resumeCallbacks = frozen.map((server) =>
    injectFault(simulation, { kind: 'pause', server }),
  )
  const { rows } = simulation.history.clients
  const rowsBefore = rows.length
  const since = simulation.clock.now()
  await simulation.until(
    clients.probe({ ...simulation.join(), servers }, CLIENT_TIMEOUT_MS),
  )
  const failed = rows.slice(rowsBefore).find(({ type }) => /fail|info/.test(type))
  if (failed) {
    throw new InvariantViolation(
      'Availability',
      `only a minority is frozen (${frozen.map((id) => `server ${id}`).join(', ')}), ` +
        `but a client’s ${failed.f} got no answer within ${CLIENT_TIMEOUT_MS / 1000} s`,
      { kind: 'stall', since, missing: `the ${failed.f} never got an answer` },
    )
  }
  for (const resume of resumeCallbacks) resume?.()
}
