// @module-tag slow
// @module-tag real-time
/** TLS: which peers and clients are accepted, and how rejections are reported. */

import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, request as httpsRequest } from 'node:https'
import { connect as connectSocket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, type TLSSocket } from 'node:tls'
import { pino } from 'pino'
import { realClock, silentLogger } from 'tools/simulator'
import { freePorts } from 'tools/testing'
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { KeyValueClient } from '../../../part7/src/client.ts'
import { Server } from '../../../part7/src/server.ts'
import { MemoryStorage } from '../../../part7/src/storage.ts'
import {
  createMembers,
  noOpStateMachine,
} from '../../../part7/test/support/single-server.ts'
import { HttpTransport } from '../../src/http/transport.ts'
import { type Member, portOf } from '../../src/members.ts'
import { assertStopped } from '../../src/part7/backup/restore-check.ts'
import { Admin } from '../../src/part7/http/admin.ts'
import {
  type KeyValueServer,
  type ServeOptions,
  startServer,
} from '../../src/part7/node/serve.ts'
import { readSecrets, ServerTls, type TlsFiles } from '../../src/tls.ts'
import { CertificateAuthority } from '../support/certificates.ts'
import { resolveNamesTo } from '../support/names.ts'
import { CliProcess, run } from '../support/process-cluster.ts'

const TIMEOUT_MS = 120_000
/** An RSA key size that OpenSSL rejects on every platform. */
const WEAK_KEY_BITS = 512
const TOKEN = 'a-token-for-tests-0123456789'

let folder: string
let tokenFile: string
let ca: CertificateAuthority
let otherCa: CertificateAuthority
let rsaCa: CertificateAuthority
/** Each server's certificate files, by ID. */
let serverCerts: TlsFiles[]

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raft-tls-'))
  tokenFile = join(folder, 'tokens')
  writeFileSync(tokenFile, `${TOKEN}\n`)
  ca = await CertificateAuthority.create(folder, 'ca')
  otherCa = await CertificateAuthority.create(folder, 'other-ca')
  rsaCa = await CertificateAuthority.create(folder, 'rsa-ca', 'rsa')
  serverCerts = await Promise.all([0, 1, 2].map((id) => ca.issue(`raft-server-${id}`)))
  return () => rmSync(folder, { recursive: true })
})

const eventually = (check: () => unknown) =>
  vi.waitFor(check, { timeout: TIMEOUT_MS / 2, interval: 20 })

/** Collects a server's log messages. */
class LogCapture {
  readonly messages: string[] = []
  readonly logger = pino(
    {},
    { write: (line) => this.messages.push(JSON.parse(line).msg) },
  )

  get text(): string {
    return this.messages.join('\n')
  }
}

/** Complete servers, running in this process. */
class Cluster {
  readonly servers: KeyValueServer[] = []
  readonly logs: LogCapture[] = []
  readonly members: readonly Member[]

  static async start(size: number, tls: readonly TlsFiles[]): Promise<Cluster> {
    const ports = await freePorts(2 * size)
    const cluster = new Cluster(
      Array.from({ length: size }, (_, id) => ({
        id,
        raft: `127.0.0.1:${ports[2 * id]}`,
        http: `127.0.0.1:${ports[2 * id + 1]}`,
      })),
    )
    onTestFinished(() => cluster.stop())
    for (const { id } of cluster.members) {
      await cluster.launch(id, tls[id] as TlsFiles, { members: cluster.members })
    }
    return cluster
  }

  private constructor(members: readonly Member[]) {
    this.members = members
  }

