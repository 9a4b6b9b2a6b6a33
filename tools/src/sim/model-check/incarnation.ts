/**
 * One incarnation of a server, from startup to its next crash. Instead of running in a
 * simulation, it gets timers that fire when the model checker says so, and peers that
 * only record what is sent to them.
 */

import type { Rpc } from '../../base/testlog/event.ts'
import { silentLogger } from '../../base/testlog/logger.ts'
import { handleRequest } from '../simulator/handlers.ts'
import { PowerFailure } from '../simulator/machine.ts'
import { deepCopy } from '../simulator/network.ts'
import type { Disk, Part, Server, ServerDependencies } from '../simulator/part.ts'
import { getPeerClass } from '../simulator/peer.ts'
import type { AppliedEntry, ServerView } from '../simulator/view.ts'
import { withWriteHooks } from '../simulator/write-hooks.ts'
import type { Interner } from './interner.ts'
import { classifyTimer, TIMING, type TimerKind } from './timing.ts'

/** A timer that was set. Its incarnation tracks whether it is still pending. */
export class ModelTimer {
  readonly kind: TimerKind
  readonly callback: () => void
  /** An interned ID. Timers with the same ID have the same effect. */
  readonly name: number

  constructor(kind: TimerKind, callback: () => void, name: number) {
    this.kind = kind
    this.callback = callback
    this.name = name
  }
}

/** An immutable message in flight. */
export interface ModelMessage extends Omit<Rpc, 'id'> {
  /** The reply callback; null if the caller has crashed since. */
  readonly onReply: OnReply | null
  /** The incarnation that sent the request. */
  readonly life: number
  /**
   * The caller's per-peer objects at the time of sending, which `onReply` may capture.
   */
  readonly held: readonly object[]
  /**
   * An interned ID. Equal IDs behave alike if both or neither `held` is still current.
   */
  readonly name: number
  /** The original message, if this is a copy made when its sender crashed. */
  readonly before?: ModelMessage
  /** In a replay, identifies the sender's reply callback. */
  readonly callbackIndex?: number
}

type OnReply = (reply: unknown) => void

/** A power failure during an event, or between two events if the crash is the event. */
export interface CrashPoint {
  /** Which write boundary it happens at, from 0. Each write has one before and after. */
  readonly moment: number
  /** How much unsynced data reaches the disk, as an index into `FLUSHED_FRACTIONS`. */
  readonly luck: number
}

/** Fractions that make a disk keep zero, one, two or all of three unsynced records. */
export const FLUSHED_FRACTIONS = [0, 0.34, 0.67, 0.999] as const

/** Collects an event's effects while it runs. */
export class EffectRecorder {
  readonly sent: ModelMessage[] = []
  readonly applied: AppliedEntry[] = []
  /** The number of possible crash points so far: one before and one after each write. */
  moments = 0
  /** Identifies the event, to distinguish its effects from those of other events. */
  readonly cause: string
  readonly crash: CrashPoint | null

  constructor(cause: string, crash: CrashPoint | null) {
    this.cause = cause
    this.crash = crash
  }

  passMoment(): void {
    const shouldCrash = this.crash?.moment === this.moments
    this.moments += 1
    if (shouldCrash) throw new PowerFailure()
  }
}

/** Everything that is shared by all incarnations of a server. */
export interface ServerContext {
  readonly part: Part
  readonly id: number
  /** The IDs of all servers. */
  readonly ids: readonly number[]
  readonly disk: Disk | null
  readonly names: Interner
  /** Returns the recorder for the current event. */
  readonly draft: () => EffectRecorder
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
  /** The root of all mutable state. */
  readonly all: object
  private readonly context: ServerContext
  private readonly injectedValues: ReadonlySet<unknown>

  /** Builds the server, without calling `start`. */
  constructor(context: ServerContext, number: number) {
    this.context = context
    this.number = number
    const dependencies = this.createDependencies()
    this.injectedValues = new Set(Object.values(dependencies))
    this.server = context.part.build(dependencies)
    this.view = context.part.view(this.server)
    this.all = { server: this.server, timers: this.timers, disk: context.disk }
  }

  /** Whether a value is an injected dependency or a timer, which never change. */
  isConstant(value: object): boolean {
    return this.injectedValues.has(value) || value instanceof ModelTimer
  }

  /** The objects that the server holds for a peer, in any of its maps. */
  heldFor(peer: number): object[] {
    const maps = Object.values(this.server).filter((value) => value instanceof Map)
    const values: unknown[] = maps.map((map) => map.get(peer))
    return values.filter((value) => typeof value === 'object' && value !== null)
  }

  /** Delivers a message. */
  take(message: ModelMessage): void {
    const { kind, method, args, from, to, onReply, name } = message
    if (kind === 'reply') {
      onReply?.(args)
      return
    }
    const reply = (result: unknown): void => {
      // Don't reply to a caller that has crashed and forgotten its request.
      if (!result || !onReply) return
      const response = {
        kind: 'reply',
        from: to,
        to: from,
        args: result,
      } as ModelMessage
      this.send({ ...message, ...response }, `${name}`)
    }
    reply(handleRequest(this.context.part, this.server, method, args, reply))
  }

  /** @param discriminator distinguishes messages that have the same contents. */
  private send(message: Omit<ModelMessage, 'name'>, discriminator: string): void {
    const { names, draft } = this.context
    const { from, to, method, kind } = message
    // Frozen, because the same message is delivered in many states.
    const args = deepFreeze(deepCopy(message.args))
    const text = `${from}>${to} ${method} ${kind} ${JSON.stringify(args)} ${discriminator}`
    draft().sent.push({ ...message, args, name: names.of(text) })
  }

  private createDependencies(): ServerDependencies {
    const { part, id, ids, disk, draft } = this.context
    const call = (
      from: number,
      to: number,
      method: string,
      args: Rpc['args'],
      onReply: OnReply,
    ) => {
      const peerObjects = this.heldFor(to)
      const incarnation = this.number
      const request = {
        method,
        kind: 'request',
        from,
        to,
        args,
        onReply,
        life: incarnation,
        held: peerObjects,
      }
      this.send(request as Omit<ModelMessage, 'name'>, `${onReply}`)
    }
    const Peer = getPeerClass(part.rpcs)
    const peerTo = (to: number) => new Peer({ call }, id, to) as never
    const onWriteBoundary = () => draft().passMoment()
    return {
      id,
      peers: ids.filter((to) => to !== id).map(peerTo),
      members: ids,
      peerTo,
      clock: this.createClock(),
      random: () => this.context.random ?? 0,
      logger: silentLogger,
      timing: TIMING,
      apply: (entry) => void draft().applied.push(entry),
      denied: () => {},
      storage: (disk
        ? withWriteHooks(disk, onWriteBoundary, onWriteBoundary)
        : undefined) as never,
    }
  }

  /** Time doesn't advance: any pending timer can fire next. */
  private createClock(): ServerDependencies['clock'] {
    const { timers } = this
    const { names, draft } = this.context
    return {
      now: () => {
        this.context.onClockRead?.()
        return 0
      },
      setTimeout: (callback, ms) => {
        const kind = classifyTimer(ms, TIMING.heartbeatInterval)
        // A zero-delay callback may capture the event that scheduled it.
        const cause = kind === 'turn' ? draft().cause : ''
        const timer = new ModelTimer(
          kind,
          callback,
          names.of(`${kind} ${cause} ${callback}`),
        )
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
