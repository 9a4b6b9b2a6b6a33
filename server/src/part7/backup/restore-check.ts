/**
 * Restoring a server's own data beside its running cluster would split that cluster in
 * two. So `restore` first looks for the members that the server's log names.
 */
import { once } from 'node:events'
import { type ClientRequest, get as httpGet, type IncomingMessage } from 'node:http'
import { get as httpsGet } from 'node:https'
import { connect } from 'node:net'
import { json } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { StartError } from '../../errors.ts'
import { CLUSTER_HEADER, hashClusterId } from '../../http/auth.ts'
import { hostOf, type Member, portOf } from '../../members.ts'
import { checkCertificateName, serverDnsName } from '../../tls.ts'
import type { PeerStatus } from '../http/admin.ts'

/** What a data directory knows about its cluster. */
export interface LoggedCluster {
  readonly id: string | undefined
  readonly members: readonly Member[]
}

const TIMEOUT_MS = 2_000

/** @throws StartError if a server of this cluster is still running. */
export async function assertStopped(
  { id, members }: LoggedCluster,
  timeoutMs = TIMEOUT_MS,
): Promise<void> {
  if (id === undefined) return
  const findings = await Promise.all(members.map((each) => probe(each, id, timeoutMs)))
  const running = findings.filter((finding) => finding !== null)
  if (running.length === 0) return
  throw new StartError(
    `restoring this server's own data would split cluster ${id} in two: ` +
      `${running.join(', ')}. To restore a backup, give its file name. If the quorum ` +
      'is lost for good, stop every server first; see "Quorum loss" in docs/running.md',
  )
}

/** @returns what runs at this member's address, or null if it's not of this cluster. */
async function probe(
  { id, raft, http }: Member,
  cluster: string,
  timeoutMs: number,
): Promise<string | null> {
  const signal = AbortSignal.timeout(timeoutMs)
  // The log doesn't say whether the cluster uses TLS.
  const results = await Promise.allSettled([
    probeWithoutTls(http, cluster, signal),
    probeWithTls(http, id, cluster, signal),
  ])
  if (results.some((result) => result.status === 'fulfilled' && result.value))
    return `a server is running at ${http}`
  const errors = results.flatMap((each) =>
    each.status === 'rejected' ? each.reason : [],
  )
  const hasResponded = errors.length < results.length
  if (hasResponded || !errors.some(({ name }) => name === 'AbortError')) return null
  // A frozen server can wake up. Another program is unlikely to hold both of its ports.
  const areOpen = await Promise.all([raft, http].map((each) => isOpen(each, timeoutMs)))
  return areOpen.every(Boolean) ? `a server seems to be frozen at ${http}` : null
}

async function probeWithoutTls(
  address: string,
  cluster: string,
  signal: AbortSignal,
): Promise<boolean> {
  const request = httpGet(`http://${address}/status`, { signal, agent: false })
  const status = await json(await responseTo(request)).catch(() => null)
  return (status as PeerStatus | null)?.cluster === cluster
}

/**
 * We have no credentials, so we go by the 401, or else by the name in the certificate.
 * That needn't be verified: we send no secrets, and a false one only stops the restore.
 */
async function probeWithTls(
  address: string,
  id: number,
  cluster: string,
  signal: AbortSignal,
): Promise<boolean> {
  const options = { signal, agent: false, rejectUnauthorized: false }
  const response = await responseTo(httpsGet(`https://${address}/status`, options))
  const certificate = (response.socket as TLSSocket).getPeerCertificate()
  response.destroy()
  const hash = response.headers[CLUSTER_HEADER]
  if (hash !== undefined) return hash === hashClusterId(cluster)
  return (
    response.statusCode === 401 && !checkCertificateName(serverDnsName(id), certificate)
  )
}

function responseTo(request: ClientRequest): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request.on('response', resolve).on('error', reject)
  })
}

async function isOpen(address: string, timeoutMs: number): Promise<boolean> {
  const host = hostOf(address).replace(/^\[|\]$/g, '')
  const socket = connect(portOf(address), host)
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(timeoutMs) })
    return true
  } catch {
    return false
  } finally {
    socket.destroy()
  }
}
