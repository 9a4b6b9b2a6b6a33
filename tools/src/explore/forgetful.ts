/**
 * The end of some runs: a follower comes back without the last entry of its log, which
 * it had acknowledged. It has broken its promise, so no rule applies to its fate. But
 * the other servers must not send endless requests because of it either.
 */
import { InvariantViolation, type World } from '../lab/index.ts'
import type { Random } from '../lab/random.ts'
import type { DrawOptions, Schedule } from './schedule.ts'

/** How often this happens, if servers can crash and have logs. */
const CHANCE = 0.1
/** How long requests are counted, before and after. */
const COUNTED_MS = 500
/** The allowed growth in requests: the leader looks for where the logs differ. */
const FACTOR = 3
/** With fewer servers, the others would be no majority. */
const FEWEST = 3

export function withForgetting(
  schedule: Schedule,
  random: Random,
  { kinds, hasCommands, mayForget = true }: DrawOptions,
): Schedule {
  const isPossible =
    mayForget && kinds.includes('crash') && hasCommands && schedule.servers >= FEWEST
  return random() < CHANCE && isPossible ? { ...schedule, forgets: true } : schedule
}

/**
 * @param sent returns the number of requests sent so far.
 * @throws InvariantViolation
 */
export async function forgetLastEntry(world: World, sent: () => number): Promise<void> {
  const leader = world.leader()
  if (leader === null) return
  // A removed server could lose the entry that removed it, and would rightly campaign.
  const { members = world.ids } = world.view(leader)
  const follower = world.ids.find(
    (id) => id !== leader && members.includes(id) && world.machine(id).isUp,
  )
  if (follower === undefined) return
  const countSent = async () => {
    const before = sent()
    await world.sleep(COUNTED_MS)
    return sent() - before
  }
  const usual = await countSent()
  world.crash(follower)
  const hasLost = world.loseLastEntry(follower)
  world.reboot(follower)
  world.run(follower)
  if (!hasLost) return
  // This command follows the lost entry: without it, the follower would be sent nothing.
  world.submit(leader, 'after that')
  const count = await countSent()
  if (count <= FACTOR * usual) return
  throw new InvariantViolation(
    'Bounded Work',
    `server ${follower} has lost its last entry, and in ${COUNTED_MS} ms ${count} requests ` +
      `are sent; before, there were ${usual}`,
  )
}
