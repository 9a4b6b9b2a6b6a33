import { type ChildProcess, fork } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '../cli/ending.ts'
import { ROOT } from '../cli/root.ts'
import {
  EXIT_ENDLESS,
  EXIT_WAITING,
  MEGABYTES,
  type Reply,
  type Request,
  SECONDS,
  type Stopped,
} from './protocol.ts'
import { readRunaway } from './runaway.ts'

/** Enough for a stack trace. */
const MOST_COMPLAINT = 4_000

/** Runs the student's code in a child process, so that it can be killed. */
export class Bench {
  private readonly child: ChildProcess
  /** Holds the tests' temporary files, and is removed on close. */
  private readonly folder = temporaryFolder('raft-grade-')
  /** A stuck thread can't send messages, so it records the current test in a file. */
  private readonly at = join(this.folder, 'at')
  private readonly runawayFile = join(this.folder, 'runaway.json')
  private complaint = ''

  private readonly seconds: number

  /** @param cpuLimitS the CPU time limit per test. */
  constructor(seconds = SECONDS) {
    this.seconds = seconds
    this.child = fork(join(ROOT, 'tools/bin/grader.js'), {
      // Don't inherit our own flags: the child needs no loader.
      execArgv: [`--max-old-space-size=${MEGABYTES}`],
      env: {
        ...process.env,
        TMPDIR: this.folder,
        RAFT_GRADE_AT: this.at,
        RAFT_GRADE_RUNAWAY: this.runawayFile,
        RAFT_GRADE_SECONDS: `${seconds}`,
      },
      // Discard whatever the student's code prints.
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
    })
    this.child.stderr?.on('data', (data: Buffer) => {
      this.complaint = `${this.complaint}${data}`.slice(-MOST_COMPLAINT)
    })
  }

  /**
   * @returns the reply, or why the process exited. @throws if the grader is at fault.
   */
  ask(request: Request): Promise<Reply | Stopped> {
    rmSync(this.at, { force: true })
    return new Promise((resolve, reject) => {
      const onMessage = (reply: Reply) => {
        this.child.off('exit', onExit)
        resolve(reply)
      }
      const onExit = (code: number | null, signal: string | null) => {
        this.child.off('message', onMessage)
        const how = howItEnded(code, signal, this.complaint, this.seconds)
        // After a timeout, the report may be about a big loop that did finish.
        const timedOut = code === EXIT_ENDLESS || code === EXIT_WAITING
        const runaway = timedOut ? null : readRunaway(this.runawayFile)
        if (how) resolve({ kind: 'stopped', how, test: this.testAt(), runaway })
        else reject(new Error(`the test process exited: ${this.complaint}`))
      }
      this.child.once('message', onMessage)
      this.child.once('exit', onExit)
      if (this.child.connected) this.child.send(request)
      else onExit(this.child.exitCode, this.child.signalCode)
    })
  }

  close(): void {
    const remove = () => rmSync(this.folder, { recursive: true, force: true })
    if (this.child.kill('SIGKILL')) this.child.once('exit', remove)
    else remove()
  }

  private testAt(): string | null {
    try {
      return readFileSync(this.at, 'utf8')
    } catch {
      return null // No test has started yet.
    }
  }
}

/** @returns null if only a bug in the grader can explain the exit. */
function howItEnded(
  code: number | null,
  signal: string | null,
  complaint: string,
  seconds: number,
): string | null {
  if (code === EXIT_ENDLESS) {
    return `did not finish within ${seconds} s of CPU time`
  }
  if (code === EXIT_WAITING) return 'hangs waiting for something that never happens'
  const isFull = /Worker exited unexpectedly|out of memory/.test(complaint)
  return isFull || signal !== null ? `uses more than ${MEGABYTES} MB of memory` : null
}
