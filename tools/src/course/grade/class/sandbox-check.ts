/** Proves that the sandbox starts Node and confines it, before any student's code runs. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { basename } from 'node:path'
import { createTempDir } from '../../../base/cli/cleanup.ts'
import { UsageError } from '../../../base/cli/exit.ts'
import { confinedNode, type Sandbox } from '../runner/sandbox.ts'
import { isInside } from './students.ts'

/** Prints what it can do to a folder and a port of ours. */
const PROBE = `const fs = require('fs'), [folder, port] = process.argv.slice(1)
fs.writeFileSync('own', '')
try { fs.readdirSync(folder); console.log('it lets code read your files') } catch {}
try { fs.writeFileSync(folder + '/new', ''); console.log('it lets code write') } catch {}
const socket = require('net').connect(port, '127.0.0.1')
socket.on('connect', () => { console.log('it has a network'); socket.destroy() })
socket.on('error', () => console.log('confined'))`

const ADVICE = `On Linux and WSL, install bubblewrap, as in: sudo apt install bubblewrap
Docker and Ubuntu 24.04 block it by default, and macOS needs its own sandbox-exec; \
see "The sandbox" in docs/teaching.md.
On a disposable machine or container, --no-sandbox runs the code with your rights.`

/** @param dir the class's directory. @throws UsageError */
export async function checkSandbox(sandbox: Sandbox, dir: string): Promise<void> {
  const shared = sandbox.find((path) => existsSync(path) && isInside(dir, path))
  if (shared) throw new UsageError(`students' code can read ${shared}; move ${dir} out`)
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const [cwd, folder] = [createTempDir('raft-grade-'), createTempDir('raft-grade-')]
  const { file, args, env } = confinedNode(sandbox, cwd)
  args.push('-e', PROBE, folder, `${(server.address() as AddressInfo).port}`)
  const run = spawnSync(file, args, { cwd, env, encoding: 'utf8', timeout: 60_000 })
  server.close()
  if (run.stdout === 'confined\n') return
  const output = run.pid ? run.stdout || run.stderr : `${basename(file)} isn't installed`
  const reason = output.trim().split('\n')[0] || "it doesn't start Node"
  throw new UsageError(`nothing was marked, as the sandbox failed: ${reason}\n${ADVICE}`)
}
