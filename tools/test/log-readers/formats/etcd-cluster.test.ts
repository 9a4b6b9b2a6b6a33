// @module-tag slow
// @module-tag real-time
/** Records a real etcd cluster and compares the analysis with etcd's own status API. */
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { eventually } from '../../../bench/benchmark.ts'
import type { KvCluster } from '../../../bench/clusters.ts'
import { etcdVersion, fetchEtcdStatus, startEtcd } from '../../../bench/etcd.ts'
import { installWithApt } from '../../../src/base/cli/apt.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { summarizeFiles } from '../cluster-logs.ts'

interface Leader {
  readonly term: number
  readonly server: string
}

if (etcdVersion() === null) {
  await installWithApt('Installing etcd-server with apt-get …', ['etcd-server'])
}

/**
 * Each member is named after its index.
 *
 * @param excluded a member that can't respond.
 */
function waitForLeader(cluster: KvCluster, excluded?: string): Promise<Leader> {
  const polling = { everyMs: 50, forMs: 60_000 }
  const addresses = cluster.addresses.filter((address) => address !== excluded)
  return eventually('etcd has no stable leader', polling, async () => {
    const statuses = await Promise.all(addresses.map(fetchEtcdStatus))
    const address =
      addresses[statuses.findIndex(({ id, leader }) => id && id === leader)]
    if (address === undefined) return null
    // The status shows the term of the last applied entry, so apply one first.
    const isApplied = await post(address, 'kv/put', { key: btoa('key') })
    const { id, leader, term } = await fetchEtcdStatus(address)
    if (!isApplied || id === undefined || id !== leader) return null
    return { term: Number(term), server: `${cluster.addresses.indexOf(address)}` }
  })
}

async function post(address: string, path: string, body: object): Promise<boolean> {
  const request = { method: 'POST', body: JSON.stringify(body) }
  return fetch(`http://${address}/v3/${path}`, request).then(
    async (response) => (await response.text()) !== '' && response.ok,
    () => false,
  )
}

async function recordFailover(
  args: string[],
  files: string[],
): Promise<[Leader, Leader]> {
  const cluster = await startEtcd(['--log-level', 'info', ...args], files)
  try {
    const first = await waitForLeader(cluster)
    const address = cluster.addresses[Number(first.server)] ?? ''
    await cluster.kill(address)
    const second = await waitForLeader(cluster)
    await cluster.restart(address)
    return [first, second]
  } finally {
    await cluster.stop()
  }
}

async function runCheck(files: string[]) {
  const args = ['--check', '--json', '--out-dir', tempFolder(), ...files]
  const { exitCode, stdout } = await runHere(
    'tools/src/visualizer/command/cli.ts',
    ...args,
  )
  return { exitCode, pages: JSON.parse(stdout) as unknown }
}

// CI counts a skipped test as a failure.
test.skipIf(etcdVersion() === null).each([
  ['default logger', ['--pre-vote=false']],
  ['zap with pre-votes', ['--logger', 'zap', '--pre-vote']],
])('finds the leaders of a real failover (needs etcd): %s', async (_, args) => {
  const directory = tempFolder()
  const files = ['a', 'b', 'c'].map((name) => join(directory, `${name}.log`))
  const [first, second] = await recordFailover(args, files)
  expect(second.term).toBeGreaterThan(first.term)
  expect(await runCheck(files)).toMatchObject({
    exitCode: 0,
    pages: [{ leaders: expect.arrayContaining([first, second]), violations: [] }],
  })

  // Make the old leader claim its successor's term.
  const file = files[Number(first.server)] ?? ''
  const lines = readFileSync(file, 'utf8').split('\n')
  const claim = lines.find((line) => line.includes('became leader')) ?? ''
  appendFileSync(file, `${claim.replace(/term \d+/, `term ${second.term}`)}\n`)
  const evidence = expect.arrayContaining([{ file, line: lines.length }])
  expect(await runCheck(files)).toMatchObject({
    exitCode: 1,
    pages: [
      { violations: expect.arrayContaining([expect.objectContaining({ evidence })]) },
    ],
  })
})

type Fault = (cluster: KvCluster, leader: string) => Promise<void>

function stopAndRestart(signal: 'SIGKILL' | 'SIGTERM'): Fault {
  return async (cluster, leader) => {
    await cluster.kill(leader, signal)
    await waitForLeader(cluster, leader)
    await cluster.restart(leader)
  }
}

async function freeze(cluster: KvCluster, leader: string): Promise<void> {
  // `kill` sends any signal, but resolves only when the process exits.
  void cluster.kill(leader, 'SIGSTOP')
  await waitForLeader(cluster, leader)
  // The default logger has whole seconds, so a shorter wait could look like none.
  await sleep(2500)
  void cluster.kill(leader, 'SIGCONT')
  await eventually(
    'the leader did not step down',
    { everyMs: 50, forMs: 60_000 },
    async () => {
      const { id, leader: knownLeader } = await fetchEtcdStatus(leader)
      return (knownLeader !== undefined && knownLeader !== id) || null
    },
  )
}

async function removeLeader(cluster: KvCluster, leader: string): Promise<void> {
  const { id } = await fetchEtcdStatus(leader)
  // The member may exit before it responds.
  await post(leader, 'cluster/member/remove', { ID: id })
  await waitForLeader(cluster, leader)
}

const FAULTS: readonly (readonly [Fault, RegExp])[] = [
  [stopAndRestart('SIGKILL'), /^leader crashed or was killed/],
  [freeze, /frozen|stalled/],
  [stopAndRestart('SIGTERM'), /^leader was shut down/],
  [removeLeader, /^leader was removed/],
]

test.skipIf(etcdVersion() === null).each([
  ['default logger', []],
  ['zap', ['--logger', 'zap']],
])(
  'tells a killed, frozen, stopped and removed leader apart (needs etcd): %s',
  { timeout: 240_000 },
  async (_, args) => {
    const directory = tempFolder()
    const files = ['a', 'b', 'c'].map((name) => join(directory, `${name}.log`))
    // Pre-votes and a long timeout keep a busy machine from causing its own elections.
    const stableFlags = ['--pre-vote', '--election-timeout', '2000']
    const flags = [
      '--log-level',
      'info',
      '--strict-reconfig-check=false',
      ...stableFlags,
    ]
    const cluster = await startEtcd([...flags, ...args], files)
    const victims: Leader[] = []
    try {
      for (const [inject] of FAULTS) {
        const victim = await waitForLeader(cluster)
        victims.push(victim)
        await inject(cluster, cluster.addresses[Number(victim.server)] ?? '')
      }
    } finally {
      await cluster.stop()
    }
    const logs = files.map((file) => [file, readFileSync(file, 'utf8')])
    const [page] = await summarizeFiles(Object.fromEntries(logs))
    const causes = victims.map(
      (victim) =>
        page?.terms.find(({ term, leader }) => leader && term > victim.term)?.cause,
    )
    expect(causes).toEqual(FAULTS.map(([, cause]) => expect.stringMatching(cause)))
  },
)
