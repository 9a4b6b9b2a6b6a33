/** Adds to a test log what the harness can't see: the test's steps, and rule tests. */
import { join } from 'node:path'
import { beforeEach } from 'vitest'
import { nestFields } from '../../base/testlog/details.ts'
import { rememberConsole } from '../diagnose/learner-log.ts'
import { Machine } from '../simulator/machine.ts'
import type { Server as SimulatedServer } from '../simulator/part.ts'
import type { Attempt } from './attempts.ts'
import { currentAttempt } from './current-test.ts'
import { RuleTestLog, type RuleTestServer } from './rule-tests/rule-test-log.ts'
import { partDirectory, settings } from './run.ts'
import { StepRecorder } from './steps/recorder.ts'

/** A reader may have renamed these members, or made them `#private`. */
type Server = Partial<RuleTestServer> & Omit<SimulatedServer, 'stop'>

const patchedPrototypes = new WeakSet<object>()
const ruleTestLogs = new WeakMap<Attempt, RuleTestLog>()
const recorders = new WeakMap<Attempt, StepRecorder>()

interface RaftModule {
  readonly ConsensusModule?: { readonly prototype: Server }
}

/** Call this from a setup file. Without a log, it does nothing. */
export function logTests(load: (file: string) => Promise<RaftModule>): void {
  if (settings.logFile === null) return
  rememberConsole()
  separateConsoles()
  Object.defineProperty(globalThis, '__raftSteps', {
    configurable: true,
    get: currentRecorder,
  })
  beforeEach(async ({ task }) => {
    const file = join(partDirectory(task.file.filepath), 'src/raft.ts')
    // If the part can't be loaded, its own tests will report that.
    const module = await load(file).catch(() => null)
    const prototype = module?.ConsensusModule?.prototype
    if (!prototype || patchedPrototypes.has(prototype)) return
    patchedPrototypes.add(prototype)
    const { start, trace } = prototype
    // The part's own method lets a learner's fields overwrite the event, term and role.
    prototype.trace = function (event, message, fields) {
      trace.call(this, event, message, nestFields(event, { ...fields }))
    }
    prototype.start = function (this: Server) {
      const attempt = currentAttempt()
      // Beside a cluster, the server would be drawn as one of its members.
      if (
        attempt &&
        isByHand(this) &&
        (ruleTestLogs.has(attempt) || !currentRecorder().log.isAttached)
      ) {
        const log = ruleTestLogs.get(attempt) ?? new RuleTestLog()
        ruleTestLogs.set(attempt, log)
        log.add(this)
      }
      start.call(this)
    }
  })
}

function currentRecorder(): StepRecorder {
  const attempt = currentAttempt()
  if (!attempt) return new StepRecorder(null)
  const recorder = recorders.get(attempt) ?? new StepRecorder(attempt.test)
  recorders.set(attempt, recorder)
  return recorder
}

/** Lets a concurrent test redirect the console to its log, without affecting the others. */
function separateConsoles(): void {
  const own = new WeakMap<Attempt, Console>()
  let shared = console
  Object.defineProperty(globalThis, 'console', {
    configurable: true,
    get() {
      const attempt = globalThis.__raftAttempts?.concurrent
      return (attempt && own.get(attempt)) ?? shared
    },
    set(value: Console) {
      const attempt = globalThis.__raftAttempts?.concurrent
      if (attempt) own.set(attempt, value)
      else shared = value
    },
  })
}

/** Whether a test drives this server by hand, in virtual time and with its logger off. */
function isByHand(server: Server): server is Server & RuleTestServer {
  const { clock, logger } = server
  const isVirtual = clock !== undefined && 'advance' in clock && !Machine.running
  return isVirtual && logger?.isLevelEnabled?.('info') === false
}
