/** A replica's `submit` and `read`. Part 7's client does the sessions and the retries. */
import { setImmediate } from 'node:timers/promises'
import {
  KeyValueClient,
  NotDone,
  type Transport,
  UnknownOutcome,
} from '../../../../part7/src/client.ts'
import { realClock } from '../../../../server/src/http/transport.ts'
import { CallQueue } from './call-queue.ts'
import { ApplyError } from './machine.ts'
import {
  READ_BARRIER,
  type StoreEvents,
  toOperation,
  toOutcome,
} from './machine-store.ts'
import type { Queries, Query } from './queries.ts'
import { decode, encodeCommand } from './values/encoding.ts'

export const STOPPED = 'this replica has stopped'

export interface LocalState<S> {
  readonly queries: Queries<S>
  readonly createStamp: () => string
  readonly events: StoreEvents
  /** Why the state is wrong, or null. */
  readonly whyNoResults: () => string | null
  /** Fires when the replica stops. Later calls reject with its reason. */
  readonly signal: AbortSignal
}

export class ReplicaClient<S, C, R> {
  private readonly client: KeyValueClient
  private readonly commands = new CallQueue()
  private readonly reads = new CallQueue()
  private readonly local: LocalState<S>

  constructor(transport: Transport, local: LocalState<S>) {
    this.client = new KeyValueClient({
      // It redirects the client to the leader, so there is nothing to discover.
      servers: ['this server'],
      transport: {
        // A state can turn out to be wrong between two attempts at a command.
        send(address, request, options) {
          const reason = request === READ_BARRIER ? null : local.whyNoResults()
          if (!reason) return transport.send(address, request, options)
          return Promise.resolve({
            outcome: 'not done',
            reason,
            leader: null,
            isFinal: true,
          })
        },
      },
      clock: realClock,
      random: Math.random,
    })
    this.local = local
  }

  readonly submit = (command: C): Promise<R> => this.execute(command).catch(rejectLater)

  readonly read = <T>(query: Query<S, T>): Promise<T> =>
    this.query(query).catch(rejectLater)

  /** Resolves after one linearizable read, however long that takes, or on the signal. */
  readonly catchUp = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      if (await this.awaitBarrier(signal).catch(() => null)) return
    }
  }

  private async awaitBarrier(signal: AbortSignal): Promise<true> {
    await this.client.execute(READ_BARRIER, { signal })
    this.local.events.emit('read')
    return true
  }

  private async execute(command: C): Promise<R> {
    const { signal, createStamp } = this.local
    signal.throwIfAborted()
    const text = encodeCommand(command)
    const result = await this.commands
      .run(text.length, () =>
        this.client.execute(toOperation(text, createStamp()), { signal }),
      )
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

  private async query<T>(query: Query<S, T>): Promise<T> {
    const { signal } = this.local
    checkQuery(query, 'read')
    await this.reads
      .run(0, () => this.awaitBarrier(signal))
      .catch((error) => {
        signal.throwIfAborted()
        // A read has no effect to be unsure of.
        throw error instanceof UnknownOutcome
          ? new NotDone('no leader confirmed the read in time')
          : error
      })
    return decode(await this.local.queries.read(query)) as T
  }
}

/** @throws TypeError */
export function checkQuery(query: unknown, method: 'read' | 'watch'): void {
  if (typeof query !== 'function')
    throw new TypeError(`\`${method}\` takes a function, such as (state) => state.count`)
}

/** A caller that retries in a loop would otherwise never let a timer or a socket run. */
async function rejectLater(error: unknown): Promise<never> {
  await setImmediate()
  throw error
}
