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
import { type Endpoint, LOOPBACK } from './members.ts'

/** One direction between two servers. */
export interface DirectedLink {
  readonly from: number
  readonly to: number
}

/** The OS-level network under the relays, when namespaces provide one. */
export interface Underlay {
  /** The address that a server's relay listens on. */
  proxyHost(id: number): string
  /** The source address of the relay's outgoing connections. */
  relayHost(link: DirectedLink): string
  setCut(link: DirectedLink, isCut: boolean): void
}

type LinkState = { readonly isCut: boolean; readonly delayMs: number }

const HEALTHY_LINK: LinkState = { isCut: false, delayMs: 0 }

/** Past this limit, a relay applies backpressure to the sender. */
const MAX_BUFFERED_BYTES = 4 * 1024 * 1024

export class RelayNetwork {
  private readonly linkStates = new Map<string, LinkState>()
  /** Each server's Raft address and relay, by ID. */
  private readonly endpoints = new Map<number, Endpoint>()
  private readonly relays = new Map<number, Relay>()
  private readonly underlay: Underlay | null

  constructor(underlay: Underlay | null = null) {
    this.underlay = underlay
  }

  /** Starts a relay for a server whose Raft port is at this endpoint. */
  async add(id: number, endpoint: Endpoint): Promise<void> {
    const relay = new Relay(this.underlay?.proxyHost(id) ?? LOOPBACK, (address) =>
      this.findRoute(id, address),
    )
    await relay.listen()
    this.endpoints.set(id, endpoint)
    this.relays.set(id, relay)
  }

  /** The variables that point gRPC at the relay. @throws Error if there is none. */
  proxyEnvironment(id: number): Readonly<Record<string, string>> {
    const relay = this.relays.get(id)
    if (!relay) throw new Error(`server ${id} has no relay`)
    // The user's environment may exempt localhost from proxies, so clear that.
    const grpc_proxy = `http://${formatEndpoint(relay.endpoint)}`
    // Servers ignore proxies unless RAFT_RELAY is set.
    return { RAFT_RELAY: '1', grpc_proxy, no_grpc_proxy: '', no_proxy: '' }
  }

  isCut(link: DirectedLink): boolean {
    return this.linkState(link).isCut
  }

  delayMs(link: DirectedLink): number {
    return this.linkState(link).delayMs
  }

  setCut(link: DirectedLink, isCut: boolean): void {
    if (isCut !== this.isCut(link)) this.underlay?.setCut(link, isCut)
    this.setLinkState(link, { ...this.linkState(link), isCut })
  }

  /** @param delayMs 0 for none. */
  setDelay(link: DirectedLink, delayMs: number): void {
    this.setLinkState(link, { ...this.linkState(link), delayMs })
  }

  close(): void {
    for (const relay of this.relays.values()) relay.close()
  }

  /** Null if no server is at this address. */
  private findRoute(from: number, address: string): Route | null {
    const found = [...this.endpoints].find(
      ([, endpoint]) => formatEndpoint(endpoint) === address,
    )
    if (!found) return null
    const [to, endpoint] = found
    const link = { from, to }
    // Replies on this connection travel over the reverse link.
    const reverse = { from: to, to: from }
    return {
      endpoint,
      host: this.underlay?.relayHost(link) ?? LOOPBACK,
      forward: () => this.relayState(link),
      reverse: () => this.relayState(reverse),
    }
  }

  /** When the OS drops a cut link's packets, the relay treats the link as intact. */
  private relayState(link: DirectedLink): LinkState {
    const state = this.linkState(link)
    return this.underlay ? { ...state, isCut: false } : state
  }

  private linkState(link: DirectedLink): LinkState {
    return this.linkStates.get(linkKey(link)) ?? HEALTHY_LINK
  }

  private setLinkState(link: DirectedLink, state: LinkState): void {
    this.linkStates.set(linkKey(link), state)
    for (const relay of this.relays.values()) relay.onChange()
  }
}

function linkKey({ from, to }: DirectedLink): string {
  return `${from} ${to}`
}

/** Formatted like the target of a CONNECT request. */
function formatEndpoint({ host, port }: Endpoint): string {
  return `${host}:${port}`
}

/** A connection's target, and the state of the link in each direction. */
interface Route {
  readonly endpoint: Endpoint
  /** The relay's source address. */
  readonly host: string
  readonly forward: () => LinkState
  readonly reverse: () => LinkState
}

/** Accepts one server's outgoing connections and forwards each to its target. */
class Relay {
  private readonly host: string
  private readonly findRoute: (address: string) => Route | null
  private readonly server: Server
  private readonly sockets = new Set<Socket>()
  private readonly pipes = new Set<Pipe>()

  constructor(host: string, findRoute: (address: string) => Route | null) {
    this.host = host
    this.findRoute = findRoute
    this.server = createServer()
    this.server.on('connect', ({ url = '' }: IncomingMessage, client: Socket) => {
      const route = this.findRoute(url)
      if (route) this.accept(client, route)
      else client.destroy()
    })
  }

  get endpoint(): Endpoint {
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

  private accept(client: Socket, { endpoint, host, forward, reverse }: Route): void {
    const upstream = connect({ ...endpoint, localAddress: host })
    upstream.once('connect', () => client.write(CONNECT_RESPONSE))
    const pipes = [
      new Pipe(client, upstream, forward),
      new Pipe(upstream, client, reverse),
    ]
    for (const pipe of pipes) this.pipes.add(pipe)
    const closeBoth = () => {
      client.destroy()
      upstream.destroy()
      for (const pipe of pipes) this.pipes.delete(pipe)
    }
    for (const socket of [client, upstream]) {
      socket.setNoDelay()
      this.sockets.add(socket)
      // When either server goes down, close the other side too.
      socket.on('error', closeBoth)
      socket.on('close', () => {
        this.sockets.delete(socket)
        closeBoth()
      })
    }
  }
}

const CONNECT_RESPONSE = 'HTTP/1.1 200 Connection established\r\n\r\n'

/** One direction of a connection. */
class Pipe {
  private readonly from: Socket
  private readonly to: Socket
  private readonly linkState: () => LinkState
  private buffered: { readonly bytes: Buffer; readonly dueAt: number }[] = []
  private bufferedBytes = 0
  private timer: NodeJS.Timeout | undefined

  constructor(from: Socket, to: Socket, linkState: () => LinkState) {
    this.from = from
    this.to = to
    this.linkState = linkState
    from.on('data', (bytes) => this.enqueue(bytes))
    to.on('drain', () => this.flush())
  }

  private enqueue(bytes: Buffer): void {
    const dueAt = performance.now() + this.linkState().delayMs
    this.buffered.push({ bytes, dueAt })
    this.bufferedBytes += bytes.length
    if (this.bufferedBytes > MAX_BUFFERED_BYTES) this.from.pause()
    this.flush()
  }

  /** Forwards the chunks whose delay has elapsed. */
  flush(): void {
    clearTimeout(this.timer)
    if (this.linkState().isCut || this.to.destroyed) return
    const now = performance.now()
    for (let next = this.buffered[0]; next; next = this.buffered[0]) {
      if (next.dueAt > now) {
        this.timer = setTimeout(() => this.flush(), next.dueAt - now)
        break
      }
      this.buffered.shift()
      this.bufferedBytes -= next.bytes.length
      if (!this.to.write(next.bytes)) break
    }
    if (this.bufferedBytes <= MAX_BUFFERED_BYTES) this.from.resume()
  }
}
