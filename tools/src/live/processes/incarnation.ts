import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { onExit } from '../../base/cli/cleanup.ts'
import { ROOT } from '../../base/cli/root.ts'
import type { Bug } from './learner-code.js'
import { killWhenParentExits } from './watchdog.ts'

/** Exactly one of the two fields is null. */
export interface ExitStatus {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** One run of a server process, from spawn to exit. */
export class Incarnation {
  readonly pid: number
  readonly exited: Promise<ExitStatus>
  /** Whether we killed it on purpose. */
  isKilled = false
  private readonly child: ChildProcess

  /**
   * @param outputFile the file to append stdout and stderr to.
   * @param environment variables to add to our own.
   * @param onBug called when a learner's code throws; see `learner-code.js`.
   */
  constructor(
    command: readonly string[],
    outputFile: string,
    environment: Readonly<Record<string, string>>,
    onBug: (bug: Bug) => void,
  ) {
    const [program = '', ...args] = command
    const fd = openSync(outputFile, 'a')
    this.child = spawn(program, args, {
      cwd: ROOT,
      env: { ...process.env, ...environment },
      stdio: ['ignore', fd, fd, 'ipc'],
    })
    this.child.on('message', onBug)
    closeSync(fd)
    // The pid is undefined if the spawn failed; `exited` then rejects with the cause.
    this.pid = this.child.pid ?? 0
    const removeExitHook = onExit(() => this.kill())
    const cancelWatchdog = this.pid ? killWhenParentExits(this.pid) : () => {}
    this.exited = once(this.child, 'exit')
      .then(([code, signal]) => ({ code, signal }))
      .finally(() => {
        cancelWatchdog()
        removeExitHook()
      })
  }

  /**
   * Each thread's name, state and wait channel, from /proc on Linux. This tells a paused
   * process apart from a partitioned one.
   */
  get threads(): string[] {
    const folder = `/proc/${this.pid}/task`
    try {
      return readdirSync(folder).map((thread) => {
        const [, name, state] =
          /\((.*)\) (\S)/.exec(readFileSync(`${folder}/${thread}/stat`, 'utf8')) ?? []
        const waitChannel = readFileSync(`${folder}/${thread}/wchan`, 'utf8')
        return `${name} ${state} ${waitChannel}`
      })
    } catch {
      return [] // The process has exited, or this isn't Linux.
    }
  }

  /** SIGKILL allows no cleanup and works even on a paused process. */
  kill(): void {
    this.isKilled = true
    this.child.kill('SIGKILL')
  }

  pause(): void {
    this.child.kill('SIGSTOP')
  }

  resume(): void {
    this.child.kill('SIGCONT')
  }
}
