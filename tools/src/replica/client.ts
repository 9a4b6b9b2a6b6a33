/** A replica's `submit` and `read`. Part 7's client does the sessions and the retries. */
import {
  KeyValueClient,
  NotDone,
  type Transport,
  UnknownOutcome,
} from '../../../part7/src/client.ts'
import { realClock } from '../../../part7/src/operation/transport.ts'
import { CallQueue } from './call-queue.ts'
import { decode, encode, encodeCommand } from './encoding.ts'
import { ApplyError, discardIfPromise } from './machine.ts'
import { READ_BARRIER, toOperation, toOutcome } from './machine-store.ts'

export const STOPPED = 'this replica has stopped'

export class ReplicaClient<S, C, R> {
  private readonly client: KeyValueClient
  private readonly commands = new CallQueue()
  private readonly reads = new CallQueue()
  private readonly state: () => S
  private readonly signal: AbortSignal

  /** @param signal fires when the replica stops. Later calls reject with its reason. */
  constructor(transport: Transport, state: () => S, signal: AbortSignal) {
    this.client = new KeyValueClient({
      // It redirects the client to the leader, so there is nothing to discover.
      servers: ['this server'],
      transport: { send: (...args) => transport.send(...args) },
      clock: realClock,
      random: Math.random,
    })
    this.state = state
    this.signal = signal
  }

  readonly submit = async (command: C): Promise<R> => {
    const { signal } = this
    signal.throwIfAborted()
    const text = encodeCommand(command)
    const result = await this.commands
      .run(text.length, () => this.client.execute(toOperation(text), { signal }))
      .catch((error) => {
        if (!signal.aborted) throw error
        throw error instanceof UnknownOutcome
          ? new UnknownOutcome(STOPPED)
          : signal.reason
      })
    const outcome = toOutcome(result)
    if ('error' in outcome) throw new ApplyError(outcome.error)
    return decode(outcome.result) as R
  }

  readonly read = async <T>(query: (state: Readonly<S>) => T): Promise<T> => {
    const { signal } = this
    if (typeof query !== 'function')
      throw new TypeError('`read` takes a function, such as (state) => state.count')
    await this.reads
      .run(0, () => this.client.execute(READ_BARRIER, { signal }))
      .catch((error) => {
        signal.throwIfAborted()
        // A read has no effect to be unsure of.
        throw error instanceof UnknownOutcome
          ? new NotDone('no leader confirmed the read in time')
          : error
      })
    const result = query(this.state())
    if (discardIfPromise(result)) throw new TypeError('a query must be synchronous')
    return decode(encode(result, 'result')) as T
  }
}
