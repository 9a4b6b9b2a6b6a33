/**
 * Notices when code reads a real clock or a random number. Comparing servers isn't enough:
 * a whole simulation takes a few real ms, so they would all see nearly the same time.
 */

const TEMPORAL_NOW = Object(Reflect.get(globalThis, 'Temporal')).Now ?? {}
const DATE_FORMAT = Intl.DateTimeFormat.prototype

const SOURCES: readonly (readonly [name: string, owner: object, method: string])[] = [
  ['Math', Math, 'random'],
  ['performance', performance, 'now'],
  ['process.hrtime', process.hrtime, 'bigint'],
  ['process', process, 'hrtime'],
  ['process', process, 'uptime'],
  ['crypto', globalThis.crypto ?? {}, 'randomUUID'],
  ['crypto', globalThis.crypto ?? {}, 'getRandomValues'],
  ...Object.getOwnPropertyNames(TEMPORAL_NOW)
    .filter((method) => method !== 'timeZoneId')
    .map((method) => ['Temporal.Now', TEMPORAL_NOW, method] as const),
]

/**
 * Runs synchronous code, and lists each such call. Every global is put back afterward.
 *
 * @param trapsDate replaces `Date`, so code that tests `type === Date` goes wrong.
 */
export function withTraps<T>(work: () => T, trapsDate = false): [T, calls: string[]] {
  const calls: string[] = []
  const onCall = (call: string) => void calls.push(call)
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
  const dateTraps: ProxyHandler<() => unknown> = {
    ...reporting('Date()'),
    get: (original, key) => (key === 'now' ? now : Reflect.get(original, key)),
    construct(original, args, newTarget) {
      if (args.length === 0) onCall('new Date()')
      return Reflect.construct(original, args, newTarget)
    },
  }
  if (trapsDate) undo.push(intercept(globalThis, 'Date', dateTraps))
  undo.push(...trapDateFormats(onCall))
  try {
    return [work(), calls]
  } finally {
    for (const restore of undo) restore()
  }
}

/** Without a date, these format the current time. */
function trapDateFormats(onCall: (call: string) => void): (() => void)[] {
  const reporting = (method: string): ProxyHandler<() => unknown> => ({
    apply(original, self, args) {
      if (args[0] === undefined)
        onCall(`Intl.DateTimeFormat's ${method}() without a date`)
      return Reflect.apply(original, self, args)
    },
  })
  // `format` is a getter, which returns a bound function.
  const format = Object.getOwnPropertyDescriptor(DATE_FORMAT, 'format') ?? {}
  Object.defineProperty(DATE_FORMAT, 'format', {
    get() {
      return new Proxy(format.get?.call(this), reporting('format'))
    },
  })
  return [
    () => Object.defineProperty(DATE_FORMAT, 'format', format),
    intercept(DATE_FORMAT, 'formatToParts', reporting('formatToParts')),
  ]
}

/** @returns a function that undoes it. */
export function intercept(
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
