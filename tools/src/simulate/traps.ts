/**
 * Notices when code reads a real clock or a random number. Comparing servers isn't enough:
 * a whole simulation takes a few real ms, so they would all see nearly the same time.
 */

const SOURCES: readonly (readonly [name: string, owner: object, method: string])[] = [
  ['Math', Math, 'random'],
  ['performance', performance, 'now'],
  ['process.hrtime', process.hrtime, 'bigint'],
  ['process', process, 'hrtime'],
  ['process', process, 'uptime'],
  ['crypto', globalThis.crypto ?? {}, 'randomUUID'],
  ['crypto', globalThis.crypto ?? {}, 'getRandomValues'],
]

/** Runs synchronous code, and reports each such call. Every global is put back afterward. */
export function withTraps<T>(work: () => T, onCall: (call: string) => void): T {
  const reporting = (call: string): ProxyHandler<() => unknown> => ({
    apply(original, self, args) {
      onCall(call)
      return Reflect.apply(original, self, args)
    },
  })
  const undo = SOURCES.map(([name, owner, method]) =>
    intercept(owner, method, reporting(`${name}.${method}()`)),
  )
  // The real Date stays as it is, for test runners that timestamp console output.
  const now = new Proxy(Date.now, reporting('Date.now()'))
  undo.push(
    intercept(globalThis, 'Date', {
      ...reporting('Date()'),
      get: (original, key) => (key === 'now' ? now : Reflect.get(original, key)),
      construct(original, args, newTarget) {
        if (args.length === 0) onCall('new Date()')
        return Reflect.construct(original, args, newTarget)
      },
    }),
  )
  try {
    return work()
  } finally {
    for (const restore of undo) restore()
  }
}

/** @returns a function that undoes it. */
function intercept(
  owner: object,
  key: string,
  handler: ProxyHandler<() => unknown>,
): () => void {
  const original = Reflect.get(owner, key)
  const isOwn = Object.hasOwn(owner, key)
  if (original) Reflect.set(owner, key, new Proxy(original, handler))
  return () =>
    isOwn ? Reflect.set(owner, key, original) : Reflect.deleteProperty(owner, key)
}
