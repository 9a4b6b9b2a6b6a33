// @module-tag slow
/** A bug in a method that several parts change gets the advice of the right part. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findMethod } from '../../../src/course/exercise/editing/sources.ts'
import {
  helperOwners,
  methodsUpTo,
  parseSymbol,
  partsWithExercise,
  readPlan,
  updatesFor,
} from '../../../src/course/exercise/plan.ts'
import { findHint } from '../../../src/course/grade/hint.ts'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { copySolution, SLOW, solutionWith } from '../exercise/copy.ts'

const PARTS = partsWithExercise(ROOT)
const RAFT = 'src/raft.ts#ConsensusModule.'

const bodyIn = (part: string, symbol: string) =>
  findMethod(join(ROOT, part), symbol).body ?? ''

/** Every method that a part asks to update, with the part before it. */
const UPDATES = PARTS.slice(1).flatMap((part, i) => {
  const [plan, previous] = [readPlan(ROOT, part), PARTS[i] as string]
  const symbols = methodsUpTo(ROOT, previous).map(({ symbol }) => symbol)
  return [...new Set([...symbols, ...helperOwners(ROOT, previous).keys()])]
    .filter((symbol) => updatesFor(plan, parseSymbol(symbol).name).length > 0)
    .filter((symbol) => !plan.logWording?.includes(symbol))
    .map((symbol) => ({ part, previous, symbol, name: parseSymbol(symbol).name }))
})

function hintFor(part: string, folder: string, symbol: string, name: string) {
  const method = helperOwners(ROOT, part).get(symbol) ?? symbol
  const location = { root: ROOT, part, exercise: part, folder }
  return findHint(location, [method], { name, error: undefined })
}

function solutionWithBody(part: string, symbol: string, body: string): string {
  const folder = copySolution(part)
  const path = join(folder, parseSymbol(symbol).file)
  const text = readFileSync(path, 'utf8').replace(bodyIn(part, symbol), () => body)
  writeFileSync(path, text)
  return folder
}

/** Test names that match the method's known bugs. */
function knownBugSymptoms(part: string, symbol: string): string[] {
  const method = helperOwners(ROOT, part).get(symbol) ?? symbol
  return methodsUpTo(ROOT, part)
    .filter((each) => each.symbol === method)
    .flatMap(({ mistakes = [] }) => mistakes)
    .flatMap(({ when }) => when.split('|').find((text) => /^[\w .]+$/.test(text)) ?? [])
}

/** These match a bug that any method can have, and a requirement, both from part 1. */
const OTHER_SYMPTOMS = ['heartbeats in 1 s', 'times out becomes a candidate']

describe.each(UPDATES)('$part, $name', ({ part, previous, symbol, name }) => {
  const isSample = part === 'part7' && name === 'ConsensusModule.onVoteReply'
  const options = { ...SLOW, ...exhaustiveUnless(isSample) }

  test('an update that is left out gets no earlier advice', options, () => {
    const [before, after] = [bodyIn(previous, symbol), bodyIn(part, symbol)]
    // An update can name a whole class, or remove a method.
    if (before === after || after === '') return
    const folder = solutionWithBody(part, symbol, before)
    const updates = updatesFor(readPlan(ROOT, part), name)
    for (const symptom of [...knownBugSymptoms(previous, symbol), ...OTHER_SYMPTOMS]) {
      const hint = hintFor(part, folder, symbol, symptom)
      if (updates[0]?.read) expect(hint?.read?.part, symptom).toBe(part)
      else expect(hint?.reason, symptom).toContain(updates[0]?.why)
      expect(hint?.description, symptom).toBeNull()
    }
  })

  test('nor does a method that is all in its own style', options, () => {
    const [before, after] = [bodyIn(previous, symbol), bodyIn(part, symbol)]
    if (before === after || after === '') return
    const folder = solutionWithBody(part, symbol, '{ void 0 }')
    for (const symptom of knownBugSymptoms(previous, symbol))
      expect(hintFor(part, folder, symbol, symptom)?.description, symptom).toBeNull()
  })

  test('a bug in an older line keeps its advice', options, () => {
    const [symptom] = knownBugSymptoms(previous, symbol)
    if (symptom === undefined) return
    const { description, read } = hintFor(part, join(ROOT, part), symbol, symptom) ?? {}
    expect(description).toEqual(expect.any(String))
    const lines = bodyIn(part, symbol).split('\n')
    const older = bodyIn(read?.part as string, symbol).split('\n')
    for (const [i, line] of lines.entries()) {
      if (!older.includes(line) || !/^ *(if |this\.).*[\w)]$/.test(line)) continue
      // An `else` may follow.
      const without = lines.with(i, line.includes(' if (') ? 'if (0) {}' : ';')
      const folder = solutionWithBody(part, symbol, without.join('\n'))
      const hint = hintFor(part, folder, symbol, symptom)
      expect(hint, line).toMatchObject({ description, read })
    }
  })
})

const CAMPAIGN_CHECK = quote('part7', 'this.voteRequest !== args')
const GRANTED_CHECK = quote('part7', 'if (!reply.voteGranted) return')
const VOTE_TEST = 'a candidate needs a majority of votes to become leader'

test('an update gets the blame unless its code is intact', () => {
  const hintWith = (...edits: [string, string][]) =>
    hintFor('part7', solutionWith('part7', ...edits), `${RAFT}onVoteReply`, VOTE_TEST)
  const newBug: [string, string] = [
    CAMPAIGN_CHECK,
    'this.voteRequest?.term !== args.term',
  ]
  const oldBug: [string, string] = [GRANTED_CHECK, '']
  // Part 1 says to compare terms, which here is the very bug.
  const restyled: [string, string] = [
    GRANTED_CHECK,
    'if (reply.voteGranted !== true) return',
  ]
  for (const hint of [hintWith(newBug), hintWith(newBug, restyled)]) {
    expect(hint).toMatchObject({
      description: null,
      read: { part: 'part7', chapter: 'Pre-vote' },
    })
  }
  expect(hintWith(oldBug)?.reason).not.toContain('pre-vote')
  expect(hintWith(oldBug)?.description).toContain('only if it was granted')
})

test.each([
  // Of the method's two updates in this part, this is the second.
  ['requestVote', quote('part7', ' && !args.isHandover'), 'part7: Leadership transfer'],
  [
    'holds',
    quote('part7', 'if (index < this.base.index) return true'),
    'part6: The compacted log',
  ],
  // Part 7 rewrites this line, but the comparison is as old as the method.
  ['countVotes', quote('part7', ' < this.majority()'), 'part1: Counting votes'],
])('in part 7, %s without “%s” leads to %s', (method, code, section) => {
  const folder = solutionWith('part7', [code, ''])
  const read = hintFor('part7', folder, RAFT + method, '')?.read
  expect(`${read?.part}: ${read?.chapter}`).toBe(section)
})