  /** Starts one more server, which joins the cluster. */
  async grow(tls: TlsFiles): Promise<void> {
    const id = this.members.length
    const [raft, http] = await freePorts(2)
    const self = { id, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` }
    await this.launch(id, tls, { members: [], own: self, join: [this.http(0)] })
    await this.servers.at(-1)?.join()
  }

  async launch(
    id: number,
    tls: TlsFiles,
    overrides: Pick<ServeOptions, 'members'> & Partial<ServeOptions>,
  ): Promise<void> {
    const log = new LogCapture()
    const server = await startServer({
      id,
      join: [],
      insecure: false,
      tls: { ...tls, tokenFile },
      folder: mkdtempSync(join(folder, 'server-')),
      logger: log.logger,
      timeoutMs: 20_000,
      timing: { electionTimeout: [1_000, 2_000] },
      allowOrigins: [],
      maxConnections: 100,
      lease: false,
      ...overrides,
    })
    this.servers.push(server)
    this.logs.push(log)
  }

  http(id: number): string {
    return this.members[id]?.http as string
  }

  async stop(): Promise<void> {
    await Promise.all(this.servers.splice(0).map((server) => server.stop()))
  }
}

/** A transport that uses the credentials in these files. */
function transportWith(files: TlsFiles): HttpTransport {
  const transport = new HttpTransport(readSecrets(files))
  onTestFinished(() => transport.close())
  return transport
}

function createClient(cluster: Cluster, files: TlsFiles): KeyValueClient {
  return new KeyValueClient({
    servers: cluster.members.map(({ http }) => http),
    transport: transportWith(files),
    clock: realClock,
    random: Math.random,
    timeoutMs: 60_000,
  })
}

test('three servers with certificates elect a leader and accept a put over HTTPS', async () => {
  const cluster = await Cluster.start(3, serverCerts)
  const tokenClient = createClient(cluster, { tlsCa: ca.file, tokenFile })
  expect(await tokenClient.put('x', 'a')).toMatchObject({ held: true })
  const certificateClient = createClient(cluster, await ca.issue('client'))
  expect(await certificateClient.append('x', 'b')).toMatchObject({ previous: 'a' })
  expect(await tokenClient.get('x')).toMatchObject({ value: 'ab' })
  for (const log of cluster.logs) expect(log.text).not.toContain('rejected')
})

test('a joining server authenticates with its certificate', async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const intermediate = await CertificateAuthority.create(folder, 'mid', 'ec', ca)
  const files = await intermediate.issue('raft-server-1', 'chained-1')
  await cluster.grow({ ...files, tlsCa: ca.file })
  expect(cluster.logs[1]?.text).toContain('joined the cluster; its members are 0, 1')
})

test('only a server that has or gains peers needs clientAuth', async () => {
  const issueServerOnly = (id: number) =>
    ca.issue(`raft-server-${id}`, `usage-${id}`, { only: 'serverAuth' })
  const reason = (id: number) => `server ${id} cannot connect to peers, because`
  const files = await issueServerOnly(0)
  await expect(Cluster.start(2, [files])).rejects.toThrow(reason(0))

  const cluster = await Cluster.start(1, [files])
  const [server] = cluster.servers as [KeyValueServer]
  const [log] = cluster.logs as [LogCapture]
  await createClient(cluster, { tlsCa: ca.file, tokenFile }).put('x', 'a')
  await server.renewSecrets()
  expect(log.text).toContain('reloaded certificates')
  await expect(cluster.grow(await issueServerOnly(1))).rejects.toThrow(reason(1))
  await expect(cluster.grow(serverCerts[1] as TlsFiles)).rejects.toThrow(reason(0))

  await ca.issue('raft-server-0', 'usage-0')
  await server.renewSecrets()
  await cluster.grow(serverCerts[1] as TlsFiles)
  const certificate = await fetchCertificate(cluster.http(0))
  await issueServerOnly(0)
  await server.renewSecrets()
  expect(log.text).toContain(`keeping the current certificates and tokens: ${reason(0)}`)
  expect(await fetchCertificate(cluster.http(0))).toBe(certificate)

  // Its options still list it alone, but its log has a peer.
  await cluster.stop()
  const restart = { members: cluster.members, folder: server.identity.directory }
  await expect(cluster.launch(0, files, restart)).rejects.toThrow(reason(0))
})

test('a follower redirects to an https address', async () => {
  const cluster = await Cluster.start(3, serverCerts)
  const client = createClient(cluster, { tlsCa: ca.file, tokenFile })
  await client.put('x', 'a')
  const transport = transportWith({ tlsCa: ca.file, tokenFile })
  const locations = await Promise.all(
    cluster.members.map(async ({ http }) => {
      const request = { method: 'PUT', path: '/kv/x', body: 'b' } as const
      const { headers, body } = await transport.request(http, request)
      await body.dump()
      return headers.location
    }),
  )
  const redirects = locations.filter((location) => location !== undefined)
  expect(redirects).toHaveLength(2)
  for (const location of redirects) expect(location).toMatch(/^https:.*\/kv\/x$/)
})

test('a client with neither a trusted certificate nor a token gets 401', async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const wrongTokenFile = join(folder, 'wrong-token')
  writeFileSync(wrongTokenFile, 'not-a-token-of-the-servers')
  const foreignCert = await otherCa.issue('stranger')
  const validClient = createClient(cluster, { tlsCa: ca.file, tokenFile })
  const { version } = await validClient.put('x', 'a')
  for (const files of [
    { tlsCa: ca.file },
    { tlsCa: ca.file, tokenFile: wrongTokenFile },
    // This client trusts the server, but its own certificate is from another CA.
    { ...foreignCert, tlsCa: writeCaBundle(join(folder, 'trusted-by-client.pem')) },
  ]) {
    const transport = transportWith(files)
    for (const [method, path] of [
      ['PUT', '/kv/x'],
      ['GET', '/kv/x'],
      ['POST', '/sessions'],
      ['DELETE', '/members/0'],
      ['POST', '/block'],
      ['GET', '/status'],
      ['GET', '/log'],
      ['GET', '/none'],
    ] as const) {
      const response = await transport.request(cluster.http(0), { method, path })
      expect([path, response.statusCode]).toEqual([path, 401])
      expect(response.headers['www-authenticate']).toBe('Bearer')
      expect(await response.body.json()).toEqual({
        error: expect.stringMatching(/^authentication required; present a/),
      })
    }
    const ready = { method: 'GET', path: '/ready' } as const
    const { statusCode, body } = await transport.request(cluster.http(0), ready)
    expect(statusCode).toBe(200)
    await body.dump()
  }
  expect(await validClient.get('x')).toEqual({ value: 'a', version })
})

test('restore recognizes a running member without credentials', async () => {
  const cluster = await Cluster.start(1, serverCerts)
  await createClient(cluster, { tlsCa: ca.file, tokenFile }).put('x', 'a')
  const { members } = cluster
  const id = cluster.servers[0]?.identity.cluster ?? ''
  await expect(assertStopped({ id, members })).rejects.toThrow('is running')
  await assertStopped({ id: 'another', members })

  // If the 401 names no cluster, the certificate decides.
  await cluster.stop()
  const [member] = members as [Member]
  const server = createServer({ ...readSecrets(serverCerts[0] ?? {}) }, (_, response) =>
    response.writeHead(401).end(),
  )
  await once(server.listen(portOf(member.http), '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  await expect(assertStopped({ id, members })).rejects.toThrow('is running')
  await assertStopped({ id, members: [{ ...member, id: 1 }] })
})

/** Writes both CA certificates to one file. */
function writeCaBundle(file: string): string {
  writeFileSync(file, ca.text + otherCa.text)
  return file
}

/** Sends a request without a certificate, and also returns the TLS session. */
async function requestWithoutCertificate(address: string, session?: Buffer) {
  const [host = '', port] = address.split(':')
  const options = { host, port: Number(port), ca: ca.text }
  const socket: TLSSocket = connect({ ...options, ...(session && { session }) })
  let latestSession = session
  socket.on('session', (next) => {
    latestSession = next
  })
  await once(socket, 'secureConnect')
  socket.write(`GET /kv/x HTTP/1.1\r\nHost: ${host}\r\n\r\n`)
  const [response] = await once(socket, 'data')
  const isReused = socket.isSessionReused()
  socket.destroy()
  return { answer: String(response), session: latestSession, isReused }
}

test("resuming a TLS session that had no certificate doesn't authenticate", async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const first = await requestWithoutCertificate(cluster.http(0))
  expect(first).toMatchObject({
    isReused: false,
    answer: expect.stringMatching(/ 401 /),
  })
  const second = await requestWithoutCertificate(cluster.http(0), first.session)
  expect(second).toMatchObject({
    isReused: true,
    answer: expect.stringMatching(/ 401 /),
  })
})

const runningServers: Server[] = []

afterEach(async () => {
  for (const server of runningServers.splice(0)) await server.stop()
})

/** Starts two bare Raft servers with these TLS settings. */
async function startPair(
  first: ServerTls,
  second: ServerTls | null,
  logger = silentLogger,
): Promise<Server[]> {
  const addresses: string[] = []
  const servers = [first, second].map((tls, id) => {
    return new Server({
      id,
      members: createMembers(2),
      raftAddressOf: (member) => addresses[member.id] as string,
      clock: realClock,
      random: Math.random,
      logger,
      storage: new MemoryStorage(),
      apply: () => {},
      stateMachine: noOpStateMachine,
      ...(tls && { tls }),
    })
  })
  runningServers.push(...servers)
  for (const server of servers) addresses.push(await server.listen())
  for (const server of servers) server.start()
  return servers
}

function createTls(id: number, files: TlsFiles, log = new LogCapture()): ServerTls {
  return new ServerTls({ id, files, logger: log.logger })
}

test('a peer with a certificate from another CA is rejected with a reason', async () => {
  const log = new LogCapture()
  const foreignCert = await otherCa.issue('raft-server-1', 'stranger-1')
  // It trusts our CA, so only our side rejects the connection.
  const peerFiles = {
    ...foreignCert,
    tlsCa: writeCaBundle(join(folder, 'trusted-by-one.pem')),
  }
  const [server] = await startPair(
    createTls(0, serverCerts[0] as TlsFiles, log),
    createTls(1, peerFiles),
  )
  await eventually(() => {
    // Both incoming and outgoing connections are rejected.
    expect(log.text).toMatch(/^rejected 127.0.0.1: no trusted certificate/m)
    expect(log.text).toMatch(/^rejected server 1: .*certificate/m)
  })
  expect(server?.consensus.report()).toMatchObject({ term: 0, leaderId: null })
})

test("a peer with another server's certificate is rejected with a reason", async () => {
  const log = new LogCapture()
  const traces = new LogCapture()
  const files = serverCerts[2] as TlsFiles
  const [server] = await startPair(
    createTls(0, serverCerts[0] as TlsFiles, log),
    createTls(2, files),
    traces.logger,
  )
  const names = 'DNS:raft-server-2, IP Address:127.0.0.1'
  const reason = `its certificate is not valid for raft-server-1; its names are ${names}`
  await eventually(() => {
    expect(log.messages).toContain(`rejected a peer claiming to be server 1: ${reason}`)
    expect(log.messages).toContain(`rejected server 1: ${reason}`)
    // The rejected peer learns the reason too.
    expect(traces.messages).toContain(`PreVote to 0 got no reply: ${reason}`)
  })
  expect(server?.consensus.report()).toMatchObject({ term: 0, leaderId: null })
})

test('a peer that is no longer trusted is disconnected when certificates are reloaded', async () => {
  const caBundle = writeCaBundle(join(folder, 'trusted-for-now.pem'))
  const firstFiles = await otherCa.issue('raft-server-0', 'for-now')
  const secondFiles = {
    ...serverCerts[1],
    tlsCa: writeCaBundle(join(folder, 'trusted-for-long.pem')),
  }
  const cluster = await Cluster.start(2, [
    { ...firstFiles, tlsCa: caBundle },
    secondFiles,
  ])
  const admin = new Admin({
    servers: cluster.members.map(({ http }) => http),
    transport: transportWith({ tlsCa: secondFiles.tlsCa, tokenFile }),
    signal: AbortSignal.timeout(TIMEOUT_MS),
  })
  // Let each server lead once, so that each has a connection to the other.
  for (const id of [0, 1]) await admin.transfer(id)
  const [log] = cluster.logs as [LogCapture]
  expect(log.text).not.toContain('rejected')

  writeFileSync(caBundle, otherCa.text)
  await cluster.servers[0]?.renewSecrets()
  await eventually(() => {
    expect(log.text).toMatch(/^rejected 127.0.0.1: no trusted certificate/m)
    expect(log.text).toMatch(/^rejected server 1: .*certificate/m)
  })
})

test('a peer without TLS is rejected with a reason', async () => {
  const log = new LogCapture()
  const [server] = await startPair(createTls(0, serverCerts[0] as TlsFiles, log), null)
  await eventually(() => {
    expect(log.text).toMatch(/^rejected a connection: the TLS handshake failed/m)
  })
  expect(server?.consensus.report()).toMatchObject({ term: 0, leaderId: null })
})

test('a connection that never starts its handshake is closed, on both ports', async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const { raft, http } = cluster.members[0] as Member
  const closed = [raft, http].map(async (address) => {
    const [host = '', port] = address.split(':')
    const socket = connectSocket(Number(port), host).on('error', () => {})
    await once(socket, 'close')
  })
  await Promise.all(closed)
})

// macOS has no 127.0.0.2.
test.runIf(process.platform === 'linux')(
  'both ports are open on every address of the host, until the server stops',
  async () => {
    // Peers and clients use the second address.
    resolveNamesTo(['127.0.0.2', '127.0.0.1'])
    const cluster = await Cluster.start(2, serverCerts)
    const client = createClient(cluster, { tlsCa: ca.file, tokenFile })
    expect(await client.put('x', 'a')).toMatchObject({ held: true })
    const { raft, http } = cluster.members[0] as Member
    const connectAll = () =>
      [raft, http].flatMap((address) =>
        ['127.0.0.1', '127.0.0.2'].map((host) => connectSocket(portOf(address), host)),
      )
    const sockets = connectAll()
    await Promise.all(sockets.map((socket) => once(socket, 'connect')))
    for (const socket of sockets) socket.on('error', () => {})
    await cluster.stop()
    const errors = await Promise.all(connectAll().map((socket) => once(socket, 'error')))
    for (const [error] of errors) expect(error.code).toBe('ECONNREFUSED')
  },
)

test("shutdown doesn't wait for a connection that never starts its handshake", async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const [host = '', port] = cluster.http(0).split(':')
  const socket = connectSocket(Number(port), host).on('error', () => {})
  await once(socket, 'connect')
  const startedAt = performance.now()
  await cluster.stop()
  // Half of the handshake timeout.
  expect(performance.now() - startedAt).toBeLessThan(2_500)
})

test('a rolling CA rotation keeps the cluster available', async () => {
  const oldCa = await CertificateAuthority.create(folder, 'old-ca')
  const newCa = await CertificateAuthority.create(folder, 'next-ca')
  const caBundle = join(folder, 'trusted.pem')
  const issueAll = (authority: CertificateAuthority) =>
    Promise.all(
      [0, 1, 2].map(async (id) => {
        const files = await authority.issue(`raft-server-${id}`, `changing-${id}`)
        return { ...files, tlsCa: caBundle }
      }),
    )
  writeFileSync(caBundle, oldCa.text)
  const cluster = await Cluster.start(3, await issueAll(oldCa))
  const put = async (value: string) => {
    const client = createClient(cluster, { tlsCa: caBundle, tokenFile })
    expect(await client.put('x', value)).toMatchObject({ held: true })
  }
  await put('with the old')
  for (const change of [
    async () => writeFileSync(caBundle, oldCa.text + newCa.text),
    () => issueAll(newCa),
    async () => writeFileSync(caBundle, newCa.text),
  ]) {
    await change()
    for (const server of cluster.servers) {
      await server.renewSecrets()
      await put('with some of both')
    }
  }
  await put('with the new')
  for (const log of cluster.logs) {
    const reloads = log.messages.filter((one) => one.includes('reloaded certificates'))
    expect(reloads).toHaveLength(3)
    // A server that reloads its CAs hangs up on its peers, even during a handshake.
    // One that refuses a certificate gives that as the reason.
    expect(log.text).not.toMatch(/^rejected (?!.*\(socket hang up\)$)/m)
  }
})

test("repeated rejections don't flood the log", () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => {
    vi.useRealTimers()
  })
  const log = new LogCapture()
  const tls = createTls(0, serverCerts[0] as TlsFiles, log)
  for (let i = 0; i < 10; i += 1)
    tls.reportRejection('10.0.0.9', 'it has no certificate')
  expect(log.messages).toEqual(['rejected 10.0.0.9: it has no certificate'])
  for (let i = 0; i < 1_000; i += 1)
    tls.reportRejection(`host ${i}`, 'it has no certificate')
  expect(log.messages).toHaveLength(100)
  vi.advanceTimersByTime(60_001)
  tls.reportRejection('10.0.0.9', 'it has no certificate')
  expect(log.messages).toHaveLength(101)
})

/** The certificate that a server presents. */
async function fetchCertificate(address: string): Promise<string> {
  const [host = '', port] = address.split(':')
  const socket = connect({ host, port: Number(port), rejectUnauthorized: false })
  await once(socket, 'secureConnect')
  const certificate = socket.getPeerX509Certificate()?.toString() ?? ''
  socket.destroy()
  return certificate
}

test('SIGHUP reloads the files, and keeps the old ones if the new are invalid', async () => {
  const [raft, http] = await freePorts(2)
  const address = `127.0.0.1:${http}`
  const tokensPath = join(folder, 'changing-tokens')
  writeFileSync(tokensPath, `${TOKEN}\n`)
  const files = await rsaCa.issue('raft-server-0', 'hup')
  const program = new CliProcess([
    'serve',
    '--id',
    '0',
    '--cluster',
    `0=127.0.0.1:${raft}/${http}`,
    '--data',
    join(folder, 'hup'),
    ...toCliFlags({ ...files, tokenFile: tokensPath }),
  ])
  onTestFinished(() => void program.kill())
  const readCert = () => readFileSync(files.tlsCert, 'utf8').trim()
  const firstCert = readCert()
  await eventually(async () =>
    expect((await fetchCertificate(address)).trim()).toBe(firstCert),
  )

  writeFileSync(tokensPath, 'another-token-0123456789\n')
  await rsaCa.issue('raft-server-0', 'hup')
  const secondCert = readCert()
  process.kill(program.pid, 'SIGHUP')
  await eventually(async () =>
    expect((await fetchCertificate(address)).trim()).toBe(secondCert),
  )
  const statusWith = async (credentials: TlsFiles) => {
    const request = { method: 'GET', path: '/status' } as const
    const { statusCode, body } = await transportWith(credentials).request(
      address,
      request,
    )
    await body.dump()
    return statusCode
  }
  expect(await statusWith({ tlsCa: rsaCa.file, tokenFile })).toBe(401)
  expect(await statusWith({ tlsCa: rsaCa.file, tokenFile: tokensPath })).toBe(200)

  writeFileSync(files.tlsKey, 'no key')
  process.kill(program.pid, 'SIGHUP')
  const reason = `${files.tlsKey} contains no unencrypted PEM private key`
  await eventually(() => {
    expect(program.stderr).toContain(
      `keeping the current certificates and tokens: ${reason}`,
    )
  })
  await rsaCa.issue('raft-server-0', 'hup', { keySize: WEAK_KEY_BITS })
  process.kill(program.pid, 'SIGHUP')
  await eventually(() => {
    expect(program.stderr).toContain(
      `${files.tlsCert} with ${files.tlsKey} cannot be used`,
    )
  })
  expect((await fetchCertificate(address)).trim()).toBe(secondCert)
  expect(await statusWith({ tlsCa: rsaCa.file, tokenFile: tokensPath })).toBe(200)
  expect((await program.kill('SIGTERM')).code).toBe(0)
})

function toCliFlags({ tlsCert, tlsKey, tlsCa, tokenFile }: TlsFiles): string[] {
  const filesByOption = { tlsCert, tlsKey, tlsCa, tokenFile }
  return Object.entries(filesByOption).flatMap(([name, file]) => {
    const option = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
    return file === undefined ? [] : [option, file]
  })
}

test('an invalid TLS file is named in the error', async () => {
  const [good] = serverCerts as [TlsFiles]
  const yesterday = new Date(Date.now() - 86_400_000)
  const nextWeek = new Date(Date.now() + 604_800_000)
  const garbageFile = join(folder, 'garbage')
  const missingFile = join(folder, 'none')
  writeFileSync(
    garbageFile,
    '-----BEGIN CERTIFICATE-----\n?\n-----END CERTIFICATE-----\n',
  )
  const expired = await ca.issue('raft-server-0', 'late', { expiresAt: yesterday })
  const notYetValid = await ca.issue('raft-server-0', 'early', { expiresAt: nextWeek })
  const foreign = await otherCa.issue('raft-server-0', 'foreign')
  const weak = await rsaCa.issue('raft-server-0', 'weak', { keySize: WEAK_KEY_BITS })
  const intermediate = await CertificateAuthority.create(
    folder,
    'other-mid',
    'ec',
    otherCa,
  )
  const chained = await intermediate.issue('raft-server-0', 'chained')
  const clientOnly = await ca.issue('raft-server-0', 'client-only', {
    only: 'clientAuth',
  })
  for (const [files, message] of [
    [{ ...good, tlsCert: missingFile }, `${missingFile} cannot be read: ENOENT`],
    [{ ...good, tlsCa: missingFile }, `${missingFile} cannot be read: ENOENT`],
    [{ ...good, tlsCert: garbageFile }, `${garbageFile} contains no PEM certificate`],
    [{ ...good, tlsCa: good.tlsKey }, `${good.tlsKey} contains no PEM certificate`],
    [
      { ...good, tlsKey: good.tlsCert },
      `${good.tlsCert} contains no unencrypted PEM private key`,
    ],
    [
      { ...good, tlsKey: serverCerts[1]?.tlsKey },
      `the key in ${serverCerts[1]?.tlsKey} does not match ${good.tlsCert}`,
    ],
    [expired, `${expired.tlsCert} has expired: it was valid until`],
    [notYetValid, `${notYetValid.tlsCert} is not valid until`],
    [
      { ...foreign, tlsCa: ca.file },
      `${foreign.tlsCert} is not signed by a CA in ${ca.file}`,
    ],
    [{ ...chained, tlsCa: ca.file }, `${chained.tlsCert} is not signed by a CA in`],
    [chained, `put the root CA in ${intermediate.file}`],
    [clientOnly, `${clientOnly.tlsCert} is not valid for a TLS server`],
    [weak, `${weak.tlsCert} with ${weak.tlsKey} cannot be used: `],
    [
      serverCerts[1],
      `${serverCerts[1]?.tlsCert} is not valid for raft-server-0: its names are DNS:raft`,
    ],
    [{ ...good, tlsCa: undefined }, '--token-file require --tls-ca'],
    [{ ...good, tlsKey: undefined }, '--tls-cert and --tls-key must be given together'],
    [{ tlsCa: ca.file }, 'a server needs --tls-cert, --tls-key and --tls-ca'],
    [
      { ...good, tokenFile: garbageFile },
      `${garbageFile} must contain one token per line`,
    ],
  ] as [TlsFiles, string][]) {
    await expect(async () => createTls(0, files).verify()).rejects.toThrow(message)
  }
})

test('a server with invalid TLS files exits with 2 and creates no data directory', async () => {
  const dataDir = join(folder, 'not-made')
  const serve = (...args: readonly string[]) =>
    run('serve', '--id', '0', '--data', dataDir, ...args)
  const { tlsCert = '', tlsKey = '' } = serverCerts[1] ?? {}
  const mismatchedFiles = { ...serverCerts[0], tlsKey }
  expect(await serve(...toCliFlags(mismatchedFiles))).toMatchObject({
    code: 2,
    errors: `error: the key in ${tlsKey} does not match ${serverCerts[0]?.tlsCert}\n`,
  })
  expect(await serve(...toCliFlags(serverCerts[1] as TlsFiles))).toMatchObject({
    code: 2,
    errors: expect.stringMatching(
      `^error: ${tlsCert} is not valid for raft-server-0.*\n$`,
    ),
  })
  expect(existsSync(dataDir)).toBe(false)
})

test('the CLI speaks TLS, and explains authentication failures', async () => {
  const cluster = await Cluster.start(1, serverCerts)
  const http = cluster.http(0)
  const runCli = (command: readonly string[], files: TlsFiles, timeoutS = 20) => {
    const serverArgs = ['--server', `https://${http}`, '--timeout', `${timeoutS}`]
    return run(...command, ...serverArgs, ...toCliFlags(files))
  }
  const validFiles = { tlsCa: ca.file, tokenFile }
  expect(await runCli(['put', 'x', 'a'], validFiles)).toMatchObject({ code: 0 })
  const clientCert = await ca.issue('client')
  expect(await runCli(['get', 'x'], clientCert)).toMatchObject({
    code: 0,
    output: 'a\n',
  })
  expect(await runCli(['members'], validFiles)).toMatchObject({ code: 0 })
  const rejection = 'not done: authentication required; present a certificate'
  for (const command of [['put', 'x', 'b'], ['members']]) {
    expect(await runCli(command, { tlsCa: ca.file })).toMatchObject({
      code: 1,
      errors: expect.stringContaining(rejection),
    })
  }
  const wrongCaFiles = { ...validFiles, tlsCa: otherCa.file }
  expect(await runCli(['get', 'x'], wrongCaFiles, 1)).toMatchObject({
    code: 1,
    errors: expect.stringContaining(`not done: ${http} cannot be trusted (`),
  })
  expect(await runCli(['get', 'x'], { tokenFile })).toMatchObject({
    code: 2,
    errors: 'error: --tls-cert, --tls-key and --token-file require --tls-ca\n',
  })
})

test("followers proxy a page's request over mutual TLS, once it is authenticated", async () => {
  const cluster = await Cluster.start(3, serverCerts)
  const put = (id: number, files: TlsFiles) =>
    new Promise((resolve, reject) => {
      const { ca, cert, key } = readSecrets(files) ?? {}
      const headers = { Origin: `https://${cluster.http(id)}` }
      const options = { ca, cert, key, headers, method: 'PUT', agent: false }
      httpsRequest(`https://${cluster.http(id)}/kv/x`, options)
        .on('response', (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end('a')
    })
  const clientCert = await ca.issue('page')
  for (const id of [0, 1, 2]) {
    await expect.poll(() => put(id, clientCert), { timeout: 30_000 }).toBe(200)
    expect(await put(id, { tlsCa: ca.file })).toBe(401)
  }
})
