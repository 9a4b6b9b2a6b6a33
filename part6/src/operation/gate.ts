/**
 * Limits the requests that a server begins with, so that too many of them cost little.
 * Node reads everything that has arrived in one turn, and no timer fires before that
 * turn is over: a leader that began with all requests would send no heartbeats. So each
 * turn begins with a few of them. The others wait for the next turn, and those without
 * room to wait are refused before any work is done.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'

/** Requests begun in a turn: from clients, and about the server, which take longer. */
const PER_TURN = 128
const OTHERS_PER_TURN = 16
/** The most requests that wait. */
const MAX_WAITING = 10_000

const REFUSAL = JSON.stringify({ error: 'too many requests have arrived at once' })

type Arrived = Parameters<RequestListener>

/** @returns a listener that passes requests on to `listener` in time, or refuses them */
export function gate(listener: RequestListener): RequestListener {
  const ofClients = oneAfterTheOther(listener, PER_TURN)
  const ofOthers = oneAfterTheOther(listener, OTHERS_PER_TURN)
  return (request, response) => {
    const { url = '' } = request
    // Requests of operators about the server itself do not wait behind clients.
    if (url.startsWith('/kv') || url.startsWith('/sessions'))
      ofClients(request, response)
    else ofOthers(request, response)
  }
}

function oneAfterTheOther(listener: RequestListener, perTurn: number): RequestListener {
  const waiting: Arrived[] = []
  const held = new Held()
  let left = perTurn
  let isScheduled = false
  const begin = ([request, response]: Arrived) => {
    // The client has gone in the meantime.
    if (request.socket.destroyed) return
    left -= 1
    listener(request, response)
  }
  const wait = (request: IncomingMessage, response: ServerResponse) => {
    const [before] = waiting.at(-1) ?? []
    if (before?.socket === request.socket) held.add(request.socket)
    waiting.push([request, response])
  }
  const endTurn = () => {
    left = perTurn
    for (const arrived of waiting.splice(0, perTurn)) begin(arrived)
    isScheduled = left < perTurn || waiting.length > 0 || held.size > 0
    held.release(perTurn - waiting.length)
    if (isScheduled) setImmediate(endTurn)
  }
  return (request, response) => {
    if (waiting.length === MAX_WAITING) return refuse(response)
    if (!isScheduled) setImmediate(endTurn)
    isScheduled = true
    if (left > 0 && waiting.length === 0) begin([request, response])
    else wait(request, response)
  }
}

/**
 * Connections whose clients send requests without waiting for answers. They are not read
 * while others wait, so that TCP makes them wait. To refuse their requests would take a
 * third of the time that it takes to serve them.
 */
class Held {
  /** By connection: how many requests it had sent. */
  private readonly connections = new Map<Socket, number>()

  get size(): number {
    return this.connections.size
  }

  /** Called once for each request. */
  add(socket: Socket): void {
    const count = this.connections.get(socket) ?? 0
    this.connections.set(socket, count + 1)
    if (count > 0) return
    socket.on('resume', pause)
    socket.pause()
  }

  /** Reads as many connections again as are expected to send this many requests. */
  release(requests: number): void {
    let expected = 0
    for (const [socket, count] of this.connections) {
      if (expected >= requests) return
      expected += count
      this.connections.delete(socket)
      socket.off('resume', pause)
      socket.resume()
    }
  }
}

/** Reading the body of a request resumes the connection, so it is paused again. */
function pause(this: Socket): void {
  this.pause()
}

function refuse(response: ServerResponse): void {
  response
    .writeHead(503, { 'Content-Type': 'application/json', 'Retry-After': '1' })
    .end(REFUSAL)
}
