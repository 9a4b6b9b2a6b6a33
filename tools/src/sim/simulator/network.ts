import type { Rpc } from '../../base/testlog/event.ts'
import type { Clock } from './clock.ts'
import { jsonLength, SlowLink, type Transport } from './costs.ts'
import { type Random, uniform } from './random.ts'

/**
 * The faults of an unreliable network. Probabilities are from 0 to 1; times are in ms.
 */
export interface NetworkFaults {
  readonly loss: number
  readonly duplication: number
  readonly longDelay: number
  readonly longDelayMs: readonly [min: number, max: number]
}

export const RELIABLE: NetworkFaults = {
  loss: 0,
  duplication: 0,
  longDelay: 0,
  longDelayMs: [0, 0],
}

/** Long delays can reorder messages by more than an election timeout. */
export const UNRELIABLE: NetworkFaults = {
  loss: 0.1,
  duplication: 0.1,
  longDelay: 0.1,
  longDelayMs: [10, 400],
}

/**
 * The effect of RAFT_UNRELIABLE_RPC, as in the Go original: 10% of calls are lost and
 * 10% are delayed. A call is two messages, so each gets half the probability.
 */
export const UNRELIABLE_RPC: NetworkFaults = {
  loss: 0.05,
  duplication: 0,
  longDelay: 0.05,
  longDelayMs: [75, 75],
}

/** The default range of simulated message latency. */
const LATENCY_MS = [1, 5] as const

type OnArrival = (args: Rpc['args']) => void

/** Changes the fate of a message that has departed, but not yet arrived. */
export interface Flight {
  drop(): void
  arriveIn(ms: number): void
}

export type OnTravel = (rpc: Rpc, delayMs: number, flight: Flight) => void

/**
 * The network between the servers. Every request and reply passes through it, whether
 * simulated or sent over real sockets, so this is where network faults are injected.
 */
export class Network {
  faults = RELIABLE
  /** The number of requests sent so far. */
  requests = 0

  private readonly disconnected = new Set<number>()
  private readonly cutLinks = new Set<string>()
  private groups: readonly (readonly number[])[] | null = null
  private readonly callsLeft = new Map<number, number>()
  private readonly slowLinks = new Map<string, SlowLink>()

  private readonly clock: Clock
  private readonly random: Random
  private readonly latencyMs: readonly [number, number]
  private readonly transport: Transport
  private readonly delaysOf: (rpc: Rpc) => readonly number[] | null
  private readonly onDrop: (rpc: Rpc, reason: string) => void
  private readonly onDepart: OnTravel | undefined

  constructor(options: {
    readonly clock: Clock
    readonly random: Random
    /** False for real sockets, which have a latency of their own. */
    readonly simulated: boolean
    /** The simulated latency; 1 to 5 ms by default. */
    readonly latencyMs?: readonly [min: number, max: number] | undefined
    /** The transport over slow links; 'calls' by default. */
    readonly transport?: Transport | undefined
    /**
     * Overrides a message's fate: returns one delay in ms per delivery, or null to
     * choose at random.
     */
    readonly delaysOf?: ((rpc: Rpc) => readonly number[] | null) | undefined
    readonly onDrop: (rpc: Rpc, reason: string) => void
    /** Called when a message departs. It arrives unless its link is cut first. */
    readonly onTravel?: OnTravel | undefined
  }) {
    this.clock = options.clock
    this.random = options.random
    this.latencyMs = options.simulated ? (options.latencyMs ?? LATENCY_MS) : [0, 0]
    this.transport = options.transport ?? 'calls'
    this.delaysOf = options.delaysOf ?? (() => null)
    this.onDrop = options.onDrop
    this.onDepart = options.onTravel
  }

  /** Isolates a server from all other nodes. */
  disconnect(id: number): void {
    this.disconnected.add(id)
  }

  reconnect(id: number): void {
    this.disconnected.delete(id)
  }

  isConnected(id: number): boolean {
    return !this.disconnected.has(id)
  }

  /** Cuts one direction of one link. */
  cut(from: number, to: number): void {
    this.cutLinks.add(`${from}>${to}`)
  }

  mend(from: number, to: number): void {
    this.cutLinks.delete(`${from}>${to}`)
  }

  /** Partitions the servers into groups. Clients are in no group and can reach all. */
  partition(groups: readonly (readonly number[])[]): void {
    this.groups = groups
  }

  /** Removes partitions and restores cut links. Disconnected servers stay isolated. */
  heal(): void {
    this.groups = null
    this.cutLinks.clear()
  }

  /** Limits the bandwidth in one direction of one link. */
  slow(from: number, to: number, bytesPerSecond: number): void {
    const link = this.slowLink(from, to)
    if (link) link.bytesPerSecond = bytesPerSecond
    else {
      const newLink = new SlowLink(bytesPerSecond, this.clock, this.transport)
      this.slowLinks.set(`${from}>${to}`, newLink)
    }
  }

