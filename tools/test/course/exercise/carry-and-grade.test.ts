// @module-tag slow
/** Carries whole solutions over to the next part. EXERCISE_ALL=1 tries every variation. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findDefinitions } from '../../../src/base/source/definitions.ts'
import { pendingUpdates } from '../../../src/course/exercise/carry/pending-updates.ts'
import { pendingPlumbing } from '../../../src/course/exercise/carry/plumbing.ts'
import { giveMethods } from '../../../src/course/exercise/give.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { runTypeChecker } from '../../../src/sim/diagnose/type-errors.ts'
import { quote } from '../../support/quote.ts'
import { writeFiles } from '../../support/temp-folder.ts'
import { gradeFolder } from '../grade/grade-folder.ts'
import { copySolution, giveMethod, newFolderPath, replaceInFile, SLOW } from './copy.ts'
import { readVariation, variationNames } from './variations.ts'

function carryOver(from: string, part: string) {
  writeFiles(from, { 'test/lab.ts': '' })
  const folder = newFolderPath(part)
  const exercise = makeExercise({
    root: ROOT,
    part,
    folder,
    stage: 1,
    force: false,
    from,
  })
  return { ...exercise, folder }
}

/** The errors with no TODO on the line above them or in their method. */
function unmarkedErrors(folder: string) {
  return runTypeChecker(ROOT, folder).filter(({ file, line }) => {
    const text = readText(join(folder, file))
    const method = findDefinitions(text, file).findLast(
      ({ firstLine }) => firstLine <= line,
    )
    const start = Math.min(method?.firstLine ?? line, line - 2)
    return !text.split('\n').slice(start, line).join().includes('TODO(')
  })
}

const variations = (process.env.EXERCISE_ALL ? variationNames() : ['votes-in-closure'])
  .map(readVariation)
  .filter(({ part }) => part !== 'part7')

test.each(variations)(
  '$name has no unmarked type error in the next part',
  SLOW,
  (variation) => {
    const from = copySolution(variation.part)
    for (const [file, text] of variation.files) writeFileSync(join(from, file), text)
    const nextPart = variation.part.replace(/\d+/, (n) => `${Number(n) + 1}`)
    const { folder, own, changed } = carryOver(from, nextPart)
    const hasPrivateFields = readText(join(folder, 'src/raft.ts')).includes('this.#')
    expect(own.length + changed.length > 0 || hasPrivateFields).toBe(true)
    expect(unmarkedErrors(folder)).toEqual([])
  },
)

