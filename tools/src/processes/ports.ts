import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { LOOPBACK } from './members.ts'

const FIRST_PORT = 10_000
const LAST_PORT = 32_000

/**
 * Finds free ports below the ephemeral range. The OS could hand an ephemeral port to an
 * outgoing connection before the server listens on it.
 */
export async function freePorts(
  count: number,
  reserved: readonly number[] = [],
): Promise<number[]> {
  const ports = new Set<number>()
  while (ports.size < count) {
    const port = randomInt(FIRST_PORT, LAST_PORT)
    if (reserved.includes(port) || !(await isFree(port))) continue
    if (await isReleased(port)) ports.add(port)
  }
  return [...ports]
}

/** An address that a server can listen on, and reuse after a restart. */
export async function freeAddress(): Promise<string> {
  const [port] = await freePorts(1)
  return `${LOOPBACK}:${port}`
}

/** Waits until a server can listen where one in this process has just stopped. */
export async function waitUntilReleased(address: string): Promise<void> {
  while (!(await isReleased(Number(address.split(':')[1])))) await sleep(5)
}

/** Whether all of these ports are free. */
export async function areFree(ports: readonly number[]): Promise<boolean> {
  return (await Promise.all(ports.map(isFree))).every(Boolean)
}

async function isFree(port: number): Promise<boolean> {
  const listener = createServer().listen(port, LOOPBACK)
  const didListen = await once(listener, 'listening').then(
    () => true,
    () => false,
  )
  await new Promise((resolve) => listener.close(resolve))
  return didListen
}

/** A process that another thread is starting keeps a copy of a closed socket open. */
async function isReleased(port: number): Promise<boolean> {
  const socket = connect(port, LOOPBACK)
  const error = await once(socket, 'connect').then(
    () => null,
    (error: NodeJS.ErrnoException) => error,
  )
  socket.destroy()
  return error !== null && error.code !== 'ECONNRESET'
}
