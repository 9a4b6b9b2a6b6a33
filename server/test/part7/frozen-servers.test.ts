// @module-tag slow
// @module-tag real-time
/** Commands and checks that know several servers get past one that is frozen. */
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { createServer, type RequestListener, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pino } from 'pino'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { parseMembers } from '../../src/members.ts'
import { startServer } from '../../src/part7/node/serve.ts'
import { CliProcess, run } from '../support/process-cluster.ts'
import { startCluster } from '../support/process-load.ts'

/** Generous enough for a busy machine. */
const TIMEOUT_MS = 120_000

/** Starts a scripted server. By default it accepts requests and never responds. */
async function startFakeServer(listener: RequestListener = () => {}) {
  const paths: unknown[] = []
  const server = createServer(listener).on('request', ({ url }) => paths.push(url))
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return { port, paths, flags: ['--server', `127.0.0.1:${port}`] }
}

function tempDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'raft-frozen-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

test('commands move on from a frozen server', { timeout: TIMEOUT_MS }, async () => {
  const cluster = await startCluster(1)
  const file = join(tempDirectory(), 'backup')
  for (const command of [
    ['put', 'x', '1'],
    ['list'],
    ['transfer', '--to', '0'],
    ['backup', file],
  ]) {
    const frozen = await startFakeServer()
    const servers = [...frozen.flags, '--server', cluster.address(0)]
    const result = await run(...command, ...servers, '--timeout', '20')
    expect(result, command[0]).toMatchObject({ code: 0 })
    expect(frozen.paths, command[0]).toHaveLength(1)
  }
  expect(existsSync(file)).toBe(true)
})

test('a backup moves on if its download stalls', { timeout: TIMEOUT_MS }, async () => {
  const cluster = await startCluster(1)
  const stalling = await startFakeServer((_, response) => response.write('{'))
  const healthy = await startFakeServer(async ({ url }, response) => {
    // Stay silent at first, so that the other server is chosen.
    if (!stalling.paths.includes('/snapshot')) return
    response.end(await (await fetch(`http://${cluster.address(0)}${url}`)).text())
  })
  const file = join(tempDirectory(), 'backup')
  const result = await run('backup', file, ...stalling.flags, ...healthy.flags)
  expect(result).toMatchObject({ code: 0 })
  expect(stalling.paths).toContain('/snapshot')
})

test('a backup asks a second server if the first is silent, and takes either', {
  timeout: TIMEOUT_MS,
}, async () => {
  const cluster = await startCluster(1)
  const snapshot = await (await fetch(`http://${cluster.address(0)}/snapshot`)).text()
  const backUpFrom = async (winner: 0 | 1) => {
    const downloads: ServerResponse[] = []
    const listener: RequestListener = ({ url }, response) => {
      if (url === '/ready') response.end()
      else if (downloads.push(response) === 2) downloads[winner]?.end(snapshot)
    }
    const servers = await Promise.all([0, 1].map(() => startFakeServer(listener)))
    const directory = tempDirectory()
    const flags = servers.flatMap((server) => server.flags)
    const { code } = await new CliProcess(['backup', join(directory, 'b'), ...flags])
      .ended
    expect({ code, files: readdirSync(directory) }).toEqual({ code: 0, files: ['b'] })
  }
  await Promise.all([backUpFrom(0), backUpFrom(1)])
})

test('a server learns of its removal although a member is frozen', {
  timeout: TIMEOUT_MS,
}, async () => {
  const frozen = await startFakeServer()
  const view = { cluster: null, committed: true, removed: [2] }
  const informedPeer = await startFakeServer((_, response) =>
    response.end(JSON.stringify(view)),
  )
  const [ownPort, ...raftPorts] = await freePorts(4)
  const members = parseMembers(
    [frozen.port, informedPeer.port, ownPort]
      .map((port, id) => `${id}=127.0.0.1:${raftPorts[id]}/${port}`)
      .join(','),
  )
  const onRemoved = vi.fn()
  const server = await startServer({
    id: 2,
    explicit: members,
    members,
    join: [],
    folder: tempDirectory(),
    onRemoved,
    logger: pino({ level: 'silent' }),
    insecure: false,
    lease: false,
    timeoutMs: 20_000,
    allowOrigins: [],
    maxConnections: 100,
  })
  try {
    await vi.waitFor(() => expect(onRemoved).toHaveBeenCalled(), 20_000)
    await vi.waitFor(() => expect(frozen.paths).toContain('/members'), 20_000)
  } finally {
    await server.stop()
  }
})
