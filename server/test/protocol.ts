/** Has the compiler compare the types of the HTTP API with each part's. */
import type * as kv4 from '../../part4/src/kv.ts'
import type * as kv5 from '../../part5/src/kv.ts'
import type * as sessions5 from '../../part5/src/sessions.ts'
import type * as kv6 from '../../part6/src/kv.ts'
import type * as sessions6 from '../../part6/src/sessions.ts'
import type * as kv7 from '../../part7/src/kv.ts'
import type * as sessions7 from '../../part7/src/sessions.ts'
import type {
  Operation,
  OperationNumber,
  Result,
  SessionRequest,
} from '../src/protocol.ts'

type Fits<_Narrow extends Wide, Wide> = true

/** Leaves out the kinds that a reader has added. */
type Known<Each> = Extract<Each, { readonly kind: Result['kind'] }>
type NumberedWrite = Exclude<Operation, { op: 'get' | 'list' }> & {
  readonly session: OperationNumber
}

/** A part accepts whatever a route builds. */
export type Requests = [
  Fits<Operation, kv4.Operation>,
  Fits<Operation, kv5.Operation>,
  Fits<Operation, kv6.Operation>,
  Fits<Operation, kv7.Operation>,
  Fits<SessionRequest | NumberedWrite, sessions5.Request>,
  Fits<SessionRequest | NumberedWrite, sessions6.Request>,
  Fits<SessionRequest | NumberedWrite, sessions7.Request>,
]

/** A part's results have the fields that the replies use. */
export type Results = [
  Fits<Known<kv4.Result>, Result>,
  Fits<Known<sessions5.Result>, Result>,
  Fits<Known<sessions6.Result>, Result>,
  Fits<Known<sessions7.Result>, Result>,
]
