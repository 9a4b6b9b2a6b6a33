/** A child process that holds many mostly idle connections to a server. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

export interface CrowdConfig {
  readonly address: string
  readonly connections: number
  /** What each connection sends first. It may be an incomplete request. */
  readonly request: string
  /** Whether to read one response, or to resend every second. By default, never read. */
  readonly reads?: 'once' | 'each second'
  /** Whether to reconnect when the server closes the connection. */
  readonly comesAgain?: boolean
}

export interface CrowdReport {
  /** The number of open connections. */
  readonly open: number
}

const CONNECT_BATCH = 100

const openSockets = new Set<Socket>()

async function openConnection(config: CrowdConfig): Promise<void> {
  const { address, request, reads, comesAgain } = config
  const [host = '', port] = address.split(':')
  const socket = connect(Number(port), host)
  socket.on('error', () => {})
  socket.on('close', () => {
    openSockets.delete(socket)
    if (comesAgain) void openConnection(config)
  })
  await once(socket, 'connect')
  openSockets.add(socket)
  socket.write(request)
  if (reads) await once(socket, 'data')
  if (reads === 'each second') setInterval(() => socket.write(request), 1_000)
}

async function openAll(config: CrowdConfig): Promise<void> {
  for (let remaining = config.connections; remaining > 0; remaining -= CONNECT_BATCH) {
    const count = Math.min(remaining, CONNECT_BATCH)
    await Promise.all(Array.from({ length: count }, () => openConnection(config)))
  }
}

process.on('message', async (config: CrowdConfig | object) => {
  if ('address' in config) await openAll(config)
  process.send?.({ open: openSockets.size } satisfies CrowdReport)
})
process.on('disconnect', () => process.exit())
process.send?.('ready')
