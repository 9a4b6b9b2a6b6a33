/** A child process that generates HTTP load over persistent connections. */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseStatusCode, RawHttpConnection } from './connection.ts'
import { type Latencies, latencies } from './statistics.ts'

export interface LoadConfig {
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
const MAX_IN_FLIGHT = 20_000

/** Opens a connection, and a session if the part has them. */
async function openClient({ address, session, requests }: LoadConfig) {
  const connection = await RawHttpConnection.open(address)
  // Send one request up front, so that connection setup isn't measured.
  const response = await connection.send(session ?? (requests[0] as string))
  const clientId = session && /"client":(\d+)/.exec(response ?? '')?.[1]
  let sequence = 0
  return {
    connection,
    send(request: string): Promise<string | null> {
      if (!clientId) return connection.send(request)
      sequence += 1
      const key = `${clientId}:${sequence};acknowledged=${sequence - 1}`
      return connection.send(request.replace('\r\n', `\r\nIdempotency-Key: ${key}\r\n`))
    },
  }
}

type Client = Awaited<ReturnType<typeof openClient>>

async function run(config: LoadConfig): Promise<LoadReport> {
  const { requests, durationMs, rate } = config
  const clients = await Promise.all(
    Array.from({ length: config.connections }, () => openClient(config)),
  )
  const startedAt = performance.now()
  const elapsedMs = () => performance.now() - startedAt
  const timesMs: number[] = []
  const statuses: Record<number, number> = {}
  let sentCount = 0
  /** @returns whether the connection is still open. */
  const sendNext = async (client: Client): Promise<boolean> => {
    sentCount += 1
    const sentAt = performance.now()
    const response = await client.send(requests[sentCount % requests.length] as string)
    if (response === null) return false
    const status = parseStatusCode(response)
    statuses[status] = (statuses[status] ?? 0) + 1
    if (status === 200) timesMs.push(performance.now() - sentAt)
    return true
  }
  if (rate === null) {
    const runClosedLoop = async (client: Client) => {
      while (elapsedMs() <= durationMs && (await sendNext(client)));
    }
    await Promise.all(clients.map(runClosedLoop))
  } else {
    const maxPerClient = MAX_IN_FLIGHT / clients.length
    const pending: Promise<boolean>[] = []
    for (let dueCount = 0; elapsedMs() <= durationMs; await sleep(TICK_MS)) {
      for (; dueCount < (rate * elapsedMs()) / 1000; dueCount += 1) {
        const client = clients[dueCount % clients.length] as Client
        if (client.connection.inFlight < maxPerClient) pending.push(sendNext(client))
      }
    }
    await Promise.all(pending)
  }
  const tookMs = elapsedMs()
  for (const { connection } of clients) connection.close()
  const responseCount = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  return {
    perSecond: (timesMs.length * 1000) / tookMs,
    ...latencies(timesMs),
    askedPerSecond: (sentCount * 1000) / durationMs,
    failures: responseCount - timesMs.length,
    statuses,
  }
}

process.on('message', async (config: LoadConfig) => process.send?.(await run(config)))
process.on('disconnect', () => process.exit())
process.send?.('ready')
