import { describeIntegerRange, parseInteger } from '../../base/cli/numbers.ts'

/**
 * Test run settings, read from environment variables. `dotest.sh` sets them from its
 * flags.
 */
export interface Settings {
  /** RAFT_SEED: every scenario runs once, with this seed. */
  readonly seed: number | null
  /** RAFT_SEEDS: every scenario runs with this many seeds, starting at 1. */
  readonly seeds: number
  /** RAFT_NETWORK: simulated in virtual time, or real sockets in real time. */
  readonly network: 'simulated' | 'grpc'
  /** RAFT_LOG: the file to append the test log to. Without it, nothing is logged. */
  readonly logFile: string | null
  /** RAFT_UNRELIABLE_RPC: 10% of calls are lost, and 10% are delayed by 75 ms. */
  readonly unreliableRpc: boolean
  /** RAFT_FORCE_MORE_REELECTION: a third of all election timeouts are the minimum. */
  readonly forceMoreReelections: boolean
}

const DEFAULT_SEEDS = 10

/** The annotation type that a multi-seed test uses to report progress. */
export const SEEDS_DONE = 'seeds done'

/** @throws if a variable has an invalid value. The message lists the valid ones. */
export function readSettings(
  env: Readonly<Record<string, string | undefined>>,
): Settings {
  const network = env.RAFT_NETWORK || 'simulated'
  if (network !== 'simulated' && network !== 'grpc') {
    throw new Error(`RAFT_NETWORK is "${network}"; it must be "simulated" or "grpc"`)
  }
  return {
    seed: parseEnvInteger('RAFT_SEED', env.RAFT_SEED, 0),
    seeds: parseEnvInteger('RAFT_SEEDS', env.RAFT_SEEDS, 1) ?? DEFAULT_SEEDS,
    network,
    logFile: env.RAFT_LOG || null,
    unreliableRpc: Boolean(env.RAFT_UNRELIABLE_RPC),
    forceMoreReelections: Boolean(env.RAFT_FORCE_MORE_REELECTION),
  }
}

export function parseEnvInteger(
  name: string,
  text: string | undefined,
  min: number,
): number | null {
  if (!text) return null
  const value = parseInteger(text, min)
  if (value !== null) return value
  throw new Error(`${name} is "${text}"; it must be ${describeIntegerRange(min)}`)
}
