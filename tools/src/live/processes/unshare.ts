/**
 * Re-executes this command in private PID, mount and network namespaces. The kernel
 * tears them down when the command exits, even on kill -9, so nothing can leak.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createTempDir, onExit } from '../../base/cli/cleanup.ts'
import { killWhenParentExits } from './watchdog.ts'

const UNSHARE_FLAGS = [
  '--net',
  '--mount',
  '--pid',
  '--fork',
  '--kill-child',
  '--mount-proc',
]

/** The outer process owns the temp directory, since the inner one may be killed. */
const TEMP_DIR_VARIABLE = 'RAFT_OWN_NAMESPACES'

/** Harmlessly exercises every kernel feature and program that we need. */
const PROBE_SCRIPT = `
set -e
mount -t tmpfs tmpfs /run
ip link add trial type bridge
ip netns add trial
ip link add near type veth peer name far netns trial
ip netns exec trial nft add table ip trial
ip netns exec trial tc qdisc add dev far root tbf rate 1mbit burst 16kbit latency 1ms
`

const PROBE_TIMEOUT_MS = 10_000

/** The temp directory if we are inside the namespaces, or else null. */
export function namespaceTempDir(): string | null {
  return process.env[TEMP_DIR_VARIABLE] ?? null
}

/** @returns why namespaces are unavailable, or null if they work. */
export function whyNoNamespaces(): string | null {
  if (process.platform !== 'linux') return 'they require Linux'
  if (process.getuid?.() !== 0) return 'they require root'
  const probe = spawnSync('unshare', [...UNSHARE_FLAGS, 'sh', '-c', PROBE_SCRIPT], {
    encoding: 'utf8',
    timeout: PROBE_TIMEOUT_MS,
  })
  if (probe.status === 0) return null
  return (
    probe.error?.message ?? (probe.stderr.trim().split('\n')[0] || 'a test setup failed')
  )
}

/** @returns the inner command's exit code. */
export async function rerunInNamespaces(): Promise<number> {
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const child = spawn('unshare', [...UNSHARE_FLAGS, ...command], {
    stdio: 'inherit',
    env: { ...process.env, [TEMP_DIR_VARIABLE]: createTempDir('raft-within-') },
  })
  onExit(() => child.kill('SIGKILL'))
  if (child.pid) killWhenParentExits(child.pid)
  const [code] = await once(child, 'exit')
  return code ?? 1
}
