/**
 * Re-executes this command in private PID, mount and network namespaces. The kernel
 * tears them down when the command exits, even on kill -9, so nothing can leak.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { atEnd, temporaryFolder } from '../cli/ending.ts'
import { guard } from './guard.ts'

const UNSHARE = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc']

/** The outer process owns the temp directory, since the inner one may be killed. */
const FOLDER = 'RAFT_OWN_NAMESPACES'

/** Harmlessly exercises every kernel feature and program that we need. */
const TRIAL = `
set -e
mount -t tmpfs tmpfs /run
ip link add trial type bridge
ip netns add trial
ip link add near type veth peer name far netns trial
ip netns exec trial nft add table ip trial
ip netns exec trial tc qdisc add dev far root tbf rate 1mbit burst 16kbit latency 1ms
`

const TRIAL_TIMEOUT = 10_000

/** The temp directory if we are inside the namespaces, or else null. */
export function folderWithin(): string | null {
  return process.env[FOLDER] ?? null
}

/** @returns why namespaces are unavailable, or null if they work. */
export function whyNone(): string | null {
  if (process.platform !== 'linux') return 'they require Linux'
  if (process.getuid?.() !== 0) return 'they require root'
  const trial = spawnSync('unshare', [...UNSHARE, 'sh', '-c', TRIAL], {
    encoding: 'utf8',
    timeout: TRIAL_TIMEOUT,
  })
  if (trial.status === 0) return null
  return (
    trial.error?.message ?? (trial.stderr.trim().split('\n')[0] || 'a test setup failed')
  )
}

/** @returns the inner command's exit code. */
export async function runWithin(): Promise<number> {
  const command = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  const child = spawn('unshare', [...UNSHARE, ...command], {
    stdio: 'inherit',
    env: { ...process.env, [FOLDER]: temporaryFolder('raft-within-') },
  })
  atEnd(() => child.kill('SIGKILL'))
  if (child.pid) guard(child.pid)
  const [code] = await once(child, 'exit')
  return code ?? 1
}
