// @module-tag slow
// @module-tag real-time
/** Records a real etcd cluster and compares the analysis with etcd's own status API. */
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { eventually } from '../../bench/benchmark.ts'
import type { KvCluster } from '../../bench/clusters.ts'
import { etcdVersion, fetchEtcdStatus, startEtcd } from '../../bench/etcd.ts'
import { installWithApt } from '../../src/cli/apt.ts'
import { folder } from './logs.ts'

interface Leader {
  readonly term: number
  readonly server: string
}

const PROGRAM = fileURLToPath(new URL('../../bin/raft-testlog-viz.js', import.meta.url))

if (etcdVersion() === null) {
  await installWithApt('Installing etcd-server with apt-get …', ['etcd-server'])
}

/** Each member is named after its index. */
function waitForLeader(cluster: KvCluster): Promise<Leader> {
  const polling = { everyMs: 50, forMs: 60_000 }
  return eventually('etcd has no stable leader', polling, async () => {
    const address = await cluster.leader()
    // The status shows the term of the last applied entry, so apply one first.
    const body = JSON.stringify({ key: btoa('key') })
    const response = await fetch(`http://${address}/v3/kv/put`, { method: 'POST', body })
    await response.text()
    const { id, leader, term } = await fetchEtcdStatus(address)
    if (!response.ok || id === undefined || id !== leader) return null
    return { term: Number(term), server: `${cluster.addresses.indexOf(address)}` }
  })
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

async function check(files: string[]) {
  const args = [PROGRAM, '--check', '--json', '--out-dir', folder(), ...files]
  const { exitCode, stdout } = await execa(process.execPath, args, { reject: false })
  return { exitCode, pages: JSON.parse(stdout) as unknown }
}

// CI counts a skipped test as a failure.
test.skipIf(etcdVersion() === null).each([
  ['default logger', ['--pre-vote=false']],
  ['zap with pre-votes', ['--logger', 'zap', '--pre-vote']],
])('finds the leaders of a real failover (needs etcd): %s', async (_, args) => {
  const directory = folder()
  const files = ['a', 'b', 'c'].map((name) => join(directory, `${name}.log`))
  const [first, second] = await recordFailover(args, files)
  expect(second.term).toBeGreaterThan(first.term)
  expect(await check(files)).toMatchObject({
    exitCode: 0,
    pages: [{ leaders: expect.arrayContaining([first, second]), violations: [] }],
  })

  // Make the old leader claim its successor's term.
  const file = files[Number(first.server)] ?? ''
  const lines = readFileSync(file, 'utf8').split('\n')
  const claim = lines.find((line) => line.includes('became leader')) ?? ''
  appendFileSync(file, `${claim.replace(/term \d+/, `term ${second.term}`)}\n`)
  const evidence = expect.arrayContaining([{ file, line: lines.length }])
  expect(await check(files)).toMatchObject({
    exitCode: 1,
    pages: [
      { violations: expect.arrayContaining([expect.objectContaining({ evidence })]) },
    ],
  })
})
