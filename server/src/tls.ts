/**
 * Mutual TLS, which authenticates both ends and encrypts the traffic with certificates
 * signed by a CA. Server 3's certificate has the DNS name `raft-server-3`, along with
 * the names that clients use to reach it. Clients present a certificate or a token.
 *
 * All secrets come from files, which are read at startup and on every reload.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { AddressInfo, Server as Listener, Socket } from 'node:net'
import { duplexPair } from 'node:stream'
import {
  checkServerIdentity,
  connect,
  createSecureContext,
  createServer,
  type PeerCertificate,
  type SecureContext,
  type Server,
  TLSSocket,
  type TlsOptions,
} from 'node:tls'
import type { Logger } from 'pino'
import { listenOnAll } from './bind.ts'
import { UsageError } from './errors.ts'
import { RateLimitedWarnings } from './warnings.ts'

/** The files named on the command line. */
export interface TlsFiles {
  /** The certificate, followed by any intermediate certificates. */
  readonly tlsCert?: string
  readonly tlsKey?: string
  /** One or more CA certificates. */
  readonly tlsCa?: string
  readonly tokenFile?: string
}

/** The contents of the files. */
export interface TlsSecrets {
  readonly ca: string
  readonly cert?: string
  readonly key?: string
  /** A server accepts any of them, and a client sends the first. */
  readonly tokens: readonly string[]
}

/** Null if TLS is off. @throws UsageError if a file is missing or invalid. */
export function readSecrets(files: TlsFiles): TlsSecrets | null {
  const { tlsCert, tlsKey, tlsCa, tokenFile } = files
  if (tlsCa === undefined) {
    if ((tlsCert ?? tlsKey ?? tokenFile) === undefined) return null
    throw new UsageError('--tls-cert, --tls-key and --token-file require --tls-ca')
  }
  const authorities = readCertificates(tlsCa)
  const baseSecrets = {
    ca: authorities.join(''),
    tokens: tokenFile === undefined ? [] : readTokens(tokenFile),
  }
  if (tlsCert === undefined && tlsKey === undefined) return baseSecrets
  if (tlsCert === undefined || tlsKey === undefined) {
    throw new UsageError('--tls-cert and --tls-key must be given together')
  }
  const [certificate, ...intermediates] = readCertificates(tlsCert) as [X509Certificate]
  if (!certificate.checkPrivateKey(readPrivateKey(tlsKey))) {
    throw new UsageError(`the key in ${tlsKey} does not match ${tlsCert}`)
  }
  assertCurrentlyValid(certificate, tlsCert)
  return {
    ...baseSecrets,
    cert: [certificate, ...intermediates].join(''),
    key: readText(tlsKey),
  }
}

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    throw new UsageError(`${file} cannot be read: ${(error as Error).message}`)
  }
}

const CERTIFICATE_PATTERN = /-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----/gs

function readCertificates(file: string): X509Certificate[] {
  const blocks = readText(file).match(CERTIFICATE_PATTERN) ?? []
  try {
    if (blocks.length > 0) return blocks.map((block) => new X509Certificate(block))
  } catch {}
  throw new UsageError(`${file} contains no PEM certificate`)
}

function readPrivateKey(file: string): KeyObject {
  const text = readText(file)
  try {
    return createPrivateKey(text)
  } catch {
    throw new UsageError(`${file} contains no unencrypted PEM private key`)
  }
}

function assertCurrentlyValid(
  { validFrom, validTo }: X509Certificate,
  file: string,
): void {
  const now = Date.now()
  if (Date.parse(validTo) < now) {
    throw new UsageError(`${file} has expired: it was valid until ${validTo}`)
  }
  if (Date.parse(validFrom) > now) {
    throw new UsageError(`${file} is not valid until ${validFrom}`)
  }
}

/** The format of RFC 6750. Shorter tokens could be guessed. */
const TOKEN_PATTERN = /^[\w.~+/-]{16,512}=*$/

/**
 * One token per line, so an old token can stay valid while clients rotate to a new one.
 */
function readTokens(file: string): string[] {
  const tokens = readText(file)
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '')
  if (tokens.length > 0 && tokens.every((token) => TOKEN_PATTERN.test(token)))
    return tokens
  throw new UsageError(
    `${file} must contain one token per line, each at least 16 letters or digits`,
  )
}

