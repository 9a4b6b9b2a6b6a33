/**
 * The network between server processes. Each server reaches its peers through its own
 * relay, which can hold data back. That lets us cut or delay a link in one direction
 * without root and without the servers' cooperation.
 *
 * A relay is an HTTP CONNECT proxy, which gRPC picks up from its environment. The relay
 * therefore knows both ends of every connection, and the servers still use each other's
 * real addresses.
 *
 * A cut link loses no data. It buffers until it is healed, which is how packet loss
 * looks through TCP retransmission. With namespaces, packets are really dropped.
 */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { type AddressInfo, connect, type Socket } from 'node:net'
import { type End, LOOPBACK } from './members.ts'

/** One direction between two servers. */
export interface Link {
  readonly from: number
  readonly to: number
}

/** The OS-level network under the relays, when namespaces provide one. */
export interface Underlay {
  /** The address that a server's relay listens on. */
  proxyHost(id: number): string
  /** The source address of the relay's outgoing connections. */
  relayHost(link: Link): string
  setCut(link: Link, isCut: boolean): void
}

type State = { readonly isCut: boolean; readonly delayMs: number }

const OPEN: State = { isCut: false, delayMs: 0 }

/** Past this limit, a relay applies backpressure to the sender. */
const MOST_KEPT = 4 * 1024 * 1024

export class Network {
  private readonly states = new Map<string, State>()
  /** Each server's Raft address and relay, by ID. */
  private readonly ends = new Map<number, End>()
  private readonly relays = new Map<number, Relay>()
  private readonly underlay: Underlay | null

  constructor(underlay: Underlay | null = null) {
    this.underlay = underlay
  }

  /** Starts a relay for a server whose Raft port is at this endpoint. */
  async add(id: number, end: End): Promise<void> {
    const relay = new Relay(this.underlay?.proxyHost(id) ?? LOOPBACK, (address) =>
      this.way(id, address),
    )
    await relay.listen()
    this.ends.set(id, end)
    this.relays.set(id, relay)
  }

  /** The variables that point gRPC at the relay. @throws Error if there is none. */
  environmentOf(id: number): Readonly<Record<string, string>> {
    const relay = this.relays.get(id)
    if (!relay) throw new Error(`server ${id} has no relay`)
    // The user's environment may exempt localhost from proxies, so clear that.
    const grpc_proxy = `http://${textOf(relay.end)}`
    // Servers ignore proxies unless RAFT_RELAY is set.
    return { RAFT_RELAY: '1', grpc_proxy, no_grpc_proxy: '', no_proxy: '' }
  }

  isCut(link: Link): boolean {
    return this.stateOf(link).isCut
  }

  delayOf(link: Link): number {
    return this.stateOf(link).delayMs
  }

  setCut(link: Link, isCut: boolean): void {
    if (isCut !== this.isCut(link)) this.underlay?.setCut(link, isCut)
    this.change(link, { ...this.stateOf(link), isCut })
  }

  /** @param delayMs 0 for none. */
  setDelay(link: Link, delayMs: number): void {
    this.change(link, { ...this.stateOf(link), delayMs })
  }

  close(): void {
    for (const relay of this.relays.values()) relay.close()
  }

  /** Null if no server is at this address. */
  private way(from: number, address: string): Way | null {
    const found = [...this.ends].find(([, end]) => textOf(end) === address)
    if (!found) return null
    const [to, end] = found
    const link = { from, to }
    // Replies on this connection travel over the reverse link.
    const back = { from: to, to: from }
    return {
      end,
      host: this.underlay?.relayHost(link) ?? LOOPBACK,
      there: () => this.inRelay(link),
      back: () => this.inRelay(back),
    }
  }

  /** When the OS drops a cut link's packets, the relay treats the link as intact. */
  private inRelay(link: Link): State {
    const state = this.stateOf(link)
    return this.underlay ? { ...state, isCut: false } : state
  }

