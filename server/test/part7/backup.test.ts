// @module-tag slow
// @module-tag real-time
/** Backing up a cluster, and restoring a new one from the backup. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Configurations } from '../../../part7/src/configuration.ts'
import { formatMember, type Member } from '../../src/members.ts'
import {
  CliProcess,
  eventually,
  type ProcessCluster,
  run,
} from '../support/process-cluster.ts'
import { startCluster } from '../support/process-load.ts'

// Generous enough for a busy machine.
vi.setConfig({ testTimeout: 240_000 })
const FAILOVER_ARGS = ['--election-timeout', '500-1000', '--timeout', '20']

function tempDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'raft-part7-backup-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

function launch(...args: readonly string[]): CliProcess {
  const cliProcess = new CliProcess([...args, ...FAILOVER_ARGS])
  onTestFinished(async () => {
    await cliProcess.kill()
  })
  return cliProcess
}

/** Reuses the addresses of an earlier cluster with a new data directory. */
function serverArgs(cluster: ProcessCluster, id: number, directory: string): string[] {
  return [...addressArgs(cluster, id), '--data', join(directory, `${id}`)]
}

function addressArgs({ members }: ProcessCluster, id: number): string[] {
  const address = formatMember(members[id] as Member).replace(/^.*=/, '')
  return ['--id', `${id}`, '--address', address]
}

async function get(key: string, server: string): Promise<string> {
  const { output } = await run('get', key, '--server', server, '--timeout', '60')
  return output.trim()
}

async function fetchClusterId(server: string): Promise<string> {
  const { output } = await run('members', '--json', '--server', server)
  return JSON.parse(output).cluster
}

test('a cluster restored from a backup has the data and rejects the old servers', async () => {
  const cluster = await startCluster(3, FAILOVER_ARGS)
  const [firstAddress = ''] = cluster.addresses
  await run('put', 'color', 'blue', '--server', firstAddress)
  const directory = tempDirectory()
  const file = join(directory, 'backup')
  const followerAddress = cluster.address(((await cluster.leader()) + 1) % 3)
  const backup = await run('backup', file, '--server', followerAddress)
  expect(backup).toMatchObject({ code: 0, errors: '' })
  expect(backup.output).toMatch(/backup with entries up to \d+\n$/)
  expect(readFileSync(file, 'utf8')).toContain('"color=blue"')
  // An existing file is never overwritten.
  const secondBackup = await run('backup', file, '--server', followerAddress)
  expect(secondBackup).toMatchObject({ code: 2 })
  expect(secondBackup.errors).toContain('backup already exists')

  const oldClusterId = await fetchClusterId(firstAddress)
  expect(oldClusterId).toMatch(/^[0-9a-f]{16}$/)
  await run('put', 'color', 'lost', '--server', firstAddress)
  for (const id of cluster.ids) await cluster.program(id).kill()
  const args = [0, 1, 2].map((id) => serverArgs(cluster, id, directory))
  expect(await run('restore', file, ...(args[0] as string[]))).toMatchObject({
    code: 0,
  })
  const restored = launch('serve', ...(args[0] as string[]))
  const server = launch('serve', ...(args[1] as string[]), '--join', firstAddress)
  const address = cluster.address(1)
  await eventually('the server did not join', async () => {
    return (await get('color', address)) === 'blue' || null
  })
  const newClusterId = await fetchClusterId(firstAddress)
  expect(newClusterId).toMatch(/^[0-9a-f]{16}$/)
  expect(newClusterId).not.toBe(oldClusterId)
  expect(restored.stderr).toContain(`"cluster":"${newClusterId}"`)

  // Start a server of the old cluster with its old data.
  const oldServer = cluster.launch(2)
  await eventually('the old server was not rejected', async () => {
    return (
      oldServer.stderr.includes(
        `to cluster ${newClusterId}, but server 2 to ${oldClusterId}`,
      ) || null
    )
  })
  const rejection = `rejects a message from 2: server 1 belongs to cluster ${newClusterId}`
  await eventually('the rejection was not logged', async () => {
    return server.stderr.includes(rejection) || null
  })
  await oldServer.kill()
  const oldDataArgs = ['--data', cluster.dataDir(2), '--join', firstAddress]
  const joinAttempt = await run('serve', ...addressArgs(cluster, 2), ...oldDataArgs)
  expect(joinAttempt).toMatchObject({ code: 1 })
  expect(joinAttempt.errors).toContain(`move ${cluster.dataDir(2)} aside`)
})

