// @module-tag real-time
/** The Server on real sockets. RAFT_NETWORK=grpc runs the scenarios on them too. */
import { connect as connectSocket, createServer } from 'node:net'
import { pino } from 'pino'
import { realClock, silentLogger } from 'tools/simulator'
import { freeAddress, Link, waitUntilReleased } from 'tools/testing'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import type { Peer } from '../../src/messages.ts'
import { type Carry, Server, type ServerOptions } from '../../src/server.ts'
import { MemoryStorage } from '../../src/storage.ts'

const runningServers: Server[] = []

function newServer(id: number, options: Partial<ServerOptions> = {}): Server {
  const clock = realClock
  const server = new Server({
    id,
    clock,
    random: Math.random,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply: () => {},
    ...options,
  })
  runningServers.push(server)
  return server
}

afterEach(async () => {
  for (const server of runningServers.splice(0)) await server.stop()
})

/** Generous enough for a very busy machine. */
const TIMEOUT_MS = 60_000

/** Polls in real time, since the sockets are real. */
const eventually = (check: () => void) =>
  vi.waitFor(check, { timeout: TIMEOUT_MS, interval: 5 })

async function startCluster(
  size: number,
  options: Partial<ServerOptions> = {},
  beforeStart: (servers: readonly Server[]) => void = () => {},
): Promise<{ servers: Server[]; addresses: string[] }> {
  const servers = Array.from({ length: size }, (_, id) => newServer(id, options))
  const addresses: string[] = []
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  for (const server of servers) connectAll(server, servers.indexOf(server), addresses)
  beforeStart(servers)
  for (const server of servers) server.start()
  return { servers, addresses }
}

function connectAll(server: Server, id: number, addresses: string[]): void {
  addresses.forEach((address, peer) => {
    if (peer !== id) server.connect(peer, address)
  })
}

test('servers listen on loopback by default', async () => {
  expect(await newServer(0).listen()).toMatch(/^127\.0\.0\.1:\d+$/)
})

test('listening on an address in use fails with an error that names it', async () => {
  const address = await newServer(0).listen()
  await expect(newServer(1).listen(address)).rejects.toThrow(
    `cannot listen at ${address}`,
  )
})

test('peer connections ignore an HTTP proxy', async () => {
  vi.stubEnv('http_proxy', 'http://127.0.0.1:1')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { servers } = await startCluster(2)
  await eventually(() => expect(servers.some(isLeader)).toBe(true))
})

test('a restarted peer is reconnected', async () => {
  const { servers, addresses } = await startCluster(2)
  await eventually(() => expect(servers.some(isLeader)).toBe(true))
  const followerId = servers.findIndex((server) => !isLeader(server))
  await servers[followerId]?.stop()

  const restarted = newServer(followerId)
  await waitUntilReleased(addresses[followerId] as string)
  await restarted.listen(addresses[followerId])
  connectAll(restarted, followerId, addresses)
  restarted.start()
  await eventually(() => {
    const terms = [restarted, servers[1 - followerId] as Server].map(
      (s) => s.consensus.currentTerm,
    )
    expect(new Set(terms).size).toBe(1)
    expect([restarted, servers[1 - followerId] as Server].filter(isLeader)).toHaveLength(
      1,
    )
  })
})

test('streams are opened eagerly, including to a restarted peer', async () => {
  const streams = vi.spyOn(Server.prototype as unknown as { serve: () => void }, 'serve')
  onTestFinished(() => streams.mockRestore())
  const neverMs = 2 * TIMEOUT_MS
  const timing = { electionTimeout: [neverMs, neverMs] as const }
  const addresses = [await freeAddress(), await freeAddress()]
  const start = async (id: number) => {
    const server = newServer(id, { timing })
    await waitUntilReleased(addresses[id] as string)
    await server.listen(addresses[id])
    connectAll(server, id, addresses)
    server.start()
    return server
  }
  const other = await start(1)
  // The peer is unreachable.
  const { links } = other as unknown as {
    links: readonly { connection: object | null }[]
  }
  await eventually(() => expect(links[0]?.connection).toBeNull())
  await start(0)
  await eventually(() => expect(streams).toHaveBeenCalledTimes(2))
  await other.stop()
  await start(1)
  await eventually(() => expect(streams).toHaveBeenCalledTimes(4))
})

test('a probe stays behind its batch, even if an obsolete one heads the queue', async () => {
  const neverMs = 2 * TIMEOUT_MS
  const timing = { electionTimeout: [neverMs, neverMs] as const }
  const { servers } = await startCluster(2, { timing })
  const [peer]: Peer[] = Reflect.get(servers[0]?.consensus ?? {}, 'peers')
  const isAccepted = (prevLogIndex: number, ...commands: string[]) => {
    const entries = commands.map((command) => ({ command, term: 1 }))
    const previous = { prevLogIndex, prevLogTerm: Math.min(prevLogIndex, 1) }
    const args = { term: 1, leaderId: 0, ...previous, entries, leaderCommit: 0 }
    return new Promise((done) =>
      peer?.appendEntries(args, ({ success }) => done(success)),
    )
  }
  const long = 'x'.repeat(100_000)
  const replies = [isAccepted(9, long), isAccepted(0, long), isAccepted(1)]
  expect(await Promise.all(replies)).toEqual([false, true, true])
})

