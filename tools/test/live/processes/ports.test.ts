// @module-tag slow
// @module-tag real-time
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import {
  checkPorts,
  checkSavedPorts,
  parsePort,
} from '../../../src/live/processes/port-options.ts'
import { areFree, freePorts } from '../../../src/live/processes/ports.ts'
import { runHere } from '../../support/run-here.ts'
import { describeServerParts, run, scriptCommand } from '../../support/start-command.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { startClusterCommand } from '../cluster/command.ts'

/** The first of five consecutive free ports. */
async function freePortRange(): Promise<number> {
  const [base = 0] = await freePorts(1)
  return (await areFree([1, 2, 3, 4].map((i) => base + i))) ? base : freePortRange()
}

async function occupy(port: number): Promise<void> {
  const server = createServer().listen(port, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
}

test('two workers never get the same port, and a claim keeps no process alive', async () => {
  // Picked at random, dozens of these would coincide.
  const ours = await freePorts(500)
  const script = `import { freePorts } from './tools/src/live/processes/ports.ts'
    console.log(JSON.stringify([...await freePorts(1000), ...await freePorts(1000)]))`
  const { stdout } = await run(scriptCommand(script), { reject: true })
  expect(new Set([...ours, ...JSON.parse(stdout)]).size).toBe(2500)
})

describeServerParts('serve', (part) => {
  test.each([
    ['Raft', 0],
    ['HTTP', 1],
  ])('names a busy %s port and its option', async (kind, offset) => {
    const base = await freePortRange()
    await occupy(base + offset)
    const cluster = `--cluster=0=127.0.0.1:${base}/${base + 1}`
    const args = [part, 'serve', '--id=0', cluster, '--data', tempFolder()]
    const { exitCode, stderr } = await run(['./raft.sh', ...args])
    expect(stderr).toMatch(/^error: .*--cluster.*$/)
    expect(stderr).toContain(`the ${kind} port ${base + offset} is already in use`)
    expect(exitCode).toBe(1)
  })
})

describe('port options', () => {
  test.each([
    ['cluster', '--raft-port', 2],
    ['cluster', '--page-port', 0],
    ['chaos', '--http-port', 1],
  ])('%s %s names a busy port', async (name, flag, offset) => {
    const base = await freePortRange()
    await occupy(base + offset)
    const { exitCode, stderr } = await runHere(
      `tools/src/live/${name}/cli.ts`,
      '--no-open',
      `${flag}=${base}`,
    )
    expect(stderr.trimEnd()).toMatch(
      new RegExp(`^error: port ${base + offset} .*in use.*${flag}$`),
    )
    expect(exitCode).toBe(2)
  })

  test('a cluster listens on the requested ports', async () => {
    const base = await freePortRange()
    const data = tempFolder()
    const ports = [
      `--raft-port=${base}`,
      `--http-port=${base + 2}`,
      `--page-port=${base + 4}`,
    ]
    const { ready } = await startClusterCommand('--servers=2', '--data', data, ...ports)
    expect(new URL(ready.page).port).toBe(`${base + 4}`)
    await expect
      .poll(() => readFileSync(join(data, 'server-1.log'), 'utf8'), { timeout: 120_000 })
      .toContain(`"raft":"127.0.0.1:${base + 1}","http":"127.0.0.1:${base + 3}"`)
  })

  test('overlapping and invalid ports are rejected', async () => {
    const raftPort = await freePortRange()
    const ports = { raftPort, httpPort: raftPort + 2 }
    await expect(checkPorts(ports, 2)).resolves.toBeUndefined()
    await expect(checkPorts(ports, 3)).rejects.toThrow(`overlap at port ${raftPort + 2}`)
    await expect(checkPorts({ raftPort: 65_536 }, 1)).rejects.toThrow('out of range')
    for (const text of ['', '0', '65536', '1e3', '-1']) {
      expect(() => parsePort(text)).toThrow('from 1 to 65535')
    }
  })

  test('a saved cluster keeps its ports', async () => {
    const raftPort = await freePortRange()
    const saved = [{ id: 0, host: '127.0.0.1', raftPort, httpPort: raftPort + 1 }]
    await expect(checkSavedPorts(saved, { raftPort }, 'data')).resolves.toBeUndefined()
    await expect(
      checkSavedPorts(saved, { httpPort: raftPort + 2 }, 'data'),
    ).rejects.toThrow('omit --http-port')
    await occupy(raftPort + 1)
    await expect(checkSavedPorts(saved, {}, 'data')).rejects.toThrow(
      `port ${raftPort + 1}`,
    )
  })
})
