/** Starts a three-member cluster of the installed etcd, and builds its requests. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { freePorts } from '../src/live/processes/ports.ts'
import { eventually } from './benchmark.ts'
import { directorySize, formatHttpRequest, type KvCluster } from './clusters.ts'
import { encodeStrings } from './grpc-connection.ts'

/** The same interval as for our servers, so that restart times are comparable. */
const POLLING = { everyMs: 20, forMs: 30_000 }

/** Null if etcd isn't installed. */
export function etcdVersion(): string | null {
  const { stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' })
  return /etcd Version: (\S+)/.exec(stdout ?? '')?.[1] ?? null
}

/** Says which etcd was measured, for a table's heading. */
export function etcdVersionNote(): string {
  const version = etcdVersion()
  return version
    ? `etcd ${version}`
    : 'etcd was skipped because it is not installed (apt-get install etcd-server)'
}

/**
 * Its puts and gets go through the JSON gateway; see `overGrpc`.
 *
 * @param args extra arguments for every member.
 * @param logFiles where each member's log is appended. By default it is discarded.
 */
export async function startEtcd(
  args: readonly string[] = [],
  logFiles: readonly string[] = [],
): Promise<KvCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'raft-bench-etcd-'))
  const ports = await freePorts(6)
  const address = (i: number) => `127.0.0.1:${ports[i]}`
  const names = ['0', '1', '2']
  const initialCluster = names.map((name, i) => `${name}=http://${address(i)}`).join(',')
  const launch = (i: number) => {
    const peerUrl = `http://${address(i)}`
    const clientUrl = `http://${address(3 + i)}`
    const memberArgs = Object.entries({
      '--name': `${i}`,
      '--data-dir': join(folder, `${i}`),
      '--listen-peer-urls': peerUrl,
      '--initial-advertise-peer-urls': peerUrl,
      '--listen-client-urls': clientUrl,
      '--advertise-client-urls': clientUrl,
      '--initial-cluster': initialCluster,
      '--initial-cluster-state': 'new',
      '--log-level': 'error',
    }).flat()
    const file = logFiles[i]
    return execa('etcd', [...memberArgs, ...args], {
      stdio: ['ignore', 'ignore', file ? { file, append: true } : 'ignore'],
      reject: false,
    })
  }
  const children = names.map((_, i) => launch(i))
  const addresses = names.map((_, i) => address(3 + i))
  const kill = async (i: number, signal: NodeJS.Signals = 'SIGKILL') => {
    children[i]?.kill(signal)
    await children[i]
  }
  return {
    name: 'etcd',
    addresses,
    leader: () => waitForLeader(addresses),
    put: (host, key, value) =>
      formatHttpRequest('POST', host, '/v3/kv/put', toGatewayJson({ key, value })),
    get: (host, key) =>
      formatHttpRequest('POST', host, '/v3/kv/range', toGatewayJson({ key })),
    kill: (clientAddress, signal) => kill(addresses.indexOf(clientAddress), signal),
    async restart(clientAddress) {
      const i = addresses.indexOf(clientAddress)
      children[i] = launch(i)
      await waitForConvergence(addresses)
    },
    diskBytes: (clientAddress) =>
      directorySize(join(folder, `${addresses.indexOf(clientAddress)}`)),
    async stop() {
      await Promise.all(names.map((_, i) => kill(i)))
      rmSync(folder, { recursive: true })
    },
  }
}

/** The same cluster, with puts and gets in etcd's own protocol. */
export function overGrpc(etcd: KvCluster): KvCluster {
  return {
    ...etcd,
    grpcPaths: { put: '/etcdserverpb.KV/Put', get: '/etcdserverpb.KV/Range' },
    put: (_host, key, value) => encodeStrings(key, value),
    get: (_host, key) => encodeStrings(key),
  }
}

function waitForLeader(addresses: readonly string[]): Promise<string> {
  return eventually('etcd elected no leader', POLLING, async () => {
    const statuses = await Promise.all(addresses.map(fetchEtcdStatus))
    const i = statuses.findIndex(
      ({ leader, id }) => leader !== undefined && leader === id,
    )
    return addresses[i] ?? null
  })
}

async function waitForConvergence(addresses: readonly string[]): Promise<void> {
  await eventually('the etcd members did not converge', POLLING, async () => {
    const statuses = await Promise.all(addresses.map(fetchEtcdStatus))
    const states = new Set(statuses.map(({ leader, applied }) => `${leader} ${applied}`))
    return (statuses[0]?.leader !== undefined && states.size === 1) || null
  })
}

/** The fields that we use. */
interface EtcdStatus {
  readonly leader?: string
  readonly raftTerm?: string
  readonly raftAppliedIndex?: string
  readonly header?: { readonly member_id: string }
}

/** Every field is undefined if the member doesn't respond. */
export async function fetchEtcdStatus(address: string) {
  const url = `http://${address}/v3/maintenance/status`
  const signal = AbortSignal.timeout(POLLING.forMs)
  const status: EtcdStatus = await fetch(url, { method: 'POST', body: '{}', signal })
    .then((response) => response.json() as EtcdStatus)
    .catch(() => ({}))
  const { leader, raftAppliedIndex: applied, raftTerm: term, header } = status
  return { leader, applied, term, id: header?.member_id }
}

/** The gateway expects keys and values in base64. */
function toGatewayJson(value: Readonly<Record<string, string>>): string {
  return JSON.stringify(value, (_, field) =>
    typeof field === 'string' ? Buffer.from(field).toString('base64') : field,
  )
}
