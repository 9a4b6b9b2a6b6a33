/** Seeds for property tests: fixed by default, fresh under `npm run fuzz`. */
import { parseEnvInteger } from './settings.ts'

type Environment = Readonly<Record<string, string | undefined>>

const DEFAULT_SEED = 1

/** How long `npm run fuzz` runs each fuzz test; 0 in an ordinary test run. */
export function fuzzSeconds(env: Environment): number {
  return parseEnvInteger('FUZZ_SECONDS', env.FUZZ_SECONDS, 1) ?? 0
}

/** The parameters for `fc.assert`. FUZZ_SEED replays an earlier run. */
export function seeded(
  numRuns: number,
  env: Environment = process.env,
): { seed: number; numRuns: number } {
  const requested = parseEnvInteger('FUZZ_SEED', env.FUZZ_SEED, 0)
  const seconds = fuzzSeconds(env)
  if (seconds === 0) return { seed: requested ?? DEFAULT_SEED, numRuns }
  const seed = requested ?? Math.floor(Math.random() * 2 ** 30)
  console.log(`Replay: FUZZ_SEED=${seed} npm run fuzz -- ${seconds}`)
  return { seed, numRuns }
}
