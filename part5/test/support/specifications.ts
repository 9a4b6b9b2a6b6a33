/**
 * What the operations that you add mean, for the linearizability checker. It knows ours
 * already. docs/extend.md has an example.
 */
import type { Store } from 'tools/simulator'
import type { Operation, Result } from '../../src/kv.ts'

/**
 * Does to `store` what the request should do, and returns the correct result. The checker
 * handles a result's `version`, and an `if` that is `{ version }` or `{ absent }` in a
 * request that has a `key`.
 *
 * @param observed the result that the client got, if any. Copy from it what you can't
 * predict.
 */
export type Specification<Request = Operation> = (
  store: Store,
  request: Request,
  observed: Result | undefined,
) => WithoutVersion<Result>

type WithoutVersion<Each> = Each extends unknown ? Omit<Each, 'version'> : never

type Specifications<Op extends Operation['op']> = {
  readonly [Name in Op]: Specification<Operation & { op: Name }>
}

/** One of these needs a specification only if you change it, as by adding a field. */
type BuiltIn = 'get' | 'put' | 'append' | 'delete' | 'list'

export const SPECIFICATIONS: Specifications<Exclude<Operation['op'], BuiltIn>> &
  Partial<Specifications<BuiltIn>> = {
  // One method for each operation.
}
