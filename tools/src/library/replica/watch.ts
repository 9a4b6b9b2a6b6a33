/** `replica.watch`: reruns a query on the local state whenever that may have changed. */
import { setImmediate } from 'node:timers/promises'
import type { StoreEvents } from './machine-store.ts'
import { decode } from './values/encoding.ts'

export interface WatchSource {
  readonly events: StoreEvents
  /** Each of these ends the loop. */
  readonly signals: readonly AbortSignal[]
  /** Resolves after one linearizable read, or when its signal fires. */
  readonly catchUp: (signal: AbortSignal) => Promise<void>
  /** Resolves to the query's encoded result. It may reject if its signal fires. */
  readonly runQuery: (signal: AbortSignal) => Promise<string>
  /** The replica's fatal error, if any. */
  readonly failure: () => Error | null
}

export function watch<T>(source: WatchSource): AsyncIterable<T> {
  const controller = new AbortController()
  const results = generate<T>(source, controller)
  // By itself, a generator that is waiting for a change would end only after one.
  // `Readable.from` ends it with `throw` when a stream fails.
  for (const method of ['return', 'throw'] as const) {
    const end = results[method].bind(results)
    results[method] = (value: undefined) => {
      controller.abort()
      return end(value)
    }
  }
  return results
}

async function* generate<T>(
  { events, signals, catchUp, runQuery, failure }: WatchSource,
  controller: AbortController,
): AsyncGenerator<T, void> {
  const { signal } = controller
  let hasChanged = true
  let wake = () => {}
  const onChange = () => {
    hasChanged = true
    wake()
  }
  const abort = () => controller.abort()
  events.on('change', onChange)
  signal.addEventListener('abort', onChange)
  for (const each of signals) each.addEventListener('abort', abort)
  try {
    if (signals.some(({ aborted }) => aborted)) abort()
    await catchUp(signal)
    let previous: string | undefined
    while (!signal.aborted) {
      hasChanged = false
      const text = await runQuery(signal).catch((error) => {
        if (!signal.aborted) throw error
      })
      if (text === undefined || signal.aborted) break
      if (text !== previous) yield decode(text) as T
      previous = text
      if (!hasChanged) await new Promise<void>((resolve) => (wake = resolve))
    }
  } finally {
    events.off('change', onChange)
    for (const each of signals) each.removeEventListener('abort', abort)
    // A caller that watches again in a loop must not starve the event loop.
    await setImmediate()
  }
  const error = failure()
  if (error) throw error
}
