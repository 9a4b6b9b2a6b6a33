/** Runs the counter on three processes, kills the leader, and keeps counting. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'

const ids = [0, 1, 2]
const ports = await freePorts(6)
const cluster = ids.map((id) => `${id}=127.0.0.1:${ports[id]}/${ports[id + 3]}`).join()
const directory = mkdtempSync(join(tmpdir(), 'counter-'))
const servers = ids.map(start)
process.on('SIGINT', () => process.exit(130))
process.on('exit', () => {
  for (const { child } of servers) child.kill('SIGKILL')
  try {
    rmSync(directory, { recursive: true, maxRetries: 3 })
  } catch {
    // On Windows, a server that is still exiting holds on to its files.
    console.error(`could not delete ${directory}`)
  }
})

console.log('starting three servers')
for (const id of ids) await increment(id)
const leader = await findLeader()
console.log(`killing the leader, server ${leader}`)
servers[leader]?.child.kill('SIGKILL')
for (const id of ids) if (id !== leader) await increment(id)
console.log(`restarting server ${leader}`)
servers[leader] = start(leader)
await increment(leader)
process.exit()

function start(id: number) {
  const program = join(import.meta.dirname, 'counter-server.ts')
  const args = [...process.execArgv, program, `${id}`, cluster, join(directory, `${id}`)]
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  child.on('exit', (code) => code && process.exit(code))
  return {
    child,
    lines: createInterface({ input: child.stdout })[Symbol.asyncIterator](),
  }
}

async function increment(id: number): Promise<void> {
  servers[id]?.child.stdin.write('1\n')
  const reply = await servers[id]?.lines.next()
  console.log(`server ${id}: submit(1) returned ${reply?.value}`)
}

async function findLeader(): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${ports[3]}/status`)
  const { leader } = (await response.json()) as { leader: number | null }
  return leader ?? findLeader()
}

async function freePorts(length: number): Promise<number[]> {
  const listeners = Array.from({ length }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(listeners.map((listener) => once(listener, 'listening')))
  const ports = listeners.map((listener) => (listener.address() as AddressInfo).port)
  for (const listener of listeners) listener.close()
  return ports
}
