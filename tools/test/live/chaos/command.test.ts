// @module-tag slow
// @module-tag real-time
/** Short runs of `npm run chaos` with real processes, on each kind of network. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findGalleryBug, portBugToPart } from '../../../src/base/parts/gallery-bugs.ts'
import { whyNoNamespaces } from '../../../src/live/processes/unshare.ts'
import { InvariantViolation } from '../../../src/sim/simulator/index.ts'
import { programCommand, run, toolCommand } from '../../support/start-command.ts'
import { tempFolder } from '../../support/temp-folder.ts'

vi.setConfig({ testTimeout: 240_000 })

/** Null if namespaces are available. */
const skipReason = whyNoNamespaces()

function runChaos(...args: readonly string[]) {
  // Long timeouts, so that a busy machine doesn't cause the failure.
  const longTimeouts = ['--election-timeout', '500-1000']
  return run(toolCommand('live/chaos', '--no-open', '--json', ...longTimeouts, ...args))
}

/** Throws first on a safety violation, so that CI doesn't retry the test. */
async function runRound(...args: readonly string[]) {
  const result = await runChaos(...args)
  for (const line of result.stdout.split('\n').filter(Boolean)) {
    const { verdict, invariant } = JSON.parse(line)
    const violated = verdict === 'not linearizable' ? 'Linearizability' : invariant
    if (violated) throw new InvariantViolation(violated, `chaos reported ${line}`)
  }
  return result
}

/** The pids of processes whose command line contains `word`. */
function processesWith(word: string): number[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
  return pids.filter((pid) => readCommandLine(pid).includes(word)).map(Number)
}

function readCommandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8')
  } catch {
    return '' // The process has exited since we listed it.
  }
}

/** Checks that the run passes, and keeps an earlier failure. @returns its servers' IDs. */
async function runOverRelays(
  part: string,
  minutes: string,
  seed: string,
): Promise<number[]> {
  const earlier = `${part}-seed-${seed}`
  const outDir = tempFolder({ [`${earlier}/round-1.ndjson`]: 'an earlier failure' })
  const shortRun = ['--minutes', minutes, '--network', 'relays', '--seed', seed]
  const { exitCode, stdout, stderr } = await runRound(
    part,
    ...shortRun,
    '--out-dir',
    outDir,
  )
  expect(stderr).toBe('')
  expect(readdirSync(outDir, { recursive: true })).toEqual([
    earlier,
    `${earlier}/round-1.ndjson`,
  ])
  const { done, servers, ...round } = JSON.parse(stdout)
  expect(round).toMatchObject({ round: 1, verdict: 'linearizable', problem: null })
  expect(done).toBeGreaterThan(0)
  expect(exitCode).toBe(0)
  return servers
}

test('a short run with fixed members is linearizable', {
  tags: 'exhaustive',
}, async () => {
  await runOverRelays('part6', '0.1', '901')
})

test('a short run with membership changes is linearizable, and keeps an earlier failure', async () => {
  // This seed's schedule both adds and removes servers.
  expect(Math.max(...(await runOverRelays('part7', '0.2', '907')))).toBeGreaterThan(2)
})

test('a bug from an earlier part applies to a later part with the same code', () => {
  const earlyBug = findGalleryBug('reply-before-sync')
  expect(earlyBug.part).toBe('part3')
  expect(portBugToPart('part6', earlyBug)).toMatchObject({
    part: 'part6',
    path: 'part6/src/raft.ts',
  })
  const message = /belongs to part5 and does not apply to part4/
  const lateBug = findGalleryBug('sessions-at-the-leader')
  expect(() => portBugToPart('part4', lateBug)).toThrow(message)
})

test('rejects a bug that calls code the later part lacks', async () => {
  const { exitCode, stderr } = await runChaos('part7', '--mistake', 'reads-beside-log')
  expect(stderr).toMatch(/belongs to part4 and does not apply to part7/)
  expect(exitCode).toBe(2)
})

describe.skipIf(skipReason !== null)(
  'with a network namespace for each server (needs root)',
  () => {
    test('a short run is linearizable', { tags: 'exhaustive' }, async () => {
      const shortRun = ['--minutes', '0.1', '--network', 'namespaces', '--seed', '902']
      const { exitCode, stdout } = await runRound('part6', ...shortRun)
      const { done, ...round } = JSON.parse(stdout)
      expect(round).toMatchObject({ round: 1, verdict: 'linearizable', problem: null })
      expect(done).toBeGreaterThan(0)
      expect(exitCode).toBe(0)
    })

    test('unplugging, one-way cuts, full disks, clock jumps and isolation work', async () => {
      const { exitCode, stdout, stderr } = await run(
        programCommand('tools/test/live/chaos/machines.ts'),
      )
      expect(stderr).toBe('')
      expect(exitCode).toBe(0)
      const { hoursAhead = 2, ...observed } = JSON.parse(stdout)
      expect(observed).toEqual({
        isSilentWithoutCable: true,
        isHeardAgain: true,
        hearsOverTheCutLink: false,
        hearsTheOtherWay: true,
        hearsAfterwards: true,
        exitsOnFullDisk: true,
        restartsWithFreeSpace: true,
        bridgeKeepsItsMac: true,
        blockWasAcknowledged: false,
        describesThreads: true,
        isCutOff: false,
        deaths: [],
      })
      expect(hoursAhead).toBe(2)
    })

    test('kill -9 leaves no processes, mounts or namespaces behind', async () => {
      const folder = join(ROOT, 'timelines/chaos-killed')
      const command = runChaos('part6', '--seed', '903', '--out-dir', folder)
      const hasDiskMounts = () =>
        readFileSync('/proc/mounts', 'utf8').includes('/run/disk-')
      // The servers, plus the command inside the namespaces.
      const runningPids = () => [
        ...processesWith('/run/disk-'),
        ...processesWith(folder),
      ]
      await expect
        .poll(() => runningPids().length, { timeout: 60_000 })
        .toBeGreaterThan(4)
      expect(hasDiskMounts()).toBe(false)
      command.kill('SIGKILL')
      await command
      await expect.poll(runningPids, { timeout: 30_000 }).toEqual([])
      expect(hasDiskMounts()).toBe(false)
    })
  },
)