test('garbage sent to a server’s port does not disrupt the cluster', async () => {
  const { servers, addresses } = await startCluster(3)
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
  for (const address of addresses) await sendGarbage(address)
  const http2Preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
  for (const address of addresses) await sendGarbage(address, http2Preface)
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
})

test('a term too large to increment is rejected with a clear message', async () => {
  const messages: string[] = []
  const logger = pino({}, { write: (line) => messages.push(JSON.parse(line).msg) })
  const { servers } = await startCluster(2, { logger }, ([hostile]) => {
    if (hostile) hostile.consensus.currentTerm = 2 ** 53
  })
  const rejection = 'term is too large: 9007199254740992 (limit 4503599627370496)'
  await eventually(() => expect(messages.join()).toContain(`from 0: ${rejection}`))
  await eventually(() => expect(messages.join()).toContain(`to 0 failed: ${rejection}`))
  expect(servers[1]?.consensus.currentTerm).toBeLessThan(1_000)
})

test('the carry hook can isolate a server in both directions', async () => {
  let isolated: number | null = null
  const deliveryHook: Carry = ({ from, to }, deliver) => {
    if (from !== isolated && to !== isolated) deliver()
  }
  const { servers } = await startCluster(3, { carry: deliveryHook })
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
  const old = servers.findIndex(isLeader)
  const { term } = servers[old]?.consensus.report() ?? {}
  isolated = old
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(2))
  // It never hears of the new leader, not even through replies to its own requests.
  expect(servers[old]?.consensus.report()).toMatchObject({ isLeader: true, term })
  isolated = null
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
})

/** Three servers, led by the second. Traffic to the first goes through a test link. */
async function startFollowerBehindLink(timeoutMs: number) {
  const link = new Link()
  onTestFinished(() => link.close())
  const roles: string[] = []
  const follower = newServer(0, {
    timing: { electionTimeout: [timeoutMs, timeoutMs] },
    onChange: ({ role }) => roles.push(role),
  })
  // No other server ever campaigns, however busy the machine is.
  const timing = { electionTimeout: [60_000, 60_000] as const }
  const servers = [follower, newServer(1), newServer(2, { timing })]
  const addresses: string[] = []
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  addresses[0] = await link.listen(true, addresses[0] as string)
  for (const server of servers) connectAll(server, servers.indexOf(server), addresses)
  for (const server of servers) server.start()
  await eventually(() => expect(follower.consensus.report().leaderId).not.toBeNull())
  const submit = (command: string) =>
    servers.map((server) => server.consensus.submit(command))
  return { follower, link, roles, submit }
}

test('a command that takes two seconds to send does not trigger an election', {
  tags: 'slow',
}, async () => {
  const { follower, link, roles, submit } = await startFollowerBehindLink(1_500)
  link.limit(500_000)
  const command = 'x'.repeat(1_000_000)
  submit(command)
  await eventually(() => expect(loggedCommands(follower)).toContain(command))
  expect(roles).not.toContain('Candidate')
  expect(link.forward.bytes).toBeLessThan(1_300_000)
})

test('a silent connection is dropped and replaced', { tags: 'slow' }, async () => {
  const { follower, link, submit } = await startFollowerBehindLink(60_000)
  link.blackHole()
  submit('x')
  await eventually(() => expect(loggedCommands(follower)).toContain('x'))
})

test('a stopped server releases its port', async () => {
  const server = newServer(0)
  const address = await server.listen(await freeAddress())
  await server.stop()
  await waitUntilReleased(address)
  const port = Number(address.split(':')[1])
  const other = createServer()
  await new Promise<void>((resolve, reject) => {
    other.once('error', reject)
    other.listen(port, '127.0.0.1', resolve)
  })
  await new Promise((resolve) => other.close(resolve))
})

function loggedCommands({ consensus }: Server): unknown[] {
  return consensus.log.map(({ command }) => command)
}

function isLeader(server: Server): boolean {
  return server.consensus.report().isLeader
}

function sendGarbage(address: string, prefix = ''): Promise<void> {
  const [host, port] = address.split(':')
  return new Promise((resolve) => {
    const socket = connectSocket(Number(port), host, () => {
      const garbage = Buffer.alloc(4096, 0xa5)
      socket.end(Buffer.concat([Buffer.from(prefix), garbage]))
    })
    socket.resume() // The socket won't close until its response is drained.
    socket.on('error', () => resolve())
    socket.on('close', () => resolve())
  })
}
