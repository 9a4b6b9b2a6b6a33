/**
 * A Node module hook that turns off Vitest's timeouts. `testTimeout: 0` is not enough: a
 * test's own timeout takes precedence, and no public API overrides it.
 */
import module from 'node:module'

const RUNNER = '/@vitest/runner/dist/'

/** Every test and hook goes through this function, with its body as `fn`. */
const WITH_TIMEOUT = /^function withTimeout\(fn,.*\{$/m

/** Node 20 has only `register`, which Node 26 deprecates. */
export function install() {
  if (!module.registerHooks) return module.register(import.meta.url)
  module.registerHooks({ load: (url, context, next) => patch(url, next(url, context)) })
}

export async function load(url, context, next) {
  return patch(url, await next(url, context))
}

function patch(url, loaded) {
  if (!url.includes(RUNNER)) return loaded
  const source = Buffer.from(loaded.source).toString()
  return { ...loaded, source: source.replace(WITH_TIMEOUT, '$& return fn;') }
}
