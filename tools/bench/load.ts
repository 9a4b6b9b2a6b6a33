/** A child process that generates HTTP load over persistent connections. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Connection, statusOf } from './connection.ts'
import { type Latencies, latencies } from './statistics.ts'

export interface LoadOrder {
  readonly address: string
  /** Raw requests, sent in rotation. */
  readonly requests: readonly string[]
  /**
   * A raw request that each connection sends to open a session. Its later requests then
   * carry sequence numbers.
   */
  readonly session: string | null
  readonly connections: number
  readonly durationMs: number
  /**
   * Requests per second for an open loop, which doesn't wait for responses. Null for a
   * closed loop with one request in flight per connection.
   */
  readonly rate: number | null
}

/** Latencies cover successful (200) responses only. */
export interface LoadReport extends Latencies {
  /** Successful responses. */
  readonly perSecond: number
  /** All requests sent. */
  readonly askedPerSecond: number
  /** Responses with a status other than 200. */
  readonly failures: number
  /** Response counts by status code. */
  readonly statuses: Readonly<Record<number, number>>
}

/** How often to check for requests that are due. */
const TICK_MS = 2
/** Across all connections. Any more would only queue in the kernel's buffers. */
const MOST_ON_THEIR_WAY = 20_000

/** Opens a connection, and a session if the part has them. */
async function clientOf({ address, session, requests }: LoadOrder) {
  const connection = await Connection.open(address)
  // Send one request up front, so that connection setup isn't measured.
  const answer = await connection.ask(session ?? (requests[0] as string))
  const client = session && /"client":(\d+)/.exec(answer ?? '')?.[1]
  let serial = 0
  return {
    connection,
    ask(request: string): Promise<string | null> {
      if (!client) return connection.ask(request)
      serial += 1
      const key = `${client}:${serial};acknowledged=${serial - 1}`
      return connection.ask(request.replace('\r\n', `\r\nIdempotency-Key: ${key}\r\n`))
    },
  }
}

type Client = Awaited<ReturnType<typeof clientOf>>

async function run(order: LoadOrder): Promise<LoadReport> {
  const { requests, durationMs, rate } = order
  const clients = await Promise.all(
    Array.from({ length: order.connections }, () => clientOf(order)),
  )
  const startedAt = performance.now()
  const elapsedMs = () => performance.now() - startedAt
  const timesMs: number[] = []
  const statuses: Record<number, number> = {}
  let asked = 0
  /** @returns whether the connection is still open. */
  const askNext = async (client: Client): Promise<boolean> => {
    asked += 1
    const sentAt = performance.now()
    const answer = await client.ask(requests[asked % requests.length] as string)
    if (answer === null) return false
    const status = statusOf(answer)
    statuses[status] = (statuses[status] ?? 0) + 1
    if (status === 200) timesMs.push(performance.now() - sentAt)
    return true
  }
  if (rate === null) {
    const askOnAndOn = async (client: Client) => {
      while (elapsedMs() <= durationMs && (await askNext(client)));
    }
    await Promise.all(clients.map(askOnAndOn))
  } else {
    const most = MOST_ON_THEIR_WAY / clients.length
    const underWay: Promise<boolean>[] = []
    for (let due = 0; elapsedMs() <= durationMs; await sleep(TICK_MS)) {
      for (; due < (rate * elapsedMs()) / 1000; due += 1) {
        const client = clients[due % clients.length] as Client
        if (client.connection.onTheirWay < most) underWay.push(askNext(client))
      }
    }
    await Promise.all(underWay)
  }
  const tookMs = elapsedMs()
  for (const { connection } of clients) connection.close()
  const answers = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  return {
    perSecond: (timesMs.length * 1000) / tookMs,
    ...latencies(timesMs),
    askedPerSecond: (asked * 1000) / durationMs,
    failures: answers - timesMs.length,
    statuses,
  }
}

process.on('message', async (order: LoadOrder) => process.send?.(await run(order)))
process.on('disconnect', () => process.exit())
process.send?.('ready')