  /** Removes a link's bandwidth limit. */
  fast(from: number, to: number): void {
    const link = this.slowLink(from, to)
    this.slowLinks.delete(`${from}>${to}`)
    link?.open()
  }

  slowLink(from: number, to: number): SlowLink | undefined {
    return this.slowLinks.size > 0 ? this.slowLinks.get(`${from}>${to}`) : undefined
  }

  /** Lets a server send `count` more requests, then drops the rest. */
  dropCallsAfter(id: number, count: number): void {
    this.callsLeft.set(id, count)
  }

  keepCalls(id: number): void {
    this.callsLeft.delete(id)
  }

  /** Drops the messages that a crashed server still had queued. */
  forget(id: number): void {
    for (const [key, slowLink] of this.slowLinks) {
      if (key.startsWith(`${id}>`)) slowLink.clear()
    }
  }

  /** Whether the link is free of cuts and partitions. Ignores disconnected servers. */
  hasLink(from: number, to: number): boolean {
    if (this.cutLinks.size > 0 && this.cutLinks.has(`${from}>${to}`)) return false
    const { groups } = this
    if (groups === null) return true
    const senderGroup = groups.find((group) => group.includes(from))
    return senderGroup ? senderGroup.includes(to) || !isInAnyGroup(groups, to) : true
  }

  canReach(from: number, to: number): boolean {
    return this.isConnected(from) && this.isConnected(to) && this.hasLink(from, to)
  }

  /** Sends a message. `arrive` receives a copy zero or more times. */
  carry(rpc: Rpc, onArrival: OnArrival): void {
    const argsCopy = deepCopy(rpc.args)
    if (rpc.kind === 'request') this.requests += 1
    const delays = this.delaysOf(rpc)
    const reason = delays?.length === 0 ? 'lost' : this.reasonToDrop(rpc)
    if (reason !== null) {
      this.onDrop(rpc, reason)
      return
    }
    if (delays) {
      for (const ms of delays)
        this.depart(rpc, ms, () =>
          this.finishDelivery(rpc, deepCopy(argsCopy), onArrival),
        )
      return
    }
    this.scheduleDelivery(rpc, argsCopy, onArrival)
    if (this.random() < this.faults.duplication) {
      this.scheduleDelivery(rpc, deepCopy(argsCopy), onArrival)
    }
  }

  private reasonToDrop(rpc: Rpc): string | null {
    if (!this.canReach(rpc.from, rpc.to)) return 'no link'
    if (rpc.kind === 'request') {
      const remaining = this.callsLeft.get(rpc.from)
      if (remaining === 0) return 'call dropped'
      if (remaining !== undefined) this.callsLeft.set(rpc.from, remaining - 1)
    }
    return this.random() < this.faults.loss ? 'lost' : null
  }

  private scheduleDelivery(rpc: Rpc, args: Rpc['args'], onArrival: OnArrival): void {
    const isDelayed = this.random() < this.faults.longDelay
    const [min, max] = isDelayed ? this.faults.longDelayMs : this.latencyMs
    const link = this.slowLink(rpc.from, rpc.to)
    const randomMs = uniform(this.random, min, max)
    // Messages on a stream stay in order.
    const delayMs = link?.keepsOrder && !isDelayed ? min : randomMs
    const finishDelivery = () => this.finishDelivery(rpc, args, onArrival)
    if (!link) this.depart(rpc, delayMs, finishDelivery)
    else {
      const depart = () => this.depart(rpc, delayMs, finishDelivery)
      const bytes = jsonLength(args)
      link.carry({ rpc, bytes, depart, giveUp: (reason) => this.onDrop(rpc, reason) })
    }
  }

  private finishDelivery(rpc: Rpc, args: Rpc['args'], onArrival: OnArrival): void {
    // Cutting a link also drops the messages in flight on it.
    if (this.canReach(rpc.from, rpc.to)) onArrival(args)
    else this.onDrop(rpc, 'link cut in flight')
  }

  private depart(rpc: Rpc, delayMs: number, finishDelivery: () => void): void {
    let timer: unknown
    this.onDepart?.(rpc, delayMs, {
      drop: () => {
        this.clock.clearTimeout(timer)
        this.onDrop(rpc, 'lost')
      },
      arriveIn: (ms) => {
        this.clock.clearTimeout(timer)
        timer = this.clock.setTimeout(finishDelivery, ms)
      },
    })
    // With no simulated delay, the only latency is the real socket's.
    if (delayMs === 0) finishDelivery()
    else timer = this.clock.setTimeout(finishDelivery, delayMs)
  }
}

function isInAnyGroup(groups: readonly (readonly number[])[], id: number): boolean {
  return groups.some((group) => group.includes(id))
}

/**
 * Deep-copies plain data. Spreading preserves the object's V8 shape, which is faster.
 */
export function deepCopy<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return value.map(deepCopy) as T
  const copy = { ...value } as Record<string, unknown>
  for (const key in copy) {
    const field = copy[key]
    if (typeof field === 'object') copy[key] = deepCopy(field)
  }
  return copy as T
}
