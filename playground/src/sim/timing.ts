/**
 * In ms of simulated time: twice the times of the tests, with messages ten times as
 * slow, so that they can be seen. As the paper requires, they are still much faster than
 * election timeouts.
 */
export const TIMING = { electionTimeout: [300, 600], heartbeatInterval: 100 } as const
export const LATENCY_MS = [15, 35] as const
/** Stories have the times of the tests, so messages after them take half as long. */
export const AFTER_STORY_LATENCY_MS = [8, 18] as const
