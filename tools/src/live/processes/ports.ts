import { randomInt } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { LOOPBACK } from './members.ts'

const FIRST_PORT = 10_000
const LAST_PORT = 32_000
/** Ports are claimed in blocks, because each claim costs a file descriptor. */
const BLOCK_SIZE = 20
const MAX_CLAIM_ATTEMPTS = 100

/** The ports that this thread has claimed and not handed out yet. */
const claimed: number[] = []

/**
 * Finds free ports below the ephemeral range. The OS could hand an ephemeral port to an
 * outgoing connection before the server listens on it. While this thread lives, no other
 * call in any process returns these ports, since a server may be down only for a restart.
 */
export async function freePorts(
  count: number,
  reserved: readonly number[] = [],
): Promise<number[]> {
  const ports = new Set<number>()
  while (ports.size < count) {
    while (claimed.length === 0) claimed.push(...(await claimBlock()))
    const port = claimed.shift() as number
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

/**
 * The claim is a UDP socket on the block's first port, which leaves the TCP port free and
 * ends with this thread. If none can be had, an unclaimed block has to do.
 */
async function claimBlock(): Promise<number[]> {
  for (let attempt = 1; ; attempt += 1) {
    const first =
      FIRST_PORT + BLOCK_SIZE * randomInt((LAST_PORT - FIRST_PORT) / BLOCK_SIZE)
    const socket = createSocket('udp4').unref().bind(first, LOOPBACK)
    const isClaimed = await once(socket, 'listening').then(
      () => true,
      () => void socket.close(),
    )
    if (isClaimed || attempt === MAX_CLAIM_ATTEMPTS)
      return Array.from({ length: BLOCK_SIZE }, (_, i) => first + i)
  }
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