interface ServerTlsOptions {
  readonly id: number
  readonly files: TlsFiles
  /** Receives warnings about rejected connections. */
  readonly logger: Logger
}

/** How long a connection may take to complete the handshake. */
const HANDSHAKE_TIMEOUT_MS = 5_000

/** Holds a server's certificates and accepts TLS connections from its peers. */
export class ServerTls {
  readonly nameOf = serverDnsName
  readonly checkCertificate = checkCertificateName
  /** The secrets currently in use. */
  secrets: Required<TlsSecrets>
  /** Why peers would reject connections from this server, or null if they wouldn't. */
  whyNoPeers: string | null = null
  private readonly config: ServerTlsOptions
  private readonly servers: Server[] = []
  private readonly listeners: Listener[] = []
  private readonly sockets = new Set<Socket>()
  private readonly warnings: RateLimitedWarnings

  /** @throws UsageError */
  constructor(options: ServerTlsOptions) {
    this.config = options
    this.warnings = new RateLimitedWarnings(options.logger)
    this.secrets = this.loadSecrets()
  }

  /** Call this before listening. @throws UsageError if nobody could trust this server. */
  async verify(): Promise<void> {
    this.whyNoPeers = await checkHandshake(this.secrets, this.config)
  }

  /**
   * Reloads the files.
   *
   * @returns whether the trusted CAs changed.
   * @throws UsageError, in which case nothing changes.
   */
  async renew(needsPeers: () => boolean): Promise<boolean> {
    const secrets = this.loadSecrets()
    const whyNoPeers = await checkHandshake(secrets, this.config)
    if (whyNoPeers && needsPeers()) throw new UsageError(whyNoPeers)
    const previous = this.secrets
    this.secrets = secrets
    this.whyNoPeers = whyNoPeers
    for (const server of this.servers) server.setSecureContext(this.secrets)
    return this.secrets.ca !== previous.ca
  }

  private loadSecrets(): Required<TlsSecrets> {
    const { files, id } = this.config
    const { ca, cert, key, tokens } = readSecrets(files) ?? {}
    if (ca === undefined || cert === undefined || key === undefined || !tokens) {
      throw new UsageError('a server needs --tls-cert, --tls-key and --tls-ca')
    }
    const certificate = new X509Certificate(cert)
    if (certificate.checkHost(serverDnsName(id)) === undefined) {
      const names = `its names are ${certificate.subjectAltName ?? 'none'}`
      throw new UsageError(
        `${files.tlsCert} is not valid for ${serverDnsName(id)}: ${names}`,
      )
    }
    return { ca, cert, key, tokens }
  }

  /** When its own certificate expires. */
  get validTo(): string {
    return new X509Certificate(this.secrets.cert).validTo
  }

  /** For connections to peers. */
  get context(): SecureContext {
    return createSecureContext(this.secrets)
  }

  /**
   * Requests a client certificate without requiring one. See `hasTrustedCertificate`.
   */
  get options(): TlsOptions {
    const { ca, cert, key } = this.secrets
    const clientAuth = { requestCert: true, rejectUnauthorized: false }
    return { ca, cert, key, ...clientAuth, handshakeTimeout: HANDSHAKE_TIMEOUT_MS }
  }

  /** Registers a listener, so that it picks up reloaded certificates. */
  track<T extends Server>(server: T): T {
    this.servers.push(server)
    server.on('tlsClientError', (_error, socket) => socket.destroy())
    server.on('connection', (socket: Socket) => {
      this.sockets.add(socket)
      socket.once('close', () => this.sockets.delete(socket))
    })
    return server
  }

  /** Listens for peers, and passes on connections with a trusted certificate. */
  async listen(
    address: string,
    onConnection: (socket: TLSSocket) => void,
  ): Promise<string> {
    const server = this.track(createServer({ ...this.options, ALPNProtocols: ['h2'] }))
    server.on('secureConnection', (socket) => {
      socket.on('error', () => {}) // Whoever reads the socket sees it close.
      if (hasTrustedCertificate(socket)) return onConnection(socket)
      const { authorizationError } = socket
      const peer = socket.remoteAddress ?? 'a connection'
      this.reportRejection(peer, `no trusted certificate (${authorizationError})`)
      socket.destroy()
    })
    server.on('tlsClientError', ({ message }) => {
      this.reportRejection('a connection', `the TLS handshake failed (${message})`)
    })
    try {
      this.listeners.push(...(await listenOnAll(server, address)))
    } catch (error) {
      throw new Error(`cannot listen at ${address}: ${(error as Error).message}`)
    }
    return address.replace(/\d+$/, String((server.address() as AddressInfo).port))
  }

