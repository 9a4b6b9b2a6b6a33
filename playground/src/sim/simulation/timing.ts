/**
 * In simulated ms. Timeouts are twice as long as in the tests, and messages are ten
 * times slower so that they can be seen. Latency is still far below the election
 * timeout, as the paper requires.
 */
export const TIMING = {
  electionTimeout: [300, 600],
  heartbeatInterval: 100,
  leasePromise: 300,
} as const
export const LATENCY_MS = [15, 35] as const
/** Traces use the tests' timeouts, so the latency after a trace is halved to match. */
export const POST_TRACE_LATENCY_MS = [8, 18] as const
