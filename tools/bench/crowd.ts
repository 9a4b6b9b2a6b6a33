/** A child process that holds many mostly idle connections to a server. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'

export interface CrowdOrder {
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

const AT_ONCE = 100

const open = new Set<Socket>()

async function join(order: CrowdOrder): Promise<void> {
  const { address, request, reads, comesAgain } = order
  const [host = '', port] = address.split(':')
  const socket = connect(Number(port), host)
  socket.on('error', () => {})
  socket.on('close', () => {
    open.delete(socket)
    if (comesAgain) void join(order)
  })
  await once(socket, 'connect')
  open.add(socket)
  socket.write(request)
  if (reads) await once(socket, 'data')
  if (reads === 'each second') setInterval(() => socket.write(request), 1_000)
}

async function gather(order: CrowdOrder): Promise<void> {
  for (let left = order.connections; left > 0; left -= AT_ONCE) {
    const count = Math.min(left, AT_ONCE)
    await Promise.all(Array.from({ length: count }, () => join(order)))
  }
}

process.on('message', async (order: CrowdOrder | object) => {
  if ('address' in order) await gather(order)
  process.send?.({ open: open.size } satisfies CrowdReport)
})
process.on('disconnect', () => process.exit())
process.send?.('ready')