  private stateOf(link: Link): State {
    return this.states.get(nameOf(link)) ?? OPEN
  }

  private change(link: Link, state: State): void {
    this.states.set(nameOf(link), state)
    for (const relay of this.relays.values()) relay.onChange()
  }
}

function nameOf({ from, to }: Link): string {
  return `${from} ${to}`
}

/** Formatted like the target of a CONNECT request. */
function textOf({ host, port }: End): string {
  return `${host}:${port}`
}

/** A connection's target, and the state of the link in each direction. */
interface Way {
  readonly end: End
  /** The relay's source address. */
  readonly host: string
  readonly there: () => State
  readonly back: () => State
}

/** Accepts one server's outgoing connections and forwards each to its target. */
class Relay {
  private readonly host: string
  private readonly wayTo: (address: string) => Way | null
  private readonly server: Server
  private readonly sockets = new Set<Socket>()
  private readonly pipes = new Set<Pipe>()

  constructor(host: string, wayTo: (address: string) => Way | null) {
    this.host = host
    this.wayTo = wayTo
    this.server = createServer()
    this.server.on('connect', ({ url = '' }: IncomingMessage, near: Socket) => {
      const way = this.wayTo(url)
      if (way) this.accept(near, way)
      else near.destroy()
    })
  }

  get end(): End {
    return { host: this.host, port: (this.server.address() as AddressInfo).port }
  }

  async listen(): Promise<void> {
    this.server.listen(0, this.host)
    await once(this.server, 'listening')
  }

  onChange(): void {
    for (const pipe of this.pipes) pipe.flush()
  }

  close(): void {
    this.server.close()
    for (const socket of this.sockets) socket.destroy()
  }

  private accept(near: Socket, { end, host, there, back }: Way): void {
    const far = connect({ ...end, localAddress: host })
    far.once('connect', () => near.write(CONNECTED))
    const pipes = [new Pipe(near, far, there), new Pipe(far, near, back)]
    for (const pipe of pipes) this.pipes.add(pipe)
    const hangUp = () => {
      near.destroy()
      far.destroy()
      for (const pipe of pipes) this.pipes.delete(pipe)
    }
    for (const socket of [near, far]) {
      socket.setNoDelay()
      this.sockets.add(socket)
      // When either server goes down, close the other side too.
      socket.on('error', hangUp)
      socket.on('close', () => {
        this.sockets.delete(socket)
        hangUp()
      })
    }
  }
}

const CONNECTED = 'HTTP/1.1 200 Connection established\r\n\r\n'

/** One direction of a connection. */
class Pipe {
  private readonly from: Socket
  private readonly to: Socket
  private readonly state: () => State
  private kept: { readonly bytes: Buffer; readonly dueAt: number }[] = []
  private keptBytes = 0
  private timer: NodeJS.Timeout | undefined

  constructor(from: Socket, to: Socket, state: () => State) {
    this.from = from
    this.to = to
    this.state = state
    from.on('data', (bytes) => this.take(bytes))
    to.on('drain', () => this.flush())
  }

  private take(bytes: Buffer): void {
    const dueAt = performance.now() + this.state().delayMs
    this.kept.push({ bytes, dueAt })
    this.keptBytes += bytes.length
    if (this.keptBytes > MOST_KEPT) this.from.pause()
    this.flush()
  }

  /** Forwards the chunks whose delay has elapsed. */
  flush(): void {
    clearTimeout(this.timer)
    if (this.state().isCut || this.to.destroyed) return
    const now = performance.now()
    for (let next = this.kept[0]; next; next = this.kept[0]) {
      if (next.dueAt > now) {
        this.timer = setTimeout(() => this.flush(), next.dueAt - now)
        break
      }
      this.kept.shift()
      this.keptBytes -= next.bytes.length
      if (!this.to.write(next.bytes)) break
    }
    if (this.keptBytes <= MOST_KEPT) this.from.resume()
  }
}
