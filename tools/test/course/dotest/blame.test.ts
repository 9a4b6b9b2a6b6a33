/** What dotest.sh and `npm test` say when a test fails in an edited part. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findEdits } from '../../../src/course/dotest/blame/edits.ts'
import { type Baseline, findFixes } from '../../../src/course/dotest/blame/find-fix.ts'
import { hideSlowShutdownWarning } from '../../../src/course/dotest/vitest/pool-warning.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { GIT_OPTIONS } from '../../support/git.ts'
import { quote } from '../../support/quote.ts'
import { skipTypeChecks } from './type-checks.ts'

/**
 * Undoing `timing` hides the bug from the failed seed, but not from all seeds.
 * @param showsAt the next seed that shows the bug.
 * @param breakers the edits that each break a rule test.
 */
function baseline(edits: string, showsAt: number, breakers: string[]): Baseline {
  return {
    symbols: edits.split(' '),
    passes: async (undone, seeds = 0) =>
      undone.includes('bug') || (undone.includes('timing') && seeds < showsAt),
    brokenRules: async (undone) => breakers.filter((e) => !undone.includes(e)).length,
  }
}

const fixesIn = async (...baselines: Baseline[]) =>
  (await findFixes(baselines, true)).map(({ symbols }) => symbols.join())

describe.each([
  [5, []],
  [5, ['timing']],
  [50, []],
  [50, ['bug']],
  [50, ['timing']],
  [50, ['bug', 'timing']],
])('a bug that shows again at seed %i, where %j break rules,', (showsAt, breakers) => {
  const since = (edits: string) => baseline(edits, showsAt, breakers)

  test.each(['bug timing style', 'style timing bug'])(
    'is found among %s',
    async (edits) => {
      expect(await fixesIn(since(edits))).toEqual(['bug'])
    },
  )

  test('is found after it was committed', async () => {
    expect(await fixesIn(since('timing'), since('timing bug'))).toEqual(['bug'])
  })
})

test.each([
  [5, []],
  [50, ['bug']],
])('a lone harmless edit is not blamed (seed %i, %j)', async (showsAt, breakers) => {
  expect(await fixesIn(baseline('timing', showsAt, breakers))).toEqual([])
})

test('two edits that no seed tells apart are both reported', async () => {
  const fixes = await fixesIn(baseline('bug timing', 5_000, []))
  expect(fixes.sort()).toEqual(['bug', 'timing'])
})