test('a helper in its own file carries over, with its error marked', SLOW, () => {
  const from = copySolution('part1')
  writeFileSync(
    join(from, 'src/ballot.ts'),
    `import type { RequestVoteArgs } from './messages.ts'

export function ballot(term: number, candidateId: number): RequestVoteArgs {
  return { term, candidateId }
}
`,
  )
  replaceInFile(
    from,
    'src/raft.ts',
    'import type',
    "import { ballot } from './ballot.ts'\n$&",
  )
  const studentCall = 'peer.requestVote(ballot(args.term, this.id) /* mine */'
  replaceInFile(
    from,
    'src/raft.ts',
    quote('part1', 'peer.requestVote(args'),
    studentCall,
  )
  const { folder, typeErrors } = carryOver(from, 'part2')
  // The other one is the `args` object in the student's startElection.
  expect(typeErrors).toBe(2)
  expect(readText(join(folder, 'src/ballot.ts'))).toMatch(
    /TODO\(part2\): .*lastLogIndex.*\n {2}return \{ term/,
  )
  expect(readText(join(folder, 'src/raft.ts'))).toContain('/* mine */')
  expect(unmarkedErrors(folder)).toEqual([])
})

test('added files carry over however they are imported, or are named', SLOW, () => {
  const from = copySolution('part3')
  writeFiles(from, {
    'src/lib/index.ts': "export * from './one.js'\nexport * from '../client'",
    'src/lib/one.ts': "export { one } from './service.ts'",
    // Part 4 has files with these three names.
    'src/lib/service.ts': 'export const one = 1',
    'src/client.ts': 'export const two = 2',
    'src/kv/index.ts': 'export const three = 3',
    'src/unused.ts': '',
    'notes.md': '',
  })
  const imports = 'import { one, two } from "./lib"\nimport { three } from "./kv"'
  replaceInFile(from, 'src/raft.ts', 'import type', `${imports}\n$&`)
  const increment = quote('part3', 'this.currentTerm += 1')
  replaceInFile(from, 'src/raft.ts', increment, '$& + one + two - three')
  const { folder, ...report } = carryOver(from, 'part4')
  expect(report).toMatchObject({
    typeErrors: 0,
    renamed: [['src/client.ts', 'src/client-from-part3.ts']],
    leftFiles: ['src/unused.ts', 'notes.md'],
  })
  expect(readText(join(folder, 'src/raft.ts'))).toContain('from "./lib"')
})

test('a method to update stays async, and its type errors are marked', SLOW, () => {
  const from = copySolution('part4')
  const line = quote('part4/src/service.ts', 'const command = toCommand(operation)')
  // The second statement has a type error only while it is unreachable.
  const own = 'const mine = this.readRejection()\nif (mine) void mine.reason'
  replaceInFile(from, 'src/service.ts', line, `${own}\n${line}`)
  const call = quote('part4/src/client.ts', 'await this.attempt(')
  replaceInFile(from, 'src/client.ts', call, `await ${call}`)
  // Part 5 has no such export, and importing it would keep everything from loading.
  writeFileSync(join(from, 'src/mine.ts'), "import { toOperation } from './kv.ts'\n")
  replaceInFile(from, 'src/client.ts', 'import ', "import './mine.ts'\nimport ")
  const { folder } = carryOver(from, 'part5')
  expect(readText(join(folder, 'src/mine.ts'))).toMatch(/TODO.*\nimport \{ type toOp/)
  expect(readText(join(folder, 'src/client.ts'))).toContain('async execute(')
  const text = readText(join(folder, 'src/service.ts'))
  expect(text).toContain(`TODO(part5): Expected 1 arguments, but got 0.\n    ${own}`)
  expect(text).toMatch(/^ *throw new Error\('not yet: request/m)
})

test('the grader asks for an update first, and --give can make it', SLOW, async () => {
  const from = copySolution('part1')
  replaceInFile(
    from,
    'src/raft.ts',
    quote('part1', 'this.currentTerm += 1'),
    'this.currentTerm++',
  )
  const { folder } = carryOver(from, 'part2')
  const { percent, failure } = await gradeFolder(folder, { seeds: 1 })
  expect(percent).toBe(0)
  expect(failure?.why).toMatch(
    /^startElection .*TODO.*exercises\/part2\/src\/raft\.ts:\d+/,
  )
  const { kept } = giveMethod('part2', folder, 'startElection')
  expect(readText(join(`${kept}`, 'src/raft.ts'))).toContain('this.currentTerm++')
  expect(pendingUpdates(folder)).toEqual([])
})

test(
  'part 6 offers its plumbing, marks uses of the log, and renames a file',
  SLOW,
  () => {
    const from = copySolution('part5')
    const edit = (file: string, line: string, added: string) =>
      replaceInFile(from, `src/${file}`, line, `${added}\n${line}`)
    writeFileSync(join(from, 'src/snapshots.ts'), 'export const mine = 1\n')
    edit('raft.ts', 'import type', "import { mine } from './snapshots.ts'")
    edit(
      'raft.ts',
      quote('part5', 'private majority()'),
      'private first() {\nreturn this.log[mine]\n}\nprivate contacts = 0',
    )
    edit('raft.ts', quote('part5', 'this.leaderId = args.leaderId'), 'this.contacts++')
    edit('raft.ts', quote('part5', 'this.currentTerm += 1'), 'this.contacts = 0')
    edit(
      'storage.ts',
      quote('part5/src/storage.ts', 'const state = new Recovery()'),
      'void 0',
    )
    edit(
      'sessions.ts',
      quote('part5/src/sessions.ts', 'this.termBeganAt = this.time'),
      'void 0',
    )
    const { folder, changedFields } = carryOver(from, 'part6')
    const text = readText(join(folder, 'src/raft.ts'))
    expect(changedFields).toMatchObject([{ users: ['ConsensusModule.first'] }])
    expect(text).toMatch(/first\(\) \{\n.*TODO.*base\.index.*\nreturn this\.log/)
    expect(text).toContain("import { mine } from './snapshots-from-part5.ts'")

    const location = { root: ROOT, part: 'part6', exercise: 'exercises/part6', folder }
    const { methods, command, entangled } = pendingPlumbing(location)
    expect(command).toBe('npm run exercise -- part6 --give advanceTime,load')
    expect(entangled).toEqual(['ConsensusModule.appendEntries'])
    const kept = `${folder}-before-1`
    expect(giveMethods(location, methods)).toMatchObject([{ kept }, { kept }])
    expect(pendingUpdates(folder).map(({ name }) => name)).toEqual(entangled)
    expect(pendingUpdates(kept)).toHaveLength(3)
    expect(runTypeChecker(ROOT, folder)).toEqual([])
  },
)
