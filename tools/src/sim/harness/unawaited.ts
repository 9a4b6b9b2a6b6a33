/**
 * Detects a missing `await` in a scenario. Without it, the scenario's checks run too
 * early or never, and it may pass without testing anything.
 */
import { readOptionalText } from '../../base/cli/files/optional-file.ts'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'

interface Call {
  readonly method: string
  readonly promise: Promise<unknown>
  /** Its stack trace leads to the call. */
  readonly error: Error
  /** Whether the scenario read a field of the promise, taking it for its result. */
  isMisread: boolean
}

interface AwaitReport {
  /** For the first call that is still pending, was rejected, or was misread. */
  readonly error: Error | null
  /** For calls that completed in the background, which may be what the author meant. */
  readonly warnings: readonly string[]
}

/** The call, and the scenario's line if a helper makes the call. */
const CALLER_FRAMES = 2

/** The file and line of a stack frame. */
const STACK_FRAME_PATTERN = /(?:\(|at )(?:async )?(?:file:\/\/)?([^()]+):(\d+):\d+\)?$/

export class AwaitChecker {
  private readonly unawaited = new Set<Call>()

  /** @returns a stand-in for a harness or a client, whose async methods are watched. */
  watch<T extends object>(target: T): T {
    return new Proxy(target, {
      get: (_, key) => {
        const member: unknown = Reflect.get(target, key)
        if (typeof member !== 'function' || key === 'constructor') return member
        const wrapper = (...args: unknown[]): unknown => {
          const result = member.apply(target, args)
          if (result instanceof Promise) this.track(String(key), result, wrapper)
          return key === 'client' ? this.watch(result) : result
        }
        return wrapper
      },
    })
  }

  /**
   * @param hasFailed whether the scenario stopped early, perhaps on its way to an `await`.
   */
  async finish(hasFailed: boolean): Promise<AwaitReport> {
    const calls = [...this.unawaited]
    const missing = calls.filter((call) => isMissingAwait(call, hasFailed))
    const fulfilled = await Promise.all(
      missing.map(({ promise }) => isFulfilled(promise)),
    )
    const failed = missing.find(({ isMisread }, i) => isMisread || !fulfilled[i])
    if (!failed) return { error: null, warnings: missing.map(warningFor) }
    // Whatever the calls go on to throw is only a consequence.
    for (const { promise } of calls) promise.catch(() => {})
    return { error: failed.error, warnings: [] }
  }

  /**
   * `await` and `then` both read a promise's `constructor`. Watching for that, unlike
   * wrapping the promise, leaves the order of all microtasks as it is.
   */
  private track(method: string, promise: Promise<unknown>, caller: () => unknown): void {
    // This runs for every call, and Vitest's limit of 100 frames makes stacks expensive.
    const { stackTraceLimit } = Error
    Error.stackTraceLimit = 0
    const error = new Error(
      `${method}() returns a promise that the scenario never awaits; ` +
        'add "await", or "void" to let it run in the background',
    )
    Error.stackTraceLimit = CALLER_FRAMES
    Error.captureStackTrace(error, caller)
    Error.stackTraceLimit = stackTraceLimit
    const call = { method, promise, error, isMisread: false }
    this.unawaited.add(call)
    const get = (prototype: object, key: string | symbol): unknown => {
      if (key === 'constructor') this.unawaited.delete(call)
      else if (!(key in prototype)) call.isMisread = true
      return Reflect.get(prototype, key)
    }
    Object.setPrototypeOf(promise, new Proxy(Object.create(Promise.prototype), { get }))
  }
}

/** Each call in such a callback has its `await`, but nothing awaits the callback. */
export function findAsyncForEach(body: object): Error | null {
  if (!/^(?!.*\bvoid\s)(?!\s*\/\/).*\.forEach\(\s*async\b/m.test(`${body}`)) return null
  return new Error(
    'forEach does not await an async callback, so the scenario runs ahead of it; ' +
      'write "for (const id of ids) { await … }"',
  )
}

function isMissingAwait(
  { method, error, isMisread }: Call,
  hasFailed: boolean,
): boolean {
  const line = sourceLine(error)
  if (/\bvoid\s/.test(line)) return false
  const isStatement = /^\s*[\w.]+\(/.test(line) && !/,\s*$/.test(line)
  return !hasFailed || isMisread || (isStatement && line.includes(`.${method}(`))
}

/** Doesn't wait: the callbacks of a settled promise run before the `await` resumes. */
async function isFulfilled(promise: Promise<unknown>): Promise<boolean> {
  let fulfilled = false
  const onFulfilled = (): void => {
    fulfilled = true
  }
  promise.then(onFulfilled, () => {})
  await Promise.resolve()
  return fulfilled
}

function warningFor({ error }: Call): string {
  const { file, line } = callSite(error)
  return `warning: ${relativePath(ROOT, file)}:${line}: ${error.message}`
}

function callSite({ stack = '' }: Error): { file: string; line: number } {
  const [, file = '', line] = STACK_FRAME_PATTERN.exec(stack.split('\n')[1] ?? '') ?? []
  return { file, line: Number(line) }
}

function sourceLine(error: Error): string {
  const { file, line } = callSite(error)
  return readOptionalText(file).split('\n')[line - 1] ?? ''
}
