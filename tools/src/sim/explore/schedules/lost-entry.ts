/**
 * Ends some runs by restarting a follower without its last log entry, which it had
 * acknowledged. That breaks Raft's assumptions, so the follower needn't recover. But the
 * other servers must not respond with an endless stream of requests.
 */
import { InvariantViolation, type Simulation } from '../../simulator/index.ts'
import type { Random } from '../../simulator/random.ts'
import type { GeneratorOptions, Schedule } from './schedule.ts'

/** The probability of this fault, for parts with logs and storage. */
const LOST_ENTRY_CHANCE = 0.1
/** How long requests are counted, before and after the loss. */
const WINDOW_MS = 500
/** The allowed growth in requests while the leader looks for where the logs diverge. */
const MAX_GROWTH_FACTOR = 3
/** With fewer servers, the others would not form a majority. */
const MIN_SERVERS = 3

export function withLostEntry(
  schedule: Schedule,
  random: Random,
  { kinds, hasCommands, mayForget = true }: GeneratorOptions,
): Schedule {
  const isPossible =
    mayForget &&
    kinds.includes('crash') &&
    hasCommands &&
    schedule.servers >= MIN_SERVERS
  return random() < LOST_ENTRY_CHANCE && isPossible
    ? { ...schedule, forgets: true }
    : schedule
}

/**
 * @param totalSent returns the number of requests sent so far.
 * @throws InvariantViolation
 */
export async function checkLostEntry(
  simulation: Simulation,
  totalSent: () => number,
): Promise<void> {
  const leader = simulation.leader()
  if (leader === null) return
  // A removed server could lose the entry that removed it, and would rightly campaign.
  const { members = simulation.ids } = simulation.view(leader)
  const follower = simulation.ids.find(
    (id) => id !== leader && members.includes(id) && simulation.machine(id).isUp,
  )
  if (follower === undefined) return
  const countSent = async () => {
    const before = totalSent()
    await simulation.sleep(WINDOW_MS)
    return totalSent() - before
  }
  const baseline = await countSent()
  simulation.crash(follower)
  const hasLost = simulation.loseLastEntry(follower)
  simulation.reboot(follower)
  simulation.run(follower)
  if (!hasLost) return
  // Without a command after the lost entry, the follower would be sent nothing.
  simulation.submit(leader, 'after that')
  const sentAfterLoss = await countSent()
  if (sentAfterLoss <= MAX_GROWTH_FACTOR * baseline) return
  throw new InvariantViolation(
    'Bounded Work',
    `server ${follower} has lost its last entry, which caused ${sentAfterLoss} requests ` +
      `in ${WINDOW_MS} ms, up from ${baseline}`,
    {
      kind: 'stall',
      since: simulation.clock.now() - WINDOW_MS,
      missing: `the traffic to server ${follower} never died down`,
      servers: [follower],
    },
  )
}
