// @module-tag slow
/** Which hint a failing test selects for a method. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import {
  partsWithExercise,
  readPlan,
  shortName,
} from '../../../src/course/exercise/plan.ts'
import { findHint, findRequirement } from '../../../src/course/grade/hint.ts'
import { quote } from '../../support/quote.ts'
import { copySolution, replaceInFile } from '../exercise/copy.ts'

function hintFor(
  part: string,
  methods: string[],
  name: string,
  { error = undefined }: HintOptions = {},
) {
  const location = { root: ROOT, part, exercise: part, folder: join(ROOT, part) }
  const symbols = methods.map((method) =>
    method.includes('#') ? method : `src/raft.ts#ConsensusModule.${method}`,
  )
  return findHint(location, symbols, { name, error })
}

interface HintOptions {
  error?: { name: string; message: string; diff?: string }
}

test.each([
  // Resetting the timer too often and too rarely both fail the first of these.
  [
    'part1',
    'appendEntries',
    'each election timeout is random and within its bounds',
    /stale.*restart/,
  ],
  ['part3', 'appendEntries', 'a stale leader is rejected', /timer alone/],
  [
    'part2',
    'onAppendReply',
    'a higher term from a request or a late reply',
    /observeTerm/,
  ],
  ['part3', 'advanceCommitIndex', 'commits once a majority stores it', /lastSynced/],
  ['part2', 'sendAppendEntries', 'a leader sends missing entries', /prevLogTerm/],
  ['part3', 'appendEntries', 'a follower persists entries before it', /call sync/],
  ['part5', 'resetElectionTimer', 'no election may start before', /wait one more/],
  ['part2', 'requestVote', 'does not vote again', /server 0 is falsy/],
  ['part3', 'requestVote', 'Election Safety', /one vote per term, and persist/],
  ['part6', 'takeSnapshot', 'the new log has the entries', /last applied entry/],
])('%s, %s: the hint for “%s”', (part, method, name, hint) => {
  expect(hintFor(part, [method], name)?.description).toMatch(hint)
})

test('a crash gets no hint about the subject of the test', () => {
  const name = 'a heartbeat resets the election timer (5.2)'
  const error = { name: 'TypeError', message: 'x is not a function' }
  expect(hintFor('part1', ['appendEntries'], name, { error })?.description).toBeNull()
})

test.each([
  ['AssertionError', 'once a snapshot has emptied the log', 'The compacted log'],
  ['TypeError', 'Cannot read properties of undefined', 'The compacted log'],
  ['AssertionError', 'expected undefined to be defined', 'The election restriction'],
])('in a compaction test, %s: %s leads to “%s”', (name, message, chapter) => {
  const testName = 'compaction does not change who gets a vote (7)'
  const hint = hintFor('part7', ['isUpToDate'], testName, { error: { name, message } })
  expect(hint?.read?.chapter).toBe(chapter)
})

test.each([
  ['noteSnapshot', 'commitIndex after a restart', /recover, and only then/],
  [
    'installSnapshot',
    'whether a snapshot ending within the log is skipped',
    /log is that long/,
  ],
  [
    'installSnapshot',
    'whether a snapshot ending beyond the log is skipped',
    /last chunk/,
  ],
  ['install', 'lastApplied after an install', /call noteSnapshot/],
])('part6, %s: the hint for “%s”', (method, message, hint) => {
  const error = { name: 'AssertionError', message }
  expect(hintFor('part6', [method], '', { error })?.description).toMatch(hint)
})

test.each([
  ['part2', 'advanceCommitIndex', 'a leader sends missing entries', 'Committing'],
  ['part6', 'install', 'a superseded snapshot', 'Crash safety'],
])('%s, %s: “%s” can lead to “%s”', (part, method, test, chapter) => {
  const message = 'the record (after 9, term 1) is out of sequence'
  const error = { name: 'StorageError', message, diff: '+   "leaderCommit": 2,' }
  expect(hintFor(part, [method], test, { error })?.read?.chapter).toBe(chapter)
})

test('of several suspects, the one with a hint leads, and the rest are listed', () => {
  const suspects = ['startElection', 'onVoteReply']
  expect(hintFor('part1', suspects, 'a duplicated vote counts once')).toMatchObject({
    method: 'onVoteReply',
    related: ['startElection'],
  })
})

test('a requirement leads to its own section, whichever method has the code', () => {
  expect(
    hintFor('part2', ['sendHeartbeats'], 'a late rejection does not lower matchIndex'),
  ).toMatchObject({
    description: null,
    read: { part: 'part2', chapter: 'Handling replies' },
    reason: '',
  })
  const error = { name: 'AssertionError', message: '', diff: '+   "lastLogTerm": 3,' }
  const hint = hintFor(
    'part3',
    ['startElection'],
    'a candidate sends its last log index',
    { error },
  )
  expect(hint?.description).toContain('term of the last entry')
  expect(hint?.read?.chapter).toBe('The election restriction')
})

test('every graded rule test has a requirement', () => {
  for (const part of partsWithExercise(ROOT)) {
    const names = readPlan(ROOT, part)
      .files.filter((file) => /^test\/(rules|service)/.test(file))
      .flatMap(
        (file) =>
          readFileSync(join(ROOT, part, file), 'utf8').match(/(?<=^test\(')[^']+/gm) ??
          [],
      )
    expect(names.length).toBeGreaterThan(20)
    expect(
      names.filter(
        (name) => !findRequirement({ root: ROOT, part }, { name, error: undefined }),
      ),
    ).toEqual([])
  }
})

test('a method that only the suspect’s helper calls is listed, if it was edited', () => {
  const folder = copySolution('part1')
  const edit = (from: string, to: string) =>
    replaceInFile(folder, 'src/raft.ts', from, to)
  const location = { root: ROOT, part: 'part1', exercise: 'part1', folder }
  const suspects = ['src/raft.ts#ConsensusModule.countVotes']
  const related = () =>
    findHint(location, suspects, { name: '', error: undefined })?.related
  edit(
    quote('part1', 'this.becomeLeader()'),
    'this.win() }\nwin() { this.sendHeartbeats()',
  )
  expect(related()).toEqual(['win'])
  edit(quote('part1', 'this.timing.heartbeatInterval'), '50')
  expect(related()).toEqual(['win', 'sendHeartbeats'])
})

test('the methods that share an added field with the suspect are listed', () => {
  const folder = copySolution('part1')
  const edit = (from: string, to: string) =>
    replaceInFile(folder, 'src/raft.ts', from, to)
  edit(
    quote('part1', 'private electionTimer: unknown'),
    '$&\nprivate wins = 0\nnoteWin() { this.wins += 1 }',
  )
  edit(quote('part1', 'this.leaderId = this.id'), '$&\nthis.noteWin()')
  edit(quote('part1', 'this.peers.length + 1'), '$& + this.wins')
  const location = { root: ROOT, part: 'part1', exercise: 'part1', folder }
  const suspects = ['src/raft.ts#ConsensusModule.majority']
  expect(findHint(location, suspects, { name: '', error: undefined })?.related).toEqual([
    'noteWin',
    'becomeLeader',
  ])
})

test('a suspect that reads a field added to a reply also names the RPC’s handler', () => {
  const folder = copySolution('part2')
  const location = { root: ROOT, part: 'part2', exercise: 'part2', folder }
  const related = (method: string) =>
    findHint(location, [`src/raft.ts#ConsensusModule.${method}`], {
      name: '',
      error: undefined,
    })?.related
  expect(related('onAppendReply')).toEqual([])
  const field = quote('part2/src/messages.ts', 'readonly success: boolean')
  replaceInFile(folder, 'src/messages.ts', field, '$&\nreadonly nextIndex?: number')
  expect(related('onAppendReply')).toEqual(['appendEntries'])
  expect(related('becomeLeader')).toEqual([])
})

test('an earlier part’s known bug does not explain a later part’s test', () => {
  const name = 'an election needs more than half of the current members (4.1)'
  const error = { name: 'AssertionError', message: 'expected false to be true' }
  expect(hintFor('part7', ['majority'], name, { error })).toMatchObject({
    description: null,
    read: { part: 'part7' },
  })
})

const ON_CHANGE = 'src/service.ts#KeyValueService.onChange'
const CHANGE = 'src/changes.ts#Changes.change'
const TRACK_DEPARTING = 'src/changes.ts#Changes.trackDeparting'

test.each([
  ['part5', ON_CHANGE, 'session time adds up', 'part5: Session expiry'],
  ['part5', ON_CHANGE, 'an unconfirmed read is not done', 'part5: Serving a read'],
  ['part5', ON_CHANGE, 'pending writes as unknown', 'part4: The three outcomes'],
  ['part5', 'becomeLeader', 'a lease serves reads', 'part5: Leader leases'],
  ['part7', CHANGE, 'a removed server stays quiet', 'part7: Removing a server'],
  ['part7', CHANGE, 'a cluster grows', 'part7: One server at a time'],
  ['part7', 'requestVote', 'leadership is transferred', 'part7: Leadership transfer'],
  // These symptoms name no requirement of this part, so the method decides.
  ['part7', TRACK_DEPARTING, 'Catching Up', 'part7: Removing a server'],
  ['part6', 'sendMore', 'Equal States', 'part6: InstallSnapshot'],
])('%s, %s: the section to review for “%s”', (part, method, name, section) => {
  const read = hintFor(part, [method], name)?.read
  expect(`${read?.part}: ${read?.chapter}`).toBe(section)
})

test.each(partsWithExercise(ROOT))(
  '%s has every section that its hints name',
  (part) => {
    const text = readFileSync(join(ROOT, `docs/${part}.md`), 'utf8')
    const {
      stages,
      mistakes = [],
      requirements = [],
      updates = [],
    } = readPlan(ROOT, part)
    const missing = stages
      .flatMap(({ write, topics = [] }) => [
        ...write,
        ...topics,
        ...mistakes,
        ...requirements,
        ...updates.flatMap(({ read }) => read ?? []),
      ])
      .filter(({ chapter }) => chapter && !text.includes(`# ${chapter}\n`))
    expect(missing).toEqual([])
  },
)

/** The text under a heading, including its subsections. */
function sectionOf(text: string, heading: string): string {
  const headings = [...text.matchAll(/^(#+) (.*)$/gm)]
  const start = headings.findIndex(([, , title]) => title === heading)
  const depth = headings[start]?.[1]?.length ?? 0
  const end = headings.slice(start + 1).find(([, hashes = '']) => hashes.length <= depth)
  return text.slice(headings[start]?.index, end?.index)
}

test.each(partsWithExercise(ROOT))(
  '%s: a method that the chapter quotes leads to a section that names it',
  (part) => {
    const text = readFileSync(join(ROOT, `docs/${part}.md`), 'utf8')
    const misdirected = readPlan(ROOT, part).stages.flatMap((stage) =>
      stage.write.filter(({ symbol, chapter }) => {
        if (!text.includes(`excerpt: ${part}/${symbol} `)) return false
        const topics = (stage.topics ?? []).map((topic) => topic.chapter)
        const headings = chapter ? [chapter] : [stage.chapter, ...topics]
        const name = `${shortName(symbol)}\``
        return !headings.some((heading) => sectionOf(text, heading).includes(name))
      }),
    )
    expect(misdirected.map(({ symbol }) => symbol)).toEqual([])
  },
)