test("one surviving server's data restores a cluster that has lost its quorum", async () => {
  const cluster = await startCluster(3, FAILOVER_ARGS)
  await run('put', 'color', 'blue', '--server', cluster.address(0))
  const oldClusterId = await fetchClusterId(cluster.address(0))
  await eventually('the write was not replicated', async () => {
    const { output } = await run(
      'get',
      'color',
      '--server',
      cluster.address(2),
      '--stale',
    )
    return output === 'blue\n' || null
  })
  await cluster.converged()
  await cluster.program(0).kill()
  expect(await run('restore', '--id', '0', '--data', cluster.dataDir(0))).toMatchObject({
    code: 1,
    errors: expect.stringContaining(`a server is running at ${cluster.address(2)}`),
  })
  // The other two lose their disks, and a supervisor restarts them.
  for (const id of [0, 1]) {
    await cluster.program(id).kill()
    rmSync(cluster.dataDir(id), { recursive: true })
  }
  const exits = await Promise.all([0, 1].map((id) => cluster.launch(id).ended))
  const rejected = { code: 1, errors: expect.stringContaining('has no data') }
  expect(exits).toMatchObject([rejected, rejected])
  const wrongSurvivor = await run('restore', '--id', '0', '--data', cluster.dataDir(0))
  expect(wrongSurvivor.errors).toContain('has no entries')
  await cluster.program(2).kill()
  // Without a restore, it would wait forever for a quorum. Its address comes from its
  // data directory.
  const survivorArgs = ['--id', '2', '--data', cluster.dataDir(2)]
  const restored = await run('restore', ...survivorArgs)
  expect(restored).toMatchObject({ code: 0, errors: '' })
  expect(restored.output).toContain('restored server 2 as new cluster')
  launch('serve', ...survivorArgs)
  expect(await get('color', cluster.address(2))).toBe('blue')
  expect(await fetchClusterId(cluster.address(2))).not.toBe(oldClusterId)
})

test("a removed server can start a new cluster from its old cluster's backup", () => {
  const createMember = (id: number) => ({ id, address: `server-${id}` })
  const oldConfig = { members: [createMember(0)], removed: [3] }
  const noOpEntry = { term: 2, command: null }
  const configurations = new Configurations([])
  const placed = { index: 5, configuration: oldConfig }
  configurations.begin({ index: 9, term: 1, placed }, [])
  expect(configurations.isRemoved(3, 9)).toBe(true)
  configurations.begin({ index: 9, term: 1, placed }, [
    { ...noOpEntry, configuration: { members: [createMember(3)], removed: [] } },
  ])
  expect(configurations.isRemoved(3, 9)).toBe(false)
  expect(configurations.mayCampaign(3, 9)).toBe(true)
})

test('restore explains an invalid backup or an empty data directory', async () => {
  const directory = tempDirectory()
  const file = join(directory, 'backup')
  const targetArgs = ['--id', '0', '--data', join(directory, 'data')]
  writeFileSync(file, 'no backup\n')
  const cases = [
    [[file], 'backup is not a valid backup: it is corrupt: its header or footer'],
    [[join(directory, 'missing')], 'missing is not a valid backup: ENOENT'],
    [[], 'has no log to restore from; specify a backup file'],
  ] as const
  for (const [args, expected] of cases) {
    const { code, errors } = await run('restore', ...args, ...targetArgs)
    expect({ code, errors }).toEqual({
      code: 1,
      errors: expect.stringContaining(expected),
    })
  }
  const { errors } = await run('restore', file, '--id', '0', '--data', directory)
  expect(errors).toContain('is not a valid backup')
})