describe('in a clone', { tags: 'slow' }, () => {
  const DOTEST = "./dotest.sh part1 'elects one leader' --no-open"
  const BECOME_LEADER = quote('part1', '  private becomeLeader(): void {')
  const MAJORITY = quote('part1', '  private majority(): number {')
  const RESET_TIMER = quote('part1', '  private resetElectionTimer(): void {')
  const EXHAUSTIVE = { tags: 'exhaustive' }

  const GIT = `git ${GIT_OPTIONS.join(' ')}`

  let repo: ScratchRepo
  beforeAll(async () => {
    repo = new ScratchRepo(ROOT)
    skipTypeChecks(repo.folder)
    await repo.run(`git add part1/src && ${GIT} commit -qm start && git branch received`)
    await repo.run('git branch --set-upstream-to received')
  })
  afterEach(async () => {
    repo.undo()
    await repo.run('git reset -q received')
  })
  afterAll(() => repo.remove())

  const insertAfter = (line: string, code: string) =>
    repo.change('part1/src/raft.ts', [` ${line}`, `+${code}`])

  async function failureOf(command: string) {
    const { output, exitCode } = await repo.run(`${command} # cold`)
    expect(exitCode, output).toBe(1)
    return output
  }

  test('dotest.sh names the method and only the rules that it breaks', async () => {
    insertAfter(BECOME_LEADER, 'this.electionTimer = null')
    insertAfter(MAJORITY, 'if (this.peers.length === 3) return 2')
    const output = await failureOf(DOTEST)
    expect(output).toMatch(
      /FAIL.*stale timer fired.*passes with the original `becomeLeader` \(part1\/src\/raft.ts:\d+\)\.\n.*the same edit/s,
    )
    expect(output).not.toContain('half of an even cluster')
    // The swapped code must not stay in the compile cache.
    expect(await failureOf("./dotest.sh part1 'half of an even'")).toContain(
      'original `majority`',
    )
  })

  test('a committed slip is named, and so is a rule test after one that runs away', async () => {
    const line = quote(
      'part1',
      '    const timeoutMs = min + this.random() * (max - min)',
    )
    repo.change('part1/src/raft.ts', [
      `-${line}`,
      `+${line.replace('(max - min)', 'max - min')}`,
    ])
    await repo.run(`${GIT} commit -qam slip`)
    insertAfter(MAJORITY, 'void 0')
    const output = await failureOf(DOTEST)
    expect(output).toMatch(/passes with the original `resetElectionTimer` \S+\n/)
    expect(output).toContain('each election timeout is random and within its bounds')
  })

  test('a rename is no edit, and the swapped method uses the new names', () => {
    const COUNT_VOTES = quote('part1', '  private countVotes(): void {')
    insertAfter(COUNT_VOTES, 'if (this.id > 0) return')
    const file = join(repo.folder, 'part1/src/raft.ts')
    const edited = readFileSync(file, 'utf8')
      .replaceAll('votesReceived', 'voters')
      .replaceAll('countVotes', 'tally')
      .replace(MAJORITY, 'private unusedHelper(): void {}\n$&')
    repo.write('part1/src/raft.ts', [edited])
    const { locations, revert } = findEdits(repo.folder, 'part1')
    const symbols = [...locations.keys()]
    expect(symbols).toEqual(['src/raft.ts#ConsensusModule.tally'])
    expect(revert(symbols).get(file)).not.toMatch(/votesReceived|countVotes|id > 0/)
  })

  test('nothing is named if the committed code fails too', async () => {
    insertAfter(MAJORITY, 'void 0')
    const line = quote('part1/test/support/rules-setup.ts', '  server.start()')
    repo.change('part1/test/support/rules-setup.ts', [`-${line}`])
    const output = await failureOf("./dotest.sh part1 'times out becomes'")
    expect(output).toContain('could not trace this failure')
    expect(output).not.toContain('majority')
  })

  test('a bug that needs the test log is traced too', EXHAUSTIVE, async () => {
    insertAfter(MAJORITY, "if (this.logger.isLevelEnabled('info')) return 9")
    insertAfter(BECOME_LEADER, 'void 0')
    expect(await failureOf(DOTEST)).toMatch(/passes with the original `majority` \S+\n/)
  })

  test('a swap that hangs ends the search', EXHAUSTIVE, async () => {
    insertAfter(MAJORITY, 'if (this.id >= 0) return 9')
    insertAfter(BECOME_LEADER, "void /(a+)+b/.test('a'.repeat(99))")
    expect(await failureOf(DOTEST)).toMatch(/ran out of time.*timeline {2}file:/s)
  })

  test('npm test stops early, and ends with the diagnosis and a command', async () => {
    insertAfter(RESET_TIMER, 'if (this.id >= 0) return void setTimeout(() => {})')
    const output = await failureOf('npm test -- part1')
    expect(output).toMatch(
      /resetElectionTimer uses setTimeout.*\.\/dotest.sh part1 '[^\n]+$/s,
    )
    expect(output.split('\n').length).toBeLessThan(150)
  })

  test('npm test names an infinite loop', EXHAUSTIVE, async () => {
    insertAfter(BECOME_LEADER, 'while (this.role);')
    expect(await failureOf('npm test -- part1')).toContain('becomeLeader is stuck')
  })

  test('npm test quotes none of the checker', EXHAUSTIVE, async () => {
    insertAfter(MAJORITY, 'if (this.id >= 0) return 1')
    const output = await failureOf('npm test -- part1/test/election')
    expect(output).toContain('InvariantViolation')
    expect(output).not.toContain('tools/src')
  })
})

test('a slow shutdown is hidden, but no other error of Vitest', () => {
  const printed: unknown[] = []
  const logger = { error: (text: unknown) => printed.push(text) }
  hideSlowShutdownWarning({ logger } as never)
  logger.error('[vitest-pool]: Timeout terminating threads worker for test files a.ts.')
  logger.error('[vitest-pool]: Worker threads emitted error.')
  expect(printed).toEqual(['[vitest-pool]: Worker threads emitted error.'])
})
