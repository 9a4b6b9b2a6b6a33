/**
 * Fuzz tests for parsers. `npm test` runs a small batch of inputs from a fixed seed, and
 * the slow tests a full one. `npm run fuzz` runs batches from fresh seeds until its time
 * is up.
 */
import { createContext, runInContext } from 'node:vm'
import fc from 'fast-check'
import { test } from 'vitest'
import { fuzzSeconds, seeded } from '../../src/sim/harness/seeded.ts'

// Re-exported for packages that don't depend on fast-check.
export { fc }

/** An input is 'trivial' if it gave the parser nothing to validate. */
export type Outcome = 'accepted' | 'rejected' | 'trivial'

/** Makes its assertions about one input, and reports what the parser did with it. */
export type Property<T> = (input: T) => Outcome | Promise<Outcome>

const BATCH_SIZE = 500
const QUICK_BATCH_SIZE = 40
/** Accepted and rejected inputs must each be this common, so that both are tested. */
const MIN_OUTCOME_PERCENT = 2
/** Both are far above what a busy machine needs. */
const INPUT_TIMEOUT_MS = 30_000
const BATCH_TIMEOUT_MS = 600_000

class HangError extends Error {}

export function fuzz<T>(
  name: string,
  input: fc.Arbitrary<T>,
  property: Property<T>,
): void {
  const timeout = fuzzSeconds(process.env) * 1000 + BATCH_TIMEOUT_MS
  test(name, () => runFuzz(input, property, { env: {}, batchSize: QUICK_BATCH_SIZE }))
  test(`${name}, at full size`, { tags: ['slow', 'exhaustive'], timeout }, () =>
    runFuzz(input, property),
  )
}

/** Fails if the property throws, hangs, or almost always has the same outcome. */
export async function runFuzz<T>(
  input: fc.Arbitrary<T>,
  property: Property<T>,
  { env = process.env, timeoutMs = INPUT_TIMEOUT_MS, batchSize = BATCH_SIZE } = {},
): Promise<void> {
  const deadline = performance.now() + fuzzSeconds(env) * 1000
  const counts = { accepted: 0, rejected: 0, trivial: 0 }
  let hasHung = false
  const countedProperty = fc.asyncProperty(input, async (value) => {
    // Don't shrink a hang: every attempt would cost another timeout.
    if (hasHung) return
    try {
      const outcome = await withTimeout(() => property(value), timeoutMs)
      counts[outcome] += 1
    } catch (error) {
      hasHung = error instanceof HangError
      throw error
    }
  })
  const parameters = seeded(batchSize, env)
  do {
    await fc.assert(countedProperty, parameters).catch((error: Error) => {
      const replay = `Replay: FUZZ_SEED=${parameters.seed} npm run fuzz -- 1`
      throw new Error(`${error.message}\n${replay}`, { cause: error.cause })
    })
    parameters.seed += 1
  } while (performance.now() < deadline)
  requireBothOutcomes(counts)
}

function requireBothOutcomes(counts: Record<Outcome, number>): void {
  const total = counts.accepted + counts.rejected + counts.trivial
  for (const outcome of ['accepted', 'rejected'] as const) {
    if ((100 * counts[outcome]) / total >= MIN_OUTCOME_PERCENT) continue
    throw new Error(
      `Only ${counts[outcome]} of ${total} inputs were ${outcome}; ` +
        `expected at least ${MIN_OUTCOME_PERCENT}%. Check the parser and the generator.`,
    )
  }
}

const context = createContext()

/** The timer catches a promise that never settles, and `vm` a loop before any `await`. */
async function withTimeout(
  run: () => Outcome | Promise<Outcome>,
  timeout: number,
): Promise<Outcome> {
  const hangError = () => new HangError(`The property did not finish in ${timeout} ms`)
  let timer: NodeJS.Timeout | undefined
  const expired = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(hangError()), timeout)
  })
  try {
    context.run = run
    return await Promise.race([runInContext('run()', context, { timeout }), expired])
  } catch (error) {
    const code = (error as NodeJS.ErrnoException | undefined)?.code
    throw code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' ? hangError() : error
  } finally {
    clearTimeout(timer)
  }
}

/** Any JSON value, biased toward edge cases. */
const arbitraryJson: fc.Arbitrary<unknown> = fc.oneof(
  fc.constantFrom<unknown>(null, true, -1, 0.5, 2 ** 31, 2 ** 53, 1e308, '', [], {}),
  // Throws when converted to a string or a number.
  fc.constant({ toString: 1, valueOf: 1 }),
  fc.constantFrom(
    '__proto__',
    '</script><script>',
    '\u001b]0;x\u0007',
    '\ud800',
    '../..',
  ),
  fc.jsonValue({ maxDepth: 3 }),
)

/** Generates copies of a value with random fields, at any depth, replaced or removed. */
export function corrupted(value: unknown): fc.Arbitrary<unknown> {
  if (typeof value !== 'object' || value === null) return fc.constant(value)
  const fields = Object.entries(value).map(([name, field]) => {
    const choice = fc.oneof(
      { arbitrary: corrupted(field), weight: 12 },
      { arbitrary: arbitraryJson, weight: 1 },
      { arbitrary: fc.constant(undefined), weight: 1 },
    )
    return choice.map((corruptedField) => [name, corruptedField] as const)
  })
  return fc.tuple(...fields).map((entries) => {
    if (Array.isArray(value)) return entries.map(([, field]) => field)
    return Object.fromEntries(entries)
  })
}
