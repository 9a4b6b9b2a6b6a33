/** Waits for a situation to arise, where a fixed sleep could only assume it. */
import type { Report } from '../../src/raft.ts'
import type { Harness } from '../harness.ts'

/** Generous, because on an unreliable network a client can lose several requests. */
const TIMEOUT_MS = 30_000

/** @throws if the condition doesn't come true in time. */
export async function waitUntil(
  h: Harness,
  what: string,
  condition: () => boolean,
  pollMs = 10,
): Promise<void> {
  const deadlineMs = h.nowMs() + TIMEOUT_MS
  while (!condition()) {
    if (h.nowMs() > deadlineMs) throw new Error(`timed out waiting until ${what}`)
    await h.sleepMs(pollMs)
  }
}

/** Waits for a leader in a term later than `term`, and returns the newest one. */
export async function waitForLeader(h: Harness, term = 0, pollMs = 10): Promise<Report> {
  const leaders = () =>
    h.ids
      .filter((id) => h.isAlive(id))
      .map((id) => h.report(id))
      .filter((report) => report.isLeader && report.term > term)
  const what = `a server leads a term after ${term}`
  await waitUntil(h, what, () => leaders().length > 0, pollMs)
  return leaders().reduce((a, b) => (a.term > b.term ? a : b))
}
