/**
 * A whole simulation takes a few real ms, so a timer that `apply` starts would fire only
 * after the test had passed. We call its callback right away instead, to see what it does.
 */
import { createHook } from 'node:async_hooks'
import { discardIfPromise } from '../replica/machine.ts'
import { intercept } from './traps.ts'

/** How many timers are called that other timers started, since a chain may be endless. */
const MAX_CHAINED_TIMERS = 20

type Callback = (...args: unknown[]) => unknown

/** Node's private fields of a Timeout or an Immediate. A cleared one has no callback. */
interface Timer extends Disposable {
  readonly _onTimeout?: Callback | null
  readonly _timerArgs?: unknown[]
  readonly _onImmediate?: Callback | null
  readonly _argv?: unknown[]
}

/**
 * Runs synchronous code, and then calls each timer that it started, once. None stays active.
 *
 * @param afterEach is told if the timer resolves a promise, whose handlers we can't wait for.
 */
export function withTimers<T>(
  work: () => T,
  afterEach?: (result: T, isPromiseTimer: boolean) => void,
): T {
  const timers: Timer[] = []
  const pendingPromises = new Set<number>()
  // Unlike a replaced global, a hook also sees timers that were imported.
  const hook = createHook({
    init(id, type, _trigger, resource) {
      if (type === 'PROMISE') pendingPromises.add(id)
      if (type === 'Timeout' || type === 'Immediate') timers.push(resource as Timer)
    },
    promiseResolve: (id) => void pendingPromises.delete(id),
  }).enable()
  process.on('exit', failOnExit)
  try {
    const result = work()
    const limit = timers.length + MAX_CHAINED_TIMERS
    for (const [i, timer] of timers.entries()) {
      if (i === limit) break
      const callback = timer._onTimeout ?? timer._onImmediate
      if (!callback) continue
      const waiting = [...pendingPromises]
      // Left unresolved, the promise runs no code after the test.
      const isResolve = !callback.name && String(callback).endsWith('[native code] }')
      if (!isResolve) fire(timer, callback)
      afterEach?.(result, isResolve || waiting.some((id) => !pendingPromises.has(id)))
    }
    return result
  } finally {
    process.off('exit', failOnExit)
    hook.disable()
    for (const timer of timers) timer[Symbol.dispose]()
  }
}

/** An idle timer may throw or exit, but only because we call it early. Neither counts. */
function fire(timer: Timer, callback: Callback): void {
  if (callback === process.exit) return
  const undo = ['exit', 'kill'].map((name) => intercept(process, name, { apply: halt }))
  try {
    discardIfPromise(callback.apply(timer, timer._timerArgs ?? timer._argv ?? []))
  } catch {
    // Only its effect on the state matters.
  } finally {
    for (const restore of undo) restore()
  }
}

function halt(): never {
  throw new Error('a simulation cannot exit')
}

/** An imported `exit` can't be intercepted, and exit code 0 would pass for a success. */
function failOnExit(): void {
  process.stderr.write(
    'Deterministic Apply: `apply` or one of its timers ended the process, so the ' +
      'simulation is incomplete. Move the exit out of `apply`\n',
  )
  process.exitCode = 1
}
