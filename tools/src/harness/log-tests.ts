/** Adds to a test log what the harness can't see: the test's steps, and rule tests. */
import { join } from 'node:path'
import { beforeEach, TestRunner } from 'vitest'
import { Machine } from '../simulator/machine.ts'
import { RuleTestLog, type RuleTestServer } from './rule-tests/rule-test-log.ts'
import { partDirectory, settings } from './run.ts'
import { StepRecorder } from './steps/recorder.ts'

/** A reader may have renamed these members, or made them `#private`. */
type Server = Partial<RuleTestServer> & { start(): void }

const patchedPrototypes = new WeakSet<object>()
let ruleTestLog: RuleTestLog | null = null

interface RaftModule {
  readonly ConsensusModule?: { readonly prototype: Server }
}

/** Call this from a setup file. Without a log, it does nothing. */
export function logTests(load: (file: string) => Promise<RaftModule>): void {
  if (settings.logFile === null) return
  globalThis.__raftSteps = new StepRecorder()
  beforeEach(async ({ task }) => {
    globalThis.__raftSteps = new StepRecorder()
    ruleTestLog = null
    const file = join(partDirectory(task.file.filepath), 'src/raft.ts')
    // If the part can't be loaded, its own tests will report that.
    const module = await load(file).catch(() => null)
    const prototype = module?.ConsensusModule?.prototype
    if (!prototype || patchedPrototypes.has(prototype)) return
    patchedPrototypes.add(prototype)
    const { start } = prototype
    prototype.start = function (this: Server) {
      if (needsLog(this)) {
        ruleTestLog ??= new RuleTestLog()
        ruleTestLog.add(this)
      }
      start.call(this)
    }
  })
}

/** Whether a test drives this server by hand, in virtual time. */
function needsLog(server: Server): server is Server & RuleTestServer {
  const { clock, logger } = server
  const isByHand = clock !== undefined && 'advance' in clock && !Machine.running
  if (!isByHand || logger?.isLevelEnabled('info') !== false) return false
  // Beside a cluster, the server would be drawn as one of its members.
  const hasCluster = ruleTestLog === null && __raftSteps?.log.isAttached
  return TestRunner.getCurrentTest() !== undefined && !hasCluster
}
