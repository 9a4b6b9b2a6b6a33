/**
 * Observes what the state machine does with each entry. It watches the store instead of
 * reading the operation, so it also works for the operations that you add.
 */
import type { ServerView } from 'tools/simulator'
import { fingerprint } from '../../src/kv/session-codec.ts'
import { type Request, Sessions } from '../../src/sessions.ts'

type Execution = NonNullable<ServerView['lastExecution']>
type Method = (...args: unknown[]) => unknown

/** What a stretch of code did to the store. */
interface Activity {
  wasCalled: boolean
  hasChanged: boolean
}

/** It never copies the store: a copy-on-write clone would hide bugs in snapshots. */
export class ExecutionWatcher {
  /** The last entry's. Undefined if it had no request, or if we can't see the store. */
  last: Execution | undefined
  private readonly watched = new WeakSet<object>()
  /** Running totals of the calls to the store, and of its writes. */
  private calls = 0
  private writes = 0
  /** What the current request has done so far. */
  private own: Activity = { wasCalled: false, hasChanged: false }
  /** What `executeEntry` returned for it. */
  private result: { readonly kind?: string } | undefined

  /** Calls `apply`, which passes the request's entry to the service. */
  observe(service: object, request: Request | null, apply: () => void): void {
    this.last = undefined
    // Installing a snapshot replaces the session table, and the store with it.
    const sessions = Object.values(service).find((field) => field instanceof Sessions)
    if (request && sessions) this.last = this.execute(sessions, request, apply)
    else apply()
  }

  private execute(sessions: Sessions, request: Request, apply: () => void): Execution {
    if (this.isNew(sessions)) this.watch(sessions)
    const whole = { wasCalled: false, hasChanged: false }
    this.own = { ...whole }
    this.result = undefined as typeof this.result
    this.measure(sessions.store, whole, apply)
    // If the request bypassed `executeEntry`, we can't tell its work from the rest.
    const { wasCalled, hasChanged } = this.result ? this.own : whole
    const execution: Execution = {
      effect: hasChanged ? 'changed' : wasCalled ? 'unchanged' : 'skipped',
      result: this.result?.kind,
    }
    if (!('session' in request) || !Array.isArray(request.session)) return execution
    const [client, sequence] = request.session
    const operation = { client, sequence, fingerprint: fingerprint(request) }
    return { ...execution, operation }
  }

  /**
   * A request's own work is `executeEntry`, and any call that passes it to the store.
   * Even for a retry, other work may use the store, such as serving reads or expiry.
   */
  private watch(sessions: Sessions): void {
    const { store } = sessions
    intercept(sessions, 'executeEntry', (call) => {
      const result = this.measure(store, this.own, call)
      this.result = Object(result)
      return result
    })
    for (const name of methodsOf(store)) {
      intercept(store, name, (call, [operation]) => {
        const counted = () => {
          this.calls += 1
          const result = call()
          if (Object(result).kind === 'changed') this.writes += 1
          return result
        }
        const isRequest = Object(operation).session !== undefined
        return isRequest ? this.measure(store, this.own, counted) : counted()
      })
    }
  }

  /** A change is a counted write, or a field of the store with a new value or size. */
  private measure(store: object, activity: Activity, work: () => unknown): unknown {
    for (const field of Object.values(store)) {
      if (typeof field?.set !== 'function' || !this.isNew(field)) continue
      intercept(field, 'set', (call) => {
        this.writes += 1
        return call()
      })
    }
    const { calls, writes } = this
    const before = outlineOf(store)
    const result = work()
    const isSame = outlineOf(store).every((each, at) => Object.is(each, before[at]))
    activity.wasCalled ||= this.calls > calls
    activity.hasChanged ||= this.writes > writes || !isSame
    return result
  }

  private isNew(target: object): boolean {
    if (this.watched.has(target)) return false
    this.watched.add(target)
    return true
  }
}

function outlineOf(store: object): unknown[] {
  const fields = Object.values(store)
  return [...fields, ...fields.map((field) => field?.size ?? field?.length)]
}

function methodsOf(store: object): string[] {
  const prototype = Object.getPrototypeOf(store)
  const owner = prototype === Object.prototype ? store : prototype
  return Object.getOwnPropertyNames(owner).filter((name) => name !== 'constructor')
}

/** Routes one object's calls to a method through `around`, if it has that method. */
function intercept(
  target: object,
  name: string,
  around: (call: () => unknown, args: unknown[]) => unknown,
): void {
  let owner: object | null = target
  while (owner && !Object.hasOwn(owner, name)) owner = Object.getPrototypeOf(owner)
  // By descriptor, so that no getter runs.
  const method: Method = owner && Object.getOwnPropertyDescriptor(owner, name)?.value
  if (typeof method !== 'function') return
  function value(this: unknown, ...args: unknown[]) {
    return around(() => method.apply(this, args), args)
  }
  Reflect.defineProperty(target, name, { value, writable: true, configurable: true })
}
