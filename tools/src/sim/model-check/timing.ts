/** The timeouts that every part uses, in ms. Timers are classified by their duration. */
export const TIMING = { electionTimeout: [150, 300], heartbeatInterval: 50 } as const

/** `turn` is a zero-delay timer, which fires at the end of the event loop turn. */
export type TimerKind = 'election' | 'heartbeat' | 'turn'

export function classifyTimer(ms: number, heartbeatInterval: number): TimerKind {
  if (ms === 0) return 'turn'
  return ms === heartbeatInterval ? 'heartbeat' : 'election'
}
