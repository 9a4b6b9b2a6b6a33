import { spawn } from 'node:child_process'

/**
 * Kills `pid` when this process exits for any reason, including kill -9. This works even
 * if the target is paused. A watchdog shell blocks on a pipe, which the OS closes when
 * we die.
 *
 * @returns a function that cancels the watchdog. Call it once the target has exited.
 */
export function killWhenParentExits(pid: number): () => void {
  const script = 'read -r _; kill -9 "$0" 2>/dev/null'
  const shell = spawn('sh', ['-c', script, String(pid)], {
    // Its own process group, so that Ctrl-C doesn't kill it before it can act.
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  shell.unref()
  // The pipe must not keep us alive, and it errors once the watchdog is canceled.
  const { stdin } = shell
  if ('unref' in stdin && typeof stdin.unref === 'function') stdin.unref()
  stdin.on('error', () => {})
  return () => shell.kill('SIGKILL')
}
