/** The fuzz helper is repeatable, and fails when it should. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { fc, type Outcome, type Property, runFuzz } from '../../support/fuzz.ts'

const acceptEven = (n: number): Outcome => (n % 2 === 0 ? 'accepted' : 'rejected')

beforeEach(() => {
  vi.spyOn(console, 'log').mockReturnValue()
  vi.useFakeTimers({ toFake: ['performance'] })
})
afterEach(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
})

/** The inputs of a run in which each takes 20 ms of fake time. */
async function inputsOf(env: NodeJS.ProcessEnv, failOn?: number): Promise<number[]> {
  const inputs: number[] = []
  const record = (n: number): Outcome => {
    vi.advanceTimersByTime(20)
    inputs.push(n)
    if (n === failOn) throw new Error('a bug')
    return acceptEven(n)
  }
  await runFuzz(fc.noBias(fc.nat()), record, { env, batchSize: 25 })
  return inputs
}

test('an ordinary run always tries the same inputs and prints nothing', async () => {
  const inputs = await inputsOf({})
  expect(inputs).toHaveLength(25)
  expect(await inputsOf({})).toEqual(inputs)
  expect(console.log).not.toHaveBeenCalled()
})

test('a timed run uses a fresh seed and prints how to replay it', async () => {
  const env = { FUZZ_SECONDS: '1' }
  const inputs = await inputsOf(env)
  const FUZZ_SEED = vi.mocked(console.log).mock.lastCall?.[0].match(/SEED=(\d+)/)[1]
  expect(inputs).toHaveLength(50)
  expect(await inputsOf(env)).not.toEqual(inputs)
  expect(await inputsOf({ ...env, FUZZ_SEED })).toEqual(inputs)
})

test('a late failure names a seed that reproduces it in the first batch', async () => {
  const env = { FUZZ_SECONDS: '1', FUZZ_SEED: '7' }
  const lastInput = (await inputsOf(env)).at(-1)
  await expect(inputsOf(env, lastInput)).rejects.toThrow('Replay: FUZZ_SEED=8 ')
  await expect(inputsOf({ FUZZ_SEED: '8' }, lastInput)).rejects.toThrow(`[${lastInput}]`)
})

test.each<[string, Property<number>]>([
  ['never settles', () => new Promise(() => {})],
  [
    'loops forever',
    () => {
      for (;;);
    },
  ],
])('a property that %s fails, even after inputs that passed', async (_, hang) => {
  let calls = 0
  const property = (n: number) => (++calls < 5 ? acceptEven(n) : hang(n))
  await expect(
    runFuzz(fc.nat(), property, { env: {}, timeoutMs: 50 }),
  ).rejects.toMatchObject({
    message: expect.stringContaining('Counterexample'),
    cause: { message: 'The property did not finish in 50 ms' },
  })
  expect(calls).toBeLessThanOrEqual(5)
})

test.each([
  ['rejected', 'accepted'],
  ['accepted', 'rejected'],
] as const)('a run fails if nearly every input is %s', async (usual, rare) => {
  let calls = 0
  const run = runFuzz(fc.nat(), () => (++calls === 1 ? rare : usual), {
    env: {},
    batchSize: 60,
  })
  await expect(run).rejects.toThrow(`Only 1 of 60 inputs were ${rare}`)
})

test.each(['FUZZ_SECONDS', 'FUZZ_SEED'])('an invalid %s is an error', async (name) => {
  await expect(inputsOf({ [name]: 'ten' })).rejects.toThrow(`${name} is "ten"`)
})
