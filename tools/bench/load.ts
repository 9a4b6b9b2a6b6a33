/** A child process that generates HTTP or gRPC load over persistent connections. */
import { setTimeout as sleep } from 'node:timers/promises'
import { parseStatusCode, RawHttpConnection } from './connection.ts'
import { RawGrpcConnection } from './grpc-connection.ts'
import { type Latencies, latencies } from './statistics.ts'

export interface LoadConfig {
  readonly address: string
  /** Raw requests, sent in rotation. */
  readonly requests: readonly string[]
  /** If set, the requests are messages for this gRPC method, and share a connection. */
  readonly grpcPath?: string | undefined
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
  readonly sentPerSecond: number
  /** Responses with a status other than 200. */
  readonly failures: number
  /** The CPU time that this process spent on each request, in µs. */
  readonly clientCpuUs: number
  /** Response counts by status code. A gRPC call counts as 200, or 500 if it fails. */
  readonly statuses: Readonly<Record<number, number>>
}

/** How often to check for requests that are due. */
const TICK_MS = 2
/** Across all connections. Any more would only queue in the kernel's buffers. */
const MAX_IN_FLIGHT = 20_000

interface Client {
  readonly connection: RawHttpConnection | RawGrpcConnection
  /** @returns the status code, or null if the connection has closed. */
  send(request: string): Promise<number | null>
}

async function openClients(config: LoadConfig): Promise<Client[]> {
  const { address, grpcPath, requests, connections: length } = config
  if (!grpcPath) return Promise.all(Array.from({ length }, () => openHttpClient(config)))
  const connection = await RawGrpcConnection.open(address, grpcPath)
  await connection.send(requests[0] as string)
  const send = async (request: string) => {
    const isOk = await connection.send(request)
    if (isOk === null) return null
    return isOk ? 200 : 500
  }
  return Array.from({ length }, () => ({ connection, send }))
}

/** Opens a connection, and a session if the part has them. */
async function openHttpClient({ address, session, requests }: LoadConfig) {
  const connection = await RawHttpConnection.open(address)
  // Send one request up front, so that connection setup isn't measured.
  const response = await connection.send(session ?? (requests[0] as string))
  const clientId = session && /"client":(\d+)/.exec(response ?? '')?.[1]
  let sequence = 0
  const withKey = (request: string) => {
    sequence += 1
    const key = `${clientId}:${sequence};acknowledged=${sequence - 1}`
    return request.replace('\r\n', `\r\nIdempotency-Key: ${key}\r\n`)
  }
  const send = async (request: string) => {
    const response = await connection.send(clientId ? withKey(request) : request)
    return response === null ? null : parseStatusCode(response)
  }
  return { connection, send }
}

async function run(config: LoadConfig): Promise<LoadReport> {
  const { requests, durationMs, rate } = config
  const clients = await openClients(config)
  const cpuAtStart = process.cpuUsage()
  const startedAt = performance.now()
  const elapsedMs = () => performance.now() - startedAt
  const timesMs: number[] = []
  const statuses: Record<number, number> = {}
  let sentCount = 0
  /** @returns whether the connection is still open. */
  const sendNext = async (client: Client): Promise<boolean> => {
    sentCount += 1
    const sentAt = performance.now()
    const status = await client.send(requests[sentCount % requests.length] as string)
    if (status === null) return false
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
  const { user, system } = process.cpuUsage(cpuAtStart)
  for (const { connection } of clients) connection.close()
  const responseCount = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  return {
    perSecond: (timesMs.length * 1000) / tookMs,
    ...latencies(timesMs),
    sentPerSecond: (sentCount * 1000) / durationMs,
    failures: responseCount - timesMs.length,
    clientCpuUs: (user + system) / sentCount,
    statuses,
  }
}

process.on('message', async (config: LoadConfig) => process.send?.(await run(config)))
process.on('disconnect', () => process.exit())
process.send?.('ready')
