/**
 * One incarnation of a server, from startup to its next crash. It runs the part's real
 * code with fake dependencies, so that nothing happens unless the model checker chooses
 * it: the clock is stopped, a timer only joins a list, and a message is only recorded.
 *
 * A callback is identified by its source code. That is exact only for the code that
 * copy-safety.ts lists; for any other, replayed-server.ts also compares past inputs.
 */
import { silentLogger } from '../../base/testlog/logger.ts'
import { handleRequest } from '../simulator/handlers.ts'
import { deepCopy } from '../simulator/network.ts'
import type { Disk, Part, Server, ServerDependencies } from '../simulator/part.ts'
import { getPeerClass } from '../simulator/peer.ts'
import type { ServerView } from '../simulator/view.ts'
import { withWriteHooks } from '../simulator/write-hooks.ts'
import { type EffectRecorder, type ModelMessage, ModelTimer } from './effects.ts'
import type { Interner } from './interner.ts'
import { classifyTimer, TIMING } from './timing.ts'

/** What all the incarnations of a server share. */
export interface ServerContext {
  readonly part: Part
  readonly id: number
  /** The IDs of all servers. */
  readonly ids: readonly number[]
  readonly disk: Disk | null
  readonly interner: Interner
  /** Each event has its own recorder. */
  readonly currentRecorder: () => EffectRecorder
  /** The result of every `random()` call; 0 by default. */
  readonly random?: number
  readonly onClockRead?: () => void
}

export class Incarnation {
  readonly number: number
  readonly server: Server
  readonly view: ServerView
  /** The pending timers, in the order they were set. */
  readonly timers: ModelTimer[] = []
  /** Everything that an event can change is reachable from here. */
  readonly mutableState: object
  private readonly context: ServerContext
  private readonly dependencies: ReadonlySet<unknown>

  /** Builds the server, without calling `start`. */
  constructor(context: ServerContext, number: number) {
    this.context = context
    this.number = number
    const dependencies = this.createDependencies()
    this.dependencies = new Set(Object.values(dependencies))
    this.server = context.part.build(dependencies)
    this.view = context.part.view(this.server)
    this.mutableState = { server: this.server, timers: this.timers, disk: context.disk }
  }

  /** Whether a checkpoint can skip a value, because it's a dependency or a timer. */
  isConstant(value: object): boolean {
    return this.dependencies.has(value) || value instanceof ModelTimer
  }

  /** The objects that the server keeps for a peer, in any map that is keyed by peer ID. */
  peerObjects(peerId: number): object[] {
    const maps = Object.values(this.server).filter((value) => value instanceof Map)
    const values: unknown[] = maps.map((map) => map.get(peerId))
    return values.filter((value) => typeof value === 'object' && value !== null)
  }

  /** Passes a request to its RPC handler, or a reply to its caller's callback. */
  deliver(message: ModelMessage): void {
    const { kind, method, args, onReply } = message
    if (kind === 'reply') {
      onReply?.(args)
      return
    }
    // A handler either returns its reply, or returns nothing and calls `reply` later.
    const reply = (result: unknown) => this.sendReply(message, result)
    reply(handleRequest(this.context.part, this.server, method, args, reply))
  }

  private sendReply(request: ModelMessage, result: unknown): void {
    if (!result) return
    // A caller that has crashed has forgotten its request, and would drop the reply.
    if (!request.onReply) return
    const { from, to, internedId } = request
    const args = result as ModelMessage['args']
    // Equal replies to different requests have different effects.
    this.send({ ...request, kind: 'reply', from: to, to: from, args }, `${internedId}`)
  }

  private sendRequest(
    call: Pick<ModelMessage, 'from' | 'to' | 'method' | 'args' | 'onReply'>,
  ): void {
    const peerObjects = this.peerObjects(call.to)
    // Equal requests have different effects if their callbacks' source code differs.
    this.send(
      { ...call, kind: 'request', callerIncarnation: this.number, peerObjects },
      `${call.onReply}`,
    )
  }

  /** @param extraKey what else its effect depends on, besides its contents. */
  private send(message: Omit<ModelMessage, 'internedId'>, extraKey: string): void {
    const { interner, currentRecorder } = this.context
    const { from, to, method, kind } = message
    // Frozen, because the same message is delivered in many states.
    const args = deepFreeze(deepCopy(message.args))
    const text = `${from}>${to} ${method} ${kind} ${JSON.stringify(args)} ${extraKey}`
    currentRecorder().sent.push({ ...message, args, internedId: interner.of(text) })
  }

  private createDependencies(): ServerDependencies {
    const { part, id, ids, disk, currentRecorder } = this.context
    const Peer = getPeerClass(part.rpcs)
    const router: ConstructorParameters<typeof Peer>[0] = {
      call: (from, to, method, args, onReply) =>
        this.sendRequest({ from, to, method, args, onReply }),
    }
    const onWriteBoundary = () => currentRecorder().onWriteBoundary()
    const storage = disk && withWriteHooks(disk, onWriteBoundary, onWriteBoundary)
    // Each part declares its own types for peers and storage, hence the casts.
    const peerTo = (to: number) => new Peer(router, id, to) as never
    return {
      id,
      peers: ids.filter((to) => to !== id).map(peerTo),
      members: ids,
      peerTo,
      clock: this.createClock(),
      random: () => this.context.random ?? 0,
      logger: silentLogger,
      timing: TIMING,
      apply: (entry) => void currentRecorder().applied.push(entry),
      denied: () => {},
      storage: (storage ?? undefined) as never,
    }
  }

  /** Time doesn't advance: any pending timer can fire next. */
  private createClock(): ServerDependencies['clock'] {
    const { timers } = this
    const { interner, currentRecorder, onClockRead } = this.context
    return {
      now: () => {
        onClockRead?.()
        return 0
      },
      setTimeout: (callback, ms) => {
        const kind = classifyTimer(ms, TIMING.heartbeatInterval)
        // A `turn` timer has no delay, and may capture variables of the event that set it.
        const extraKey = kind === 'turn' ? currentRecorder().eventKey : ''
        const internedId = interner.of(`${kind} ${extraKey} ${callback}`)
        const timer = new ModelTimer(kind, callback, internedId)
        timers.push(timer)
        return timer
      },
      clearTimeout: (timer) => {
        const index = timers.indexOf(timer as ModelTimer)
        if (index !== -1) timers.splice(index, 1)
      },
    }
  }
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  for (const field of Object.values(value)) deepFreeze(field)
  return Object.freeze(value)
}
