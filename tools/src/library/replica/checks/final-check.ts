/** A clean stop logs a state check, so that the next replay can be compared to its end. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Report } from '../../../../../part7/src/messages.ts'
import type { MonitorOptions } from '../local-replica.ts'
import type { StateCheck } from './state-check.ts'

/** How long a stop waits for a quorum, besides the time that hashing takes. */
const TIMEOUT_MS = 1_000
const POLL_MS = 1
/** How long to wait for a hash before asking for another check. */
const RETRY_MS = 50

export interface FinalCheckOptions extends MonitorOptions {
  readonly check: StateCheck
  readonly report: () => Report
  readonly catchUp: (signal: AbortSignal) => Promise<void>
}

export async function logFinalCheck(options: FinalCheckOptions): Promise<void> {
  const { id, trust, check, checks, propose, catchUp } = options
  // Uncommitted commands count, so that servers that stop together keep their quorum.
  const after = Math.max(
    checks.lastCommandIndex,
    trust.isAccepted ? options.lastReplayedIndex : 0,
  )
  const isDone = () => {
    const { isLeader, commitIndex } = options.report()
    const { index, reports } = checks.last
    // A leader's log may have entries that aren't on its disk yet.
    const isLogged = reports
      .filter(({ loggedAt }) => !isLeader || loggedAt <= commitIndex)
      .some(({ server }) => server === id || !trust.isAccepted)
    return !trust.isTrusted || (index > after && isLogged)
  }
  if (after === 0 || isDone()) return
  const hashMs = await check.timeHashing()
  if (hashMs === null) return
  const controller = new AbortController()
  const requestCheck = async ({ signal } = controller) => {
    while (!signal.aborted) {
      if (!check.isRunning) await catchUp(signal)
      // The read brings a follower the commit index, ahead of the next heartbeat.
      if (await propose({})) await catchUp(signal)
      await sleep(RETRY_MS, null, { signal }).catch(() => {})
    }
  }
  void requestCheck()
  const deadline = performance.now() + TIMEOUT_MS + 2 * hashMs
  while (!isDone() && performance.now() < deadline) await sleep(POLL_MS)
  controller.abort()
}
