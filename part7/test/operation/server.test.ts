// @module-tag real-time
/** The Server on real sockets. RAFT_NETWORK=grpc runs the scenarios on them too. */
import { mkdtempSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { connect as connectSocket, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import zlib from 'node:zlib'
import { pino } from 'pino'
import { realClock, silentLogger } from 'tools/simulator'
import { freeAddress, Link, waitUntilReleased } from 'tools/testing'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import type { Peer } from '../../src/messages.ts'
import {
  type Carry,
  type Message,
  Server,
  type ServerOptions,
} from '../../src/server.ts'
import { MemoryStorage } from '../../src/storage.ts'
import { createMembers, noOpStateMachine } from '../support/single-server.ts'

const runningServers: Server[] = []
/** The listening addresses, by server ID. */
const addresses: string[] = []

function newServer(id: number, options: Partial<ServerOptions> = {}): Server {
  const clock = realClock
  const server = new Server({
    id,
    members: createMembers(3),
    raftAddressOf: (member) => addresses[member.id] as string,
    clock,
    random: Math.random,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply: () => {},
    stateMachine: noOpStateMachine,
    ...options,
  })
  runningServers.push(server)
  return server
}

afterEach(async () => {
  for (const server of runningServers.splice(0)) await server.stop()
  addresses.length = 0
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
  const members = createMembers(size)
  const servers = members.map(({ id }) => newServer(id, { members, ...options }))
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  beforeStart(servers)
  for (const server of servers) server.start()
  return { servers, addresses }
}

test('servers listen on loopback by default', async () => {
  expect(await newServer(0).listen()).toMatch(/^127\.0\.0\.1:\d+$/)
})

// Not as in part6: gRPC prints the failure too, since only the CLI silences it.
test('listening on an address in use fails with an error that names it', async () => {
  const address = await newServer(0).listen()
  const print = vi.spyOn(console, 'error').mockImplementation(() => {})
  onTestFinished(() => print.mockRestore())
  await expect(newServer(1).listen(address)).rejects.toThrow(
    `cannot listen at ${address}`,
  )
})

test('the wire format distinguishes a no-op entry from an empty command', async () => {
  const { servers } = await startCluster(2)
  await eventually(() => expect(servers.some(isLeader)).toBe(true))
  const leader = servers.find(isLeader) as Server
  expect(leader.consensus.submit('')).not.toBeNull()
  await eventually(() => {
    for (const { consensus } of servers) {
      expect(consensus.log.map(({ command }) => command)).toContain('')
    }
  })
  for (const { consensus } of servers) {
    expect(consensus.log[0]).toMatchObject({ command: null })
    expect(consensus.log.at(-1)).toMatchObject({ command: '' })
  }
})

test('peer connections ignore an HTTP proxy', async () => {
  vi.stubEnv('http_proxy', 'http://127.0.0.1:1')
  onTestFinished(() => void vi.unstubAllEnvs())
  const { servers } = await startCluster(2)
  await eventually(() => expect(servers.some(isLeader)).toBe(true))
})

// Not as in part6: a server is given the cluster's members.
test('a restarted peer is reconnected', async () => {
  const { servers, addresses } = await startCluster(2)
  await eventually(() => expect(servers.some(isLeader)).toBe(true))
  const followerId = servers.findIndex((server) => !isLeader(server))
  await servers[followerId]?.stop()

  const restarted = newServer(followerId, { members: createMembers(2) })
  await waitUntilReleased(addresses[followerId] as string)
  await restarted.listen(addresses[followerId])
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

// Not as in part6: a server is given members instead of addresses.
test('streams are opened eagerly, including to a restarted peer', async () => {
  const streams = vi.spyOn(Server.prototype as unknown as { serve: () => void }, 'serve')
  onTestFinished(() => streams.mockRestore())
  const neverMs = 2 * TIMEOUT_MS
  const timing = { electionTimeout: [neverMs, neverMs] as const }
  addresses.push(await freeAddress(), await freeAddress())
  const start = async (id: number) => {
    const server = newServer(id, { members: createMembers(2), timing })
    await waitUntilReleased(addresses[id] as string)
    await server.listen(addresses[id])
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

test('a server from another cluster is rejected and told why', async () => {
  const rejections: string[] = []
  const options = {
    onRejection: (text: string) => rejections.push(text),
    members: createMembers(2),
  }
  const ours = makeIdentity('ours')
  const servers = [
    newServer(0, { ...options, identity: ours }),
    newServer(1, { ...options, identity: makeIdentity('theirs') }),
  ]
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  for (const server of servers) server.start()
  const reason = 'server 0 belongs to cluster ours, but server 1 to theirs'
  await eventually(() => {
    expect(rejections).toContain(`rejects a message from 1: ${reason}`)
    expect(rejections).toContain(`PreVote to 0 failed: ${reason}`)
  })
  expect(servers.filter(isLeader)).toEqual([])
})

test('a message addressed to a different server ID is rejected with the reason', async () => {
  const rejections: string[] = []
  const options = {
    onRejection: (text: string) => rejections.push(text),
    members: createMembers(2),
  }
  // Both addresses point to the same server.
  const servers = [newServer(0, options)]
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  addresses.push(...addresses)
  for (const server of servers) server.start()
  const reason = 'it is addressed to server 1, but this is server 0'
  await eventually(() => {
    expect(rejections).toContain(`PreVote to 1 failed: ${reason}`)
  })
  expect(servers.filter(isLeader)).toEqual([])
})

test('a server with no cluster ID adopts that of the leader that contacts it', async () => {
  const identity = makeIdentity(null)
  const options = { members: createMembers(2) }
  const leader = newServer(0, { ...options, identity: makeIdentity('ours') })
  // This server never becomes leader.
  const timing = { electionTimeout: [2 * TIMEOUT_MS, 2 * TIMEOUT_MS] } as const
  const other = newServer(1, { ...options, identity, timing })
  for (const server of [leader, other]) addresses.push(await server.listen())
  for (const server of [leader, other]) server.start()
  await eventually(() => expect(identity.cluster).toBe('ours'))
})

function makeIdentity(cluster: string | null) {
  return {
    cluster,
    join(other: string) {
      this.cluster ??= other
    },
  }
}

test('a message that impersonates another server is rejected with a clear message', async () => {
  const messages: string[] = []
  const logger = pino({}, { write: (line) => messages.push(JSON.parse(line).msg) })
  const deliveryHook: Carry = ({ kind, args }, deliver) => {
    if (kind === 'request') Object.assign(args, { candidateId: 2 })
    deliver()
  }
  const { servers } = await startCluster(2, { logger, carry: deliveryHook })
  await eventually(() => {
    expect(messages).toContain(
      'rejects a message from 0: it claims to come from server 2',
    )
  })
  for (const { consensus } of servers) expect(consensus.currentTerm).toBe(0)
})

/** Starts a follower after the leader has compacted the entries that it needs. */
async function startLaggingFollower(
  chunks: readonly string[],
  options: Partial<ServerOptions>,
) {
  const receivedChunks: string[] = []
  const stateMachine = {
    snapshot: () => chunks.values(),
    restore: () => ({ add: (chunk: string) => receivedChunks.push(chunk), end() {} }),
  }
  const servers = [0, 1, 2].map((id) => newServer(id, { ...options, stateMachine }))
  for (const server of servers) addresses.push(await server.listen())
  const [latecomer, ...others] = servers as [Server, ...Server[]]
  for (const server of others) server.start()
  await eventually(() => expect(others.some(isLeader)).toBe(true))
  for (const { consensus } of others) {
    await eventually(() => expect(consensus.commitIndex).toBeGreaterThan(0))
    consensus.takeSnapshot()
    await eventually(() => expect(consensus.base.index).toBeGreaterThan(0))
  }
  latecomer.start()
  return { latecomer, receivedChunks }
}

test('a snapshot arrives intact over the wire', async () => {
  const chunks = ['not ASCII: ☃ 😀\n', '\u0000\r\n', '\ufeffmark\n']
  const { latecomer, receivedChunks } = await startLaggingFollower(chunks, {
    minSnapshotLength: 0,
  })
  await eventually(() => expect(latecomer.consensus.commitIndex).toBeGreaterThan(0))
  expect(receivedChunks.join('')).toBe(chunks.join(''))
})

test('a chunk with a bad checksum is rejected and resent', async () => {
  const messages: string[] = []
  const logger = pino({}, { write: (line) => messages.push(JSON.parse(line).msg) })
  const { crc32 } = zlib
  const restoreCrc32 = () => {
    zlib.crc32 = crc32
    syncBuiltinESMExports()
  }
  onTestFinished(restoreCrc32)
  let nextChecksum = 0
  zlib.crc32 = () => nextChecksum++
  syncBuiltinESMExports()
  const options = { logger, minSnapshotLength: 0 }
  const { latecomer, receivedChunks } = await startLaggingFollower(
    ['a chunk\n'],
    options,
  )
  const rejection = 'its data does not match its checksum'
  await eventually(() => expect(messages.join()).toContain(rejection))
  expect(receivedChunks).toEqual([])
  restoreCrc32()
  await eventually(() => expect(latecomer.consensus.commitIndex).toBeGreaterThan(0))
  expect(receivedChunks).toEqual(['a chunk\n'])
})

// Not as in part6: an isolated leader steps down (CheckQuorum).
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
  await eventually(() => expect(servers.findIndex(isLeader)).not.toBe(old))
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
  // It never hears of the new leader, not even through replies to its own requests.
  expect(servers[old]?.consensus.report()).toMatchObject({ leaderId: null, term })
  const newLeaderId = servers.findIndex(isLeader)
  isolated = null
  await eventually(() => {
    expect(servers[old]?.consensus.report()).toMatchObject({ leaderId: newLeaderId })
  })
})

/** Three servers, led by the second. Traffic to the first goes through a test link. */
async function startFollowerBehindLink(timeoutMs: number, logger = silentLogger) {
  const link = new Link()
  onTestFinished(() => link.close())
  const roles: string[] = []
  const follower = newServer(0, {
    timing: { electionTimeout: [timeoutMs, timeoutMs] },
    onChange: ({ role }) => roles.push(role),
  })
  // No other server ever campaigns, however busy the machine is.
  const timing = { electionTimeout: [60_000, 60_000] as const }
  const servers = [follower, newServer(1, { logger }), newServer(2, { timing })]
  for (const server of servers) addresses.push(await server.listen(await freeAddress()))
  addresses[0] = await link.listen(true, addresses[0] as string)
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

test('requests to a silent peer are reported lost, and it catches up when it returns', {
  tags: 'slow',
}, async () => {
  const lost: Message[] = []
  const write = (line: string) => {
    const { rpc, reason } = JSON.parse(line)
    if (reason) lost.push(rpc)
  }
  const logger = pino({}, { write })
  const { follower, link, submit } = await startFollowerBehindLink(60_000, logger)
  // Like a frozen process, it accepts new connections too, but reads nothing.
  let thaw = () => {}
  const frozen = new Promise<void>((resolve) => {
    thaw = resolve
  })
  vi.spyOn(link.forward, 'transmit').mockReturnValue(frozen)
  lost.length = 0
  await eventually(() =>
    expect(lost[0]).toMatchObject({ method: 'AppendEntries', to: 0 }),
  )
  submit('x')
  thaw()
  await eventually(() => expect(loggedCommands(follower)).toContain('x'))
})

test('a peer that vanished during a handshake is reached when it returns', {
  tags: 'slow',
}, async () => {
  const members = createMembers(2)
  const timing = { electionTimeout: [60_000, 60_000] as const }
  const [leader, follower] = [
    newServer(0, { members }),
    // It doesn't call the leader, as if its own connection were stuck too.
    newServer(1, { members, timing, raftAddressOf: () => '127.0.0.1:1' }),
  ]
  const link = new Link()
  onTestFinished(() => link.close())
  addresses.push(await leader.listen(), await link.listen(true, await follower.listen()))
  // The first connection gets no answer in either direction, and no reset.
  const transmit = vi
    .spyOn(link.forward, 'transmit')
    .mockReturnValue(new Promise(() => {}))
  const reply = vi.spyOn(link.reverse, 'transmit').mockReturnValue(new Promise(() => {}))
  leader.start()
  await eventually(() => expect(reply).toHaveBeenCalled())
  link.blackHole()
  for (const spy of [transmit, reply]) spy.mockRestore()
  follower.start()
  await eventually(() => expect(follower.consensus.report().leaderId).toBe(0))
})

test('peers may have any address that gRPC accepts', async ({ skip }) => {
  skip(process.platform === 'win32', 'needs Unix sockets')
  const directory = mkdtempSync(join(tmpdir(), 'raft-sockets-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const timing = { electionTimeout: [60_000, 60_000] as const }
  const viaSocket = newServer(0, { timing })
  const viaName = newServer(1, { timing })
  const leader = newServer(2)
  addresses.push(await viaSocket.listen(`unix:${directory}/socket`))
  addresses.push(`dns:///${await viaName.listen()}`, await leader.listen())
  for (const server of runningServers) server.start()
  for (const { consensus } of [viaSocket, viaName]) {
    await eventually(() => expect(consensus.report().leaderId).toBe(2))
  }
})

test('nothing is sent to a removed peer', async () => {
  const { servers } = await startCluster(3)
  await eventually(() => expect(servers.filter(isLeader)).toHaveLength(1))
  const { consensus } = servers.find(isLeader) as Server
  const [removedPeer] = consensus.peers as [Peer]
  await eventually(() => {
    consensus.changes.request({ remove: removedPeer.id }, () => {})
    expect(consensus.peers).not.toContain(removedPeer)
  })
  expect(() => removedPeer.timeoutNow({ term: 0 }, () => {})).not.toThrow()
})

test('all reads pending at a follower are answered', { tags: 'slow' }, async () => {
  // The first server campaigns early and stays leader, however busy the machine is.
  const randomValues = [0]
  const { servers } = await startCluster(3, {
    timing: { electionTimeout: [200, 60_000] },
    random: () => randomValues.pop() ?? 1,
  })
  const isSyncedFollower = ({ consensus }: Server) => {
    const { leaderId, isLeader, commitIndex } = consensus.report()
    return leaderId !== null && !isLeader && commitIndex > 0
  }
  await eventually(() => expect(servers.some(isSyncedFollower)).toBe(true))
  const follower = servers.find(isSyncedFollower) as Server
  let replyCount = 0
  for (let i = 0; i < 3_000; i += 1) {
    follower.consensus.readIndex(() => {
      replyCount += 1
    })
  }
  await eventually(() => expect(replyCount).toBe(3_000))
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
