/**
 * Run by command.test.ts: injects faults in namespaces and prints the effects as JSON.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { request } from 'undici'
import { Cluster } from '../../../src/live/processes/cluster.ts'
import { Namespaces } from '../../../src/live/processes/namespaces.ts'
import { findServerProgram } from '../../../src/live/processes/program.ts'
import {
  namespaceTempDir,
  rerunInNamespaces,
} from '../../../src/live/processes/unshare.ts'

const TIMEOUT_MS = 40_000

process.exitCode =
  namespaceTempDir() === null ? await rerunInNamespaces() : await observe()

async function observe(): Promise<number> {
  const namespaces = new Namespaces([0, 1, 2])
  const faults: string[] = []
  const deaths: number[] = []
  const cluster = await Cluster.start({
    program: findServerProgram('part6'),
    servers: 3,
    folder: mkdtempSync(join(namespaceTempDir() ?? '', 'machines-')),
    namespaces,
    // Far longer than a busy machine takes to respond.
    serveArgs: ['--election-timeout', '1000-2000'],
    useDefaultPorts: true,
    onLine: ({ event }) => event.event === 'fault' && faults.push(event.msg),
    onUnexpectedExit: (id) => deaths.push(id),
  })
  const observed: Record<string, unknown> = {}
  const first = await cluster.admin.waitForLeader()

  cluster.faults.machineFault(first, 'no cable', 'x', (machines) =>
    machines.setCable(first, false),
  )
  const newLeader = async () => {
    const leader = await cluster.admin.leader()
    return leader !== null && leader !== first ? leader : null
  }
  await pollUntil(newLeader)
  observed.isSilentWithoutCable = (await cluster.status(first)) === null
  cluster.faults.machineFault(first, 'cable', 'x', (machines) =>
    machines.setCable(first, true),
  )
  observed.isHeardAgain = (await pollUntil(() => cluster.status(first))) !== null

  cluster.faults.cut({ from: 0, to: 1 })
  observed.hearsOverTheCutLink = await receivesPacket(1, { from: 0, namespaces })
  observed.hearsTheOtherWay = await receivesPacket(0, { from: 1, namespaces })
  cluster.faults.restore({ from: 0, to: 1 })
  observed.hearsAfterwards = await receivesPacket(1, { from: 0, namespaces })

  const victim = await cluster.admin.waitForLeader()
  cluster.faults.fillDisk(victim)
  const put = async (value: string) => {
    // Send to every server: whichever is leader accepts it, and all must persist it.
    const options = { method: 'PUT', body: value } as const
    const urls = cluster.ids.map((id) => `http://${cluster.address(id)}/kv/key`)
    await Promise.all(urls.map((url) => request(url, options).catch(() => {})))
    return cluster.processState(victim) === 'down' || null
  }
  observed.exitsOnFullDisk = await pollUntil(() => put('x'.repeat(8_192)))
  cluster.faults.freeDisk(victim)
  observed.restartsWithFreeSpace =
    (await pollUntil(() => cluster.status(victim))) !== null
  if (namespaces.hasClocks) {
    namespaces.setClock(victim, 7_200)
    // libfaketime rereads the clock file once a second.
    observed.hoursAhead = await pollUntil(async () => {
      const { headers } = await request(`http://${cluster.address(victim)}/status`)
      const aheadMs = Date.parse(String(headers.date)) - Date.now()
      return Math.round(aheadMs / 3_600_000) || null
    })
  }
  // The bridge must keep its MAC address when machines are added.
  const originalMac = bridgeMac()
  for (const id of [3, 4, 5, 6, 7, 8]) namespaces.add(id)
  observed.bridgeKeepsItsMac = bridgeMac() === originalMac
  // The paused server handles the block request only after it has timed out.
  cluster.pause(victim)
  observed.blockWasAcknowledged = await cluster.faults.block(victim)
  cluster.resume(victim)
  await pollUntil(async () => (await cluster.status(victim))?.blocked || null)
  await cluster.faults.heal()
  observed.describesThreads =
    /^server 0, process \d+\n {2}(node|MainThread|node-MainThread) \S/.test(
      cluster.describeProcesses(),
    )
  observed.isCutOff = (await pollUntil(() => cluster.status(victim))).blocked
  observed.deaths = deaths
  await cluster.close()
  process.stdout.write(`${JSON.stringify(observed)}\n`)
  return 0
}

/** Whether a UDP packet gets through. TCP can't test one direction alone. */
async function receivesPacket(
  to: number,
  { from, namespaces }: { from: number; namespaces: Namespaces },
): Promise<boolean> {
  const script = `
    const socket = require('node:dgram').createSocket('udp4')
    socket.bind(99, () => console.log('listens'))
    socket.on('message', () => process.exit(0))
    setTimeout(() => process.exit(1), 2_000)`
  const inNamespace = (id: number) => ['netns', 'exec', `server-${id}`]
  const listener = spawn('ip', [...inNamespace(to), process.execPath, '-e', script])
  const exited = once(listener, 'exit')
  await once(listener.stdout, 'data')
  const sendCommand = `echo word >/dev/udp/${namespaces.serverHost(to)}/99`
  spawnSync('ip', [...inNamespace(from), 'bash', '-c', sendCommand])
  const [code] = await exited
  return code === 0
}

/** A bridge borrows a port's MAC address unless it was given its own. */
function bridgeMac(): string {
  const { stdout } = spawnSync('ip', ['-o', 'link', 'show', 'raft'], {
    encoding: 'utf8',
  })
  return /link\/ether \S+/.exec(stdout)?.[0] ?? 'none'
}

async function pollUntil<T>(poll: () => Promise<T | null>): Promise<T> {
  const deadline = performance.now() + TIMEOUT_MS
  for (;;) {
    const found = await poll()
    if (found !== null) return found
    if (performance.now() > deadline) throw new Error(`timed out waiting for: ${poll}`)
    await sleep(50)
  }
}
