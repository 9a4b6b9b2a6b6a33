import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { LOOPBACK } from './members.ts'

const FIRST_PORT = 10_000
const LAST_PORT = 32_000

/**
 * Finds free ports. They are below those that systems give to connections: one of those
 * could be taken before a server listens there.
 */
export async function freePorts(
  count: number,
  reserved: readonly number[] = [],
): Promise<number[]> {
  const ports = new Set<number>()
  while (ports.size < count) {
    const port = randomInt(FIRST_PORT, LAST_PORT)
    if (!reserved.includes(port) && (await isFree(port))) ports.add(port)
  }
  return [...ports]
}

/** An address where a server can listen, and listen again after a restart. */
export async function freeAddress(): Promise<string> {
  const [port] = await freePorts(1)
  return `${LOOPBACK}:${port}`
}

/** Whether all of these ports are free. */
export async function areFree(ports: readonly number[]): Promise<boolean> {
  return (await Promise.all(ports.map(isFree))).every(Boolean)
}

async function isFree(port: number): Promise<boolean> {
  const holder = createServer().listen(port, LOOPBACK)
  const listens = await once(holder, 'listening').then(
    () => true,
    () => false,
  )
  await new Promise((resolve) => holder.close(resolve))
  return listens
}
