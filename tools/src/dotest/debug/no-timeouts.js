/**
 * A Node module hook that turns off Vitest's timeouts. `testTimeout: 0` is not enough:
 * every scenario sets its own timeout, which takes precedence and has no override.
 */
const RUNNER = '/@vitest/runner/dist/'

/** Every test and hook goes through this function, with its body as `fn`. */
const WITH_TIMEOUT = /^function withTimeout\(fn,.*\{$/m

export async function load(url, context, nextLoad) {
  const loaded = await nextLoad(url, context)
  if (!url.includes(RUNNER)) return loaded
  const source = Buffer.from(loaded.source).toString()
  return { ...loaded, source: source.replace(WITH_TIMEOUT, '$& return fn;') }
}
