/** `raft-tutorial/replica`: a part 7 server in your program, running your state machine. */
import './own-fetch.ts'
import { AsyncResource } from 'node:async_hooks'
import { EventEmitter, once, setMaxListeners } from 'node:events'
import { NotDone } from '../../../../part7/src/client.ts'
import { realClock } from '../../../../server/src/http/transport.ts'
import { startServer } from '../../../../server/src/part7/node/serve.ts'
import { Monitors } from './checks/monitors.ts'
import { Trust } from './checks/trust.ts'
import { checkQuery, ReplicaClient, STOPPED } from './client.ts'
import { translateLogLine } from './log-lines.ts'
import { checkMachine, type Machine } from './machine.ts'
import {
  isCommand,
  MachineStore,
  STORE_LABELS,
  type StoreEvents,
} from './machine-store.ts'
import { toServeOptions, watchSignals } from './options.ts'
import { Queries } from './queries.ts'
import { stampsFor } from './stamp.ts'
import { ReplicaTransport } from './transport.ts'
import { encode, machineId } from './values/encoding.ts'
import { Warnings } from './warnings.ts'
import { watch } from './watch.ts'
import { WorkQueue } from './work-queue.ts'

export { NotDone, UnknownOutcome } from '../../../../part7/src/client.ts'
export { ApplyError, type Machine } from './machine.ts'

export interface Replica<S extends object = object, C = unknown, R = unknown> {
  /**
   * Applies a command once, through the leader, and returns a copy of `apply`'s result.
   *
   * @throws NotDone if it never takes effect, UnknownOutcome if it may, or ApplyError.
   */
  submit(command: C): Promise<R>
  /** A linearizable read, which returns a copy. The query must not change the state. */
  read<T>(query: (state: Readonly<S>) => T): Promise<T>
  /**
   * Yields a copy of the query's result, first as `read` would, and then whenever it
   * differs. A slow loop gets only the latest. `stop` and the signal end the loop.
   */
  watch<T>(
    query: (state: Readonly<S>) => T,
    options?: { readonly signal?: AbortSignal | undefined },
  ): AsyncIterable<T>
  /** Logs a state check, transfers leadership, closes the ports and unlocks the directory. */
  stop(): Promise<void>
  /** Resolves after `stop` or this server's removal, and rejects on a fatal error. */
  readonly stopped: Promise<void>
}

/** The replicas of one process share its event loop, so their pauses would add up. */
const work = new WorkQueue(realClock)

/** Starts one server. Resolves once it listens, which is before there is a leader. */
export async function startReplica<S extends object, C, R>(
  machine: Machine<S, C, R>,
  options: {
    readonly id: number
    /** Every server, as `ID=HOST:RAFT_PORT/HTTP_PORT,…`. */
    readonly cluster: string
    /** This server's own directory, created if it's missing. */
    readonly data: string
    /** In ms; [150, 300] by default. */
    readonly electionTimeout?: readonly [min: number, max: number] | undefined
    /** The host to bind to, if it differs from the one in `cluster`. */
    readonly listen?: string | undefined
    /** Paths of PEM files. Required outside loopback, unless `insecure` is set. */
    readonly tls?:
      | { readonly ca: string; readonly cert: string; readonly key: string }
      | undefined
    readonly insecure?: boolean | undefined
    /** For one run: serves from this state, even if the checks find it wrong. */
    readonly acceptState?: boolean | undefined
    /** The web origins whose pages may use the HTTP API, as `serve --allow-origin`. */
    readonly allowOrigin?: string | readonly string[] | undefined
    /** Receives role changes, warnings and errors. */
    readonly log?: ((line: string) => void) | undefined
  },
): Promise<Replica<S, C, R>> {
  checkMachine(machine)
  const initial = encode(machine.initial, 'initial')
  const { acceptState, ...serveOptions } = toServeOptions(options)
  const controller = new AbortController()
  const { signal } = controller
  const events: StoreEvents = new EventEmitter()
  // Each call and each watcher listens, and Node would print a warning.
  setMaxListeners(0, signal, events)
  const warnings = new Warnings(serveOptions.id, serveOptions.logger)
  const trust = new Trust(serveOptions.id, acceptState)
  // Otherwise `apply` would run in the async context of some unrelated call.
  const owner = new AsyncResource('RaftReplica')
  const stopping = once(signal, 'abort')
  const requestStop = () => controller.abort(new NotDone(STOPPED))
  let failure: Error | null = null
  const onFatal = (error: Error) => {
    failure ??= error
    serveOptions.logger.fatal(error.message)
    controller.abort(error)
  }
  const server = await startServer({
    ...serveOptions,
    onRemoved() {
      serveOptions.logger.info('removed from the cluster; stopping')
      requestStop()
    },
    onRejected: onFatal,
    embedding: {
      machine: machineId(machine),
      createStore: () => new MachineStore(machine, initial, events),
      translateLogLine: (line) => translateLogLine(line, STORE_LABELS),
      onFatal,
      onProblem: (kind, text) => warnings.emit(kind, text),
      whyNoResult(request) {
        const reason = isCommand(request) ? trust.whyNoResults() : null
        if (reason) monitors.passLeadershipOn()
        return reason
      },
      whyNoSnapshot: () => monitors.whyNoSnapshots(),
      whyNotReady: () => trust.whyNoResults(),
      schedule: (applyEntry) =>
        work.inTurn(() => owner.runInAsyncScope(applyEntry), onFatal),
      flush: () => work.finish(),
      onRestored() {
        trust.reset()
        events.emit('snapshot')
        events.emit('change')
      },
    },
  })
  const transport = new ReplicaTransport(server, serveOptions, warnings, onFatal)
  const state = () => (server.service.store as MachineStore).state as S
  const whyNoResults = () => (monitors.isCaughtUp ? trust.whyNoResults() : null)
  const local = { events, warnings, trust, signal, state, work, whyNoResults }
  const queries = new Queries({ ...local, hasWitness: () => monitors.check.hasWitness })
  const createStamp = stampsFor(machine.apply)
  const client = new ReplicaClient<S, C, R>(transport, {
    ...local,
    queries,
    createStamp,
  })
  const { submit, read, catchUp } = client
  const monitors: Monitors = new Monitors(
    { ...local, server, transport, catchUp, onFatal },
    serveOptions,
  )
  const closed = stopping.then(async () => {
    if (!failure) await monitors.logFinalCheck().catch(onFatal)
    if (!failure) await server.handOver().catch(onFatal)
    monitors.stop()
    await server.stop().catch(onFatal)
    await transport.close()
  })
  const stop = () => {
    requestStop()
    return closed
  }
  const stopped = closed.then(() => (failure ? Promise.reject(failure) : undefined))
  return {
    ...{ submit, read, stop, stopped },
    watch(query, options) {
      checkQuery(query, 'watch')
      return watch({
        ...{ events, catchUp, signals: [signal, ...watchSignals(options)] },
        runQuery: queries.watcher(query),
        failure: () => failure,
      })
    },
  }
}
