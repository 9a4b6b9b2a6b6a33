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

/** In characters: enough for a stack trace. */
const MOST_COMPLAINT = 4_000

/** Runs a reader's code in a process of its own, which can be ended. */
export class Bench {
  private readonly child: ChildProcess
  /** Contains everything that the tests leave behind, and is removed in the end. */
  private readonly folder = temporaryFolder('raft-grade-')
  /** This file names the current test: a stuck thread can report it in no other way. */
  private readonly at = join(this.folder, 'at')
  private readonly runawayFile = join(this.folder, 'runaway.json')
  /** The end of its output on stderr. */
  private complaint = ''

  private readonly seconds: number

  /** @param seconds the most work of a core from one test's end to the next. */
  constructor(seconds = SECONDS) {
    this.seconds = seconds
    this.child = fork(join(ROOT, 'tools/bin/grader.js'), {
      // Without the options of this process: it needs no loader.
      execArgv: [`--max-old-space-size=${MEGABYTES}`],
      env: {
        ...process.env,
        TMPDIR: this.folder,
        RAFT_GRADE_AT: this.at,
        RAFT_GRADE_RUNAWAY: this.runawayFile,
        RAFT_GRADE_SECONDS: `${seconds}`,
      },
      // Nobody has asked for its output.
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      serialization: 'advanced',
    })
    this.child.stderr?.on('data', (data: Buffer) => {
      this.complaint = `${this.complaint}${data}`.slice(-MOST_COMPLAINT)
    })
  }

  /** @returns the answer, or why the process ended. @throws if the mistake is ours. */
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
        else reject(new Error(`the process of the tests ended: ${this.complaint}`))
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
      return null // No test has begun yet.
    }
  }
}

/** @returns null when only a mistake of ours can explain it. */
function howItEnded(
  code: number | null,
  signal: string | null,
  complaint: string,
  seconds: number,
): string | null {
  if (code === EXIT_ENDLESS) {
    return `does not come to an end: after ${seconds} s of work it is still running`
  }
  if (code === EXIT_WAITING) return 'waits for what never comes'
  const isFull = /Worker exited unexpectedly|out of memory/.test(complaint)
  return isFull || signal !== null ? `takes more than ${MEGABYTES} MB of memory` : null
}
