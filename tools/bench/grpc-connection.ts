/**
 * A minimal gRPC client for load generation, built like `RawHttpConnection` so that a
 * request costs about the same. Node's HTTP/2 client would take several times as much CPU
 * time from the servers. Bytes are latin1 strings, and frames follow RFC 9113.
 */
import type { Socket } from 'node:net'
import { openSocket } from './connection.ts'

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const [DATA, HEADERS, RESET, SETTINGS, PING, WINDOW_UPDATE] = [0, 1, 3, 4, 6, 8]
const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4]
const FRAME_HEADER_BYTES = 9
const MAX_FRAME_BYTES = 16_384
const SETTING_BYTES = 6
const INITIAL_WINDOW_SETTING = '\0\x04'
/** The server's windows start at this size. Ours is so large that it never fills. */
const THEIR_WINDOW = 65_535
const OUR_WINDOW = 2 ** 30
/**
 * etcd pings again as soon as it has a reply, to size its window. A ping for each call
 * would cost a lone client over half as much again, so we reply late.
 */
const PING_DELAY_MS = 100
/** In HPACK (RFC 7541): POST and http, and the last four headers that were spelled out. */
const POST_HTTP = '\x83\x86'
const SAME_HEADERS = `${POST_HTTP}\xc1\xc0\xbf\xbe`

interface Call {
  readonly id: number
  readonly settle: (isOk: boolean | null) => void
  unsent: string
  /** What the server has granted beyond `callWindow`, less what we have sent. */
  credit: number
  /** A call that fails ends without a response message. */
  hasResponse: boolean
}

/** Makes concurrent unary calls to one method over one connection, as etcd's client does. */
export class RawGrpcConnection {
  private readonly socket: Socket
  private readonly calls = new Map<number, Call>()
  private headers: string
  private nextId = 1
  private window = THEIR_WINDOW
  private callWindow = THEIR_WINDOW
  private unacknowledged = 0
  private buffered = ''

  static async open(address: string, path: string): Promise<RawGrpcConnection> {
    return new RawGrpcConnection(await openSocket(address), address, path)
  }

  private constructor(socket: Socket, address: string, path: string) {
    this.socket = socket
    const spell = (name: string, value: string) => `\x40${sized(name)}${sized(value)}`
    this.headers =
      POST_HTTP +
      spell(':path', path) +
      spell(':authority', address) +
      spell('content-type', 'application/grpc') +
      spell('te', 'trailers')
    socket.on('data', (text) => this.receive(String(text)))
    socket.on('close', () => {
      for (const call of this.calls.values()) this.end(call, null)
    })
    const settings = frame(SETTINGS, 0, 0, INITIAL_WINDOW_SETTING + uint32(OUR_WINDOW))
    this.write(PREFACE + settings + frame(WINDOW_UPDATE, 0, 0, uint32(OUR_WINDOW)))
  }

  get inFlight(): number {
    return this.calls.size
  }

  /** @returns whether the call succeeded, or null if the connection closes first. */
  send(message: string): Promise<boolean | null> {
    if (this.socket.destroyed) return Promise.resolve(null)
    return new Promise((settle) => {
      const id = this.nextId
      const unsent = `\0${uint32(message.length)}${message}`
      const call = { id, settle, unsent, credit: 0, hasResponse: false }
      this.calls.set(id, call)
      this.write(frame(HEADERS, END_HEADERS, id, this.headers) + this.takeData(call))
      this.nextId += 2
      this.headers = SAME_HEADERS
    })
  }

  close(): void {
    this.socket.destroy()
  }

  /** As much of a request as flow control allows. */
  private takeData(call: Call): string {
    const { unsent } = call
    const window = this.callWindow + call.credit
    const size = Math.min(unsent.length, window, this.window, MAX_FRAME_BYTES)
    if (size <= 0) return ''
    call.unsent = unsent.slice(size)
    call.credit -= size
    this.window -= size
    const flags = call.unsent === '' ? END_STREAM : 0
    return frame(DATA, flags, call.id, unsent.slice(0, size)) + this.takeData(call)
  }

  private receive(text: string): void {
    const bytes = this.buffered + text
    let at = 0
    while (at + FRAME_HEADER_BYTES <= bytes.length) {
      const end = at + FRAME_HEADER_BYTES + (readUint32(bytes, at) >>> 8)
      if (end > bytes.length) break
      const payload = bytes.slice(at + FRAME_HEADER_BYTES, end)
      const id = readUint32(bytes, at + 5)
      this.onFrame(bytes.charCodeAt(at + 3), bytes.charCodeAt(at + 4), id, payload)
      at = end
    }
    this.buffered = bytes.slice(at)
  }

  private onFrame(type: number, flags: number, id: number, payload: string): void {
    const call = this.calls.get(id)
    if (type === DATA) {
      if (call) call.hasResponse = true
      this.acknowledge(payload.length)
    } else if (type === WINDOW_UPDATE) {
      if (id === 0) this.window += readUint32(payload, 0)
      else if (call) call.credit += readUint32(payload, 0)
      this.sendMore()
    } else if (type === SETTINGS && flags !== ACK) {
      this.applySettings(payload)
    } else if (type === PING) {
      setTimeout(() => this.write(frame(PING, ACK, 0, payload)), PING_DELAY_MS).unref()
    } else if (call && (type === RESET || flags & END_STREAM)) {
      this.end(call, call.hasResponse)
    }
  }

  private applySettings(settings: string): void {
    for (let at = 0; at < settings.length; at += SETTING_BYTES) {
      if (settings.startsWith(INITIAL_WINDOW_SETTING, at))
        this.callWindow = readUint32(settings, at + INITIAL_WINDOW_SETTING.length)
    }
    this.write(frame(SETTINGS, ACK, 0, ''))
    this.sendMore()
  }

  private sendMore(): void {
    for (const call of this.calls.values()) this.write(this.takeData(call))
  }

  private acknowledge(bytes: number): void {
    this.unacknowledged += bytes
    if (this.unacknowledged < OUR_WINDOW / 2) return
    this.write(frame(WINDOW_UPDATE, 0, 0, uint32(this.unacknowledged)))
    this.unacknowledged = 0
  }

  private end(call: Call, isOk: boolean | null): void {
    this.calls.delete(call.id)
    call.settle(isOk)
  }

  private write(bytes: string): void {
    if (bytes !== '') this.socket.write(bytes, 'latin1')
  }
}

/** A protobuf message whose fields 1, 2, … are these ASCII strings. */
export function encodeStrings(...fields: readonly string[]): string {
  const tag = (i: number) => String.fromCharCode(((i + 1) << 3) | 2)
  return fields.map((field, i) => tag(i) + varint(field.length) + field).join('')
}

function varint(n: number): string {
  if (n < 128) return String.fromCharCode(n)
  return String.fromCharCode((n & 127) | 128) + varint(n >>> 7)
}

function frame(type: number, flags: number, id: number, payload: string): string {
  const start = uint32((payload.length << 8) | type) + String.fromCharCode(flags)
  return start + uint32(id) + payload
}

/** An HPACK string of fewer than 127 bytes. */
function sized(text: string): string {
  return String.fromCharCode(text.length) + text
}

function uint32(n: number): string {
  return String.fromCharCode(n >>> 24, (n >>> 16) & 255, (n >>> 8) & 255, n & 255)
}

function readUint32(bytes: string, at: number): number {
  let n = 0
  for (let i = at; i < at + 4; i += 1) n = n * 256 + bytes.charCodeAt(i)
  return n
}
