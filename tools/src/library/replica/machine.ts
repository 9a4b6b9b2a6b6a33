/** The state machine that a program brings. */

export interface Machine<S extends object, C, R> {
  /** Stored with the data, so that no other machine opens it. */
  readonly name: string
  /** Plain data, including Map, Set, Date and BigInt. It is copied, never changed. */
  readonly initial: S
  /** Changes `state` in place. It must be synchronous and deterministic. */
  apply(state: S, command: C): R
}

export type AnyMachine = Machine<object, unknown, unknown>

/** The command ran, but `apply` threw or its result can't be stored. Nothing rolls back. */
export class ApplyError extends Error {
  override readonly name = 'ApplyError'
}

const MAX_NAME_LENGTH = 100

export const MUST_BE_SYNCHRONOUS =
  '`apply` must be synchronous; do async work before `submit`, and put its outcome in ' +
  'the command'

/** @throws TypeError */
export function checkMachine(machine: AnyMachine): void {
  const { name, initial, apply } = machine ?? {}
  const isText = typeof name === 'string' && name.isWellFormed()
  if (!isText || name === '' || name.length > MAX_NAME_LENGTH)
    throw new TypeError(
      `a machine needs a \`name\` of 1 to ${MAX_NAME_LENGTH} characters`,
    )
  if (typeof initial !== 'object' || initial === null) {
    throw new TypeError(
      '`initial` must be an object, such as { count: 0 }, for `apply` to change in place',
    )
  }
  if (typeof apply !== 'function') throw new TypeError('`apply` must be a function')
  if (/Async|Generator/.test(apply.constructor.name))
    throw new TypeError(MUST_BE_SYNCHRONOUS)
}

/** Whether a callback returned a promise. If so, its rejection won't end the process. */
export function discardIfPromise(value: unknown): boolean {
  if (typeof (value as PromiseLike<unknown> | null)?.then !== 'function') return false
  Promise.resolve(value).catch(() => {})
  return true
}