  /** Accepts no more connections. */
  close(): void {
    for (const server of new Set([...this.servers, ...this.listeners])) server.close()
  }

  /** Closes all connections, even those that have not finished their TLS handshake. */
  hangUp(): void {
    for (const socket of this.sockets) socket.destroy()
  }

  reportRejection(peer: string, reason: string): void {
    this.warnings.warn(`rejected ${peer}: ${reason}`)
  }
}

/**
 * Lets TLS itself check a server's certificate, in both of the roles that it plays.
 *
 * @returns why it fails as a client's certificate, which matters only to peers, or null.
 * @throws UsageError if it fails as a server's.
 */
async function checkHandshake(
  secrets: Required<TlsSecrets>,
  { id, files: { tlsCert, tlsKey, tlsCa } }: ServerTlsOptions,
): Promise<string | null> {
  const { asServer, asClient } = await performHandshake(
    secrets,
    serverDnsName(id),
  ).catch(({ message }: Error) => {
    throw new UsageError(`${tlsCert} with ${tlsKey} cannot be used: ${message}`)
  })
  const advice =
    'use a certificate whose chain allows both serverAuth and clientAuth in ' +
    'extendedKeyUsage'
  if (asServer === 'INVALID_PURPOSE')
    throw new UsageError(`${tlsCert} is not valid for a TLS server; ${advice}`)
  if (asServer) {
    throw new UsageError(
      `${tlsCert} is not signed by a CA in ${tlsCa} through a valid chain ` +
        `(${asServer}); put the root CA in ${tlsCa}, and any intermediate CAs after ` +
        `the certificate in ${tlsCert}`,
    )
  }
  if (!asClient) return null
  return (
    `server ${id} cannot connect to peers, because ${tlsCert} is not valid for a TLS ` +
    `client (${asClient}); ${advice}`
  )
}

/** Connects to ourselves in memory. @returns each role's error code, if it has one. */
async function performHandshake(secrets: Required<TlsSecrets>, servername: string) {
  const [serverEnd, clientEnd] = duplexPair()
  // Each side finishes the handshake regardless, so that we get both verdicts.
  const options = { ...secrets, rejectUnauthorized: false }
  const server = createServer({ ...options, requestCert: true })
  server.on('tlsClientError', (error) => server.emit('error', error))
  // Hanging up can fail a write that is still in progress.
  server.on('secureConnection', (socket) => socket.on('error', () => {}))
  const client = connect({ ...options, servername, socket: clientEnd })
  try {
    const handshake = Promise.all([
      once(server, 'secureConnection'),
      once(client, 'secureConnect'),
    ])
    server.emit('connection', serverEnd)
    const [[accepted]] = await handshake
    const [asServer, asClient] = [client, accepted as TLSSocket].map((socket) =>
      socket.authorized ? null : String(socket.authorizationError),
    )
    return { asServer, asClient }
  } finally {
    client.destroy()
    serverEnd.destroy()
  }
}

/** The DNS name that only this server's certificate has. */
export function serverDnsName(id: number): string {
  return `raft-server-${id}`
}

/** Returns an error if the certificate isn't valid for the name. */
export function checkCertificateName(
  name: string,
  certificate?: PeerCertificate,
): Error | undefined {
  if (certificate && !checkServerIdentity(name, certificate)) return
  const names = certificate?.subjectaltname ?? 'none'
  return new Error(`its certificate is not valid for ${name}; its names are ${names}`)
}

/**
 * Whether a client presented a certificate signed by the CA. `authorized` isn't enough:
 * Node also sets it when a client resumes a TLS session that never had a certificate.
 */
export function hasTrustedCertificate(socket: Socket): boolean {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return false
  return socket.getPeerX509Certificate() !== undefined
}
