/**
 * A server from its start to its next crash. In place of a world, it has timers that
 * fire when the search decides, and peers that take messages and deliver none.
 */
import { withWrites } from '../lab/disk.ts'
import { PowerFailure } from '../lab/machine.ts'
import { copyOf } from '../lab/network.ts'
import type { Disk, Part, Server, Surroundings } from '../lab/part.ts'
import { peerClassOf } from '../lab/peer.ts'
import type { AppliedEntry, View } from '../lab/view.ts'
import type { Rpc } from '../testlog/event.ts'
import { silentLogger } from '../testlog/logger.ts'
import type { Names } from './names.ts'
import { kindOfTimer, TIMING, type TimerKind } from './timing.ts'

/** A timer that was set. Whether it still runs is noted in the life of its server. */
export class Timer {
  readonly kind: TimerKind
  readonly callback: () => void
  /** Timers with the same name have the same effect. */
  readonly name: number

  constructor(kind: TimerKind, callback: () => void, name: number) {
    this.kind = kind
    this.callback = callback
    this.name = name
  }
}

/** A message on its way. Never changes. */
export interface Message extends Omit<Rpc, 'id'> {
  /** Takes the answer; null when the server that asked has crashed since. */
  readonly onReply: OnReply | null
  /** The life in which the request was sent. */
  readonly life: number
  /** Objects that the asker held for its peer then: `onReply` may refer to them. */
  readonly held: readonly object[]
  /** Messages with equal names act alike, if both or neither `held` is still held. */
  readonly name: number
  /** The same message as it was before the asking server crashed. */
  readonly before?: Message
  /** In a replay, identifies the sender's reply callback. */
  readonly callbackIndex?: number
}

type OnReply = (reply: unknown) => void

/** A loss of power: during an event, or between two if the crash is an event itself. */
export interface Crash {
  /** The moment before or after a write, counted from 0. */
  readonly moment: number
  /** How much of the unsynced data reached the disk anyway: an index of `LUCK`. */
  readonly luck: number
}

/** Chances that make a disk write none, one, two or all of three records. */
export const LUCK = [0, 0.34, 0.67, 0.999] as const

/** Collects the effects of an event while it happens. */
export class Draft {
  readonly sent: Message[] = []
  readonly applied: AppliedEntry[] = []
  /** The number of moments at which power could be lost: before and after each write. */
  moments = 0
  /** Names the event, so that its effects can be told from those of other events. */
  readonly cause: string
  readonly crash: Crash | null

  constructor(cause: string, crash: Crash | null) {
    this.cause = cause
    this.crash = crash
  }

  passMoment(): void {
    const isLast = this.crash?.moment === this.moments
    this.moments += 1
    if (isLast) throw new PowerFailure()
  }
}

/** Everything that stays the same from life to life. */
export interface Place {
  readonly part: Part
  readonly id: number
  /** The ids of all servers. */
  readonly ids: readonly number[]
  readonly disk: Disk | null
  readonly names: Names
  /** The draft of the current event. */
  readonly draft: () => Draft
  /** The result of every `random()` call; 0 by default. */
  readonly random?: number
  readonly onClockRead?: () => void
}

export class Life {
  readonly number: number
  readonly server: Server
  readonly view: View
  /** The running timers, in the order in which they were set. */
  readonly timers: Timer[] = []
  /** Everything that can change. */
  readonly all: object
  private readonly place: Place
  private readonly given: ReadonlySet<unknown>

  /** Builds the server, without calling `start`. */
  constructor(place: Place, number: number) {
    this.place = place
    this.number = number
    const surroundings = this.surroundings()
    this.given = new Set(Object.values(surroundings))
    this.server = place.part.build(surroundings)
    this.view = place.part.view(this.server)
    this.all = { server: this.server, timers: this.timers, disk: place.disk }
  }

  /** Whether a value was given to the server or is a timer: these never change. */
  isConstant(value: object): boolean {
    return this.given.has(value) || value instanceof Timer
  }

  /** The objects that the server holds for a peer, in any of its maps. */
  heldFor(peer: number): object[] {
    const maps = Object.values(this.server).filter((value) => value instanceof Map)
    const values: unknown[] = maps.map((map) => map.get(peer))
    return values.filter((value) => typeof value === 'object' && value !== null)
  }

  /** A message arrives. */
  take(message: Message): void {
    const { kind, method, args, from, to, onReply, name } = message
    if (kind === 'reply') {
      onReply?.(args)
      return
    }
    const handlers = this.server as unknown as Record<string, Handler>
    const answer = handlers[this.place.part.rpcs[method] ?? '']?.(args)
    // A server that has crashed no longer knows that it asked.
    if (!answer || !onReply) return
    this.send({ ...message, kind: 'reply', from: to, to: from, args: answer }, `${name}`)
  }

  /** @param about distinguishes the message from others with the same contents. */
  private send(message: Omit<Message, 'name'>, about: string): void {
    const { names, draft } = this.place
    const { from, to, method, kind } = message
    // Frozen, since the message can arrive in many states.
    const args = frozen(copyOf(message.args))
    const text = `${from}>${to} ${method} ${kind} ${JSON.stringify(args)} ${about}`
    draft().sent.push({ ...message, args, name: names.of(text) })
  }

  private surroundings(): Surroundings {
    const { part, id, ids, disk, draft } = this.place
    const call = (
      from: number,
      to: number,
      method: string,
      args: Rpc['args'],
      onReply: OnReply,
    ) => {
      const held = this.heldFor(to)
      const life = this.number
      const request = { method, kind: 'request', from, to, args, onReply, life, held }
      this.send(request as Omit<Message, 'name'>, `${onReply}`)
    }
    const Peer = peerClassOf(part.rpcs)
    const peerTo = (to: number) => new Peer({ call }, id, to) as never
    const moment = () => draft().passMoment()
    return {
      id,
      peers: ids.filter((to) => to !== id).map(peerTo),
      members: ids,
      peerTo,
      clock: this.clock(),
      random: () => this.place.random ?? 0,
      logger: silentLogger,
      timing: TIMING,
      apply: (entry) => void draft().applied.push(entry),
      denied: () => {},
      storage: (disk ? withWrites(disk, moment, moment) : undefined) as never,
    }
  }

  /** No time passes: any running timer can be the next to fire. */
  private clock(): Surroundings['clock'] {
    const { timers } = this
    const { names, draft } = this.place
    return {
      now: () => {
        this.place.onClockRead?.()
        return 0
      },
      setTimeout: (callback, ms) => {
        const kind = kindOfTimer(ms, TIMING.heartbeatInterval)
        // The callback at the end of a turn may refer to the event that began it.
        const cause = kind === 'turn' ? draft().cause : ''
        const timer = new Timer(kind, callback, names.of(`${kind} ${cause} ${callback}`))
        timers.push(timer)
        return timer
      },
      clearTimeout: (timer) => {
        const at = timers.indexOf(timer as Timer)
        if (at !== -1) timers.splice(at, 1)
      },
    }
  }
}

type Handler = (args: unknown) => Rpc['args'] | null

function frozen<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  for (const field of Object.values(value)) frozen(field)
  return Object.freeze(value)
}
