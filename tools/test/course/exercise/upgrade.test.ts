// @module-tag slow
/** What an upgrade makes of a learner's work in an old exercise. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { FOLDER_FORMAT, linkPackages } from '../../../src/base/parts/packages.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import {
  exerciseTarget,
  upgradeFiles,
  writeFiles,
} from '../../../src/course/exercise/upgrade/upgrade.ts'
import { runTypeChecker } from '../../../src/sim/diagnose/type-errors.ts'
import { newFolderPath } from './copy.ts'
import { NO_NEWS, oldExercise, solved } from './old-folders.ts'

const RAFT = 'src/raft.ts'

/** A file, the text to replace in it, and the replacement. */
type Edit = readonly [file: string, from: string | RegExp, to: string]

const append = (file: string, text: string): Edit => [file, /$/, text]

function edited(base: ReadonlyMap<string, string>, edits: readonly Edit[]) {
  const own = new Map(base)
  for (const [file, from, to] of edits) {
    const text = own.get(file) ?? ''
    own.set(file, text.replace(from, to))
    expect(own.get(file), `${from} in ${file}`).not.toBe(text)
  }
  return own
}

function upgrade(part: string, base: ReadonlyMap<string, string>, ...edits: Edit[]) {
  const folder = newFolderPath(part)
  const { files, report } = upgradeFiles(
    edited(base, edits),
    exerciseTarget(ROOT, part, folder),
  )
  const typeErrors = () => {
    writeFiles(folder, files)
    linkPackages(ROOT, folder)
    return runTypeChecker(ROOT, folder)
  }
  return { files, report, typeErrors, raft: files.get(RAFT) ?? '' }
}

const stub = (name: string) => `throw new Error('not yet: ${name} `

test('methods, half-written ones, fields and comments stay live', () => {
  const { raft, report, typeErrors } = upgrade(
    'part1',
    oldExercise('5603cf0', 'part1').given,
    [RAFT, /throw new Error\('not yet: majority .*/, 'return this.half + 1'],
    [RAFT, stub('becomeLeader'), `this.role = 'Leader' // begun\n$&`],
    [RAFT, stub('isStill'), '// A note in a stub.\n$&'],
    [
      RAFT,
      /^ {2}constructor\(.*/m,
      '  private readonly half: number\n$&\nthis.half = 1',
    ],
    [
      RAFT,
      /^ {2}report\(.*/m,
      '  /** A note above our method. */\n$&\n// A note in it.',
    ],
    [RAFT, /^/, '// A note at the top.\n'],
  )
  expect(raft).toContain('return this.half + 1')
  expect(raft).toMatch(/'Leader' \/\/ begun\s+throw new Error\('not yet: becomeLeader/)
  expect(raft).toMatch(/A note in a stub.\s+throw new Error\('not yet: isStill/)
  expect(raft).toMatch(/A note above our method.*\s+(\/\/.*\s+)*report\(/)
  expect(raft).toMatch(/A note at the top.*A note in it/s)
  expect(raft.match(/'not yet: /g)).toHaveLength(12)
  expect(report.lost).toEqual([])
  expect(typeErrors()).toEqual([])
})

test('own files and tests follow our renames and moves', () => {
  const tests = `import { test } from 'vitest'
import { VirtualClock } from 'tools/lab'
import { MemoryStorage } from '../src/storage.ts'
import { oneServerOf } from './rules-setup.ts'
export const options = { except: ['Majorities Meet'] }
test('mine', () => void [oneServerOf(3, new MemoryStorage()), VirtualClock])\n`
  const { files, raft, typeErrors } = upgrade(
    'part3',
    solved(oldExercise('a47c090', 'part3')),
    append('test/mine.test.ts', tests),
    append('test/storage.test.ts', "test('added to ours', () => expect(1).toBe(1))\n"),
    append('src/storage-memory.ts', 'export const mine = 1\n'),
    [RAFT, /^/, "import { mine } from './storage-memory.ts'\n"],
    [
      RAFT,
      'private sendMore(peer: Peer): void {',
      "$&\n// unanswered\nvoid [this.unanswered, 'the known one', mine]",
    ],
  )
  expect(files.get('test/mine.test.ts')).toContain(
    "{ startServer as oneServerOf } from './support/rules-setup.ts'",
  )
  expect(files.get('test/mine.test.ts')).toContain("except: ['Quorum Overlap']")
  expect(files.get('test/storage.test.ts')?.match(/\btest\(.*/g)).toEqual([
    "test('added to ours', () => expect(1).toBe(1))",
  ])
  expect(raft).toContain("// unanswered\nvoid [this.inFlight, 'the known one', mine]")
  expect(raft).toContain("import { mine } from './storage-memory-own.ts'")
  expect(typeErrors()).toEqual([])
})

test('a renamed member changes only where it is ours', () => {
  const { files, typeErrors } = upgrade(
    'part6',
    solved(oldExercise('0939de4', 'part6')),
    append(
      'src/mine.ts',
      `import { Recovery } from './storage-replay.ts'
import type { Session } from './session-snapshot.ts'
export const count = ({ answers }: Session) => [answers.length, Recovery]
export const compact = (state: Recovery) => state.cut
export class Waiter { answer() { return this.answer.name } }\n`,
    ),
    append('test/mine.ts', 'export const network = { cut: 1 }\n'),
    append('src/service.ts', "export type Mine = Client['onAnswer']\n"),
    ['src/service.ts', /^/, "import { Waiter } from './mine.ts'\n"],
    [
      'src/service.ts',
      'private endRead(read: WaitingRead, answer: Answer | null): void {',
      '$&\nvoid [this.answer, new Waiter().answer(), answer]',
    ],
  )
  expect(files.get('src/mine.ts')).toMatch(
    /storage\/storage-replay.*\{ responseCache: answers \}.*\[answers.*this\.answer\./s,
  )
  expect(files.get('test/mine.ts')).toContain('{ cut: 1 }')
  expect(files.get('src/service.ts')).toContain(
    '[this.respondTo, new Waiter().answer(), ',
  )
  expect(typeErrors()).toEqual([])
})

test('a string follows the property that it names, unless other code needs it', () => {
  const { files, typeErrors } = upgrade(
    'part6',
    solved(oldExercise('c7b816b', 'part6')),
    append(
      'src/mine.ts',
      `const seen = { answers: 0, text: 'no answers' }
export const count = (kind: keyof typeof seen) => seen[kind]
export const all = [count('answers'), count(\`answers\`), { "answers": 1 }.answers]
export const tally = (kind: 'places') => ({ places: 1 })[kind]\n`,
    ),
    append(
      'src/sessions.ts',
      `import { tally } from './mine.ts'
export const isKeep = (entry: Request) => entry.op === 'keep' && tally('places')\n`,
    ),
  )
  expect(files.get('src/mine.ts')).toContain("responseCache: 0, text: 'no answers'")
  expect(typeErrors()).toEqual([])
})

test('a learner’s name gives way to one that we have renamed ours to', () => {
  const { files, report, raft, typeErrors } = upgrade(
    'part6',
    solved(oldExercise('0939de4', 'part6')),
    ['src/snapshots.ts', 'export class Snapshots {', '$&\n  chunkFor(): void {}'],
    [RAFT, /(?=.*this\.snapshots\.pieceFor)/, 'this.snapshots.chunkFor()\n'],
  )
  expect(raft).toMatch(/chunkForOwn\(\).*snapshots\.chunkFor\(/s)
  expect(files.get('src/snapshots.ts')).not.toContain('pieceFor')
  expect(report.renamed).toEqual([['chunkFor', 'chunkForOwn']])
  expect(typeErrors()).toEqual([])
})

test('an import of an alias that we have deleted gets the real name', () => {
  const imports =
    "import type { Parcel } from '../src/stream.ts'\nimport { freePorts } from 'tools/processes/ports'\n"
  const { files } = upgrade(
    'part3',
    oldExercise('0939de4', 'part3').given,
    append('test/mine.ts', imports),
  )
  expect(files.get('test/mine.ts')).toMatch(
    /EncodedMessage as Parcel.*'tools\/testing'/s,
  )
})

test('an edit follows a declaration that we moved to another file', () => {
  const { files, typeErrors } = upgrade('part3', oldExercise('a47c090', 'part3').given, [
    'src/storage.ts',
    'export interface PersistentState {',
    '$&\n  readonly hint?: number',
  ])
  expect(files.get('src/storage-interface.ts')).toMatch(/State \{\s+readonly hint\?/)
  expect(files.get('src/storage.ts')).not.toContain('interface PersistentState')
  expect(typeErrors()).toEqual([])
})

test('a learner’s name that we now use too gets a suffix', () => {
  const { raft, report } = upgrade('part7', solved(oldExercise('a4f0f69', 'part7')), [
    RAFT,
    '  private sendMore(peer: Peer): void {',
    '  private lengthInFlight = 0\n$&\nthis.lengthInFlight += 1',
  ])
  expect(raft).toContain('this.lengthInFlightOwn += 1')
  expect(raft).toContain('private lengthInFlight(')
  expect(report.renamed).toEqual([
    ['ConsensusModule.lengthInFlight', 'lengthInFlightOwn'],
  ])
})

test('edits to our other files stay, or are named', () => {
  const { given } = oldExercise('c7b816b', 'part7')
  const kept = upgrade(
    'part7',
    given,
    ['raft.proto', 'message AppendEntriesReply {', '$&\n  uint64 hint = 30;'],
    append('test/lab.ts', 'export const mine = 1\n'),
    append('README.md', 'My notes.\n'),
    ['tsconfig.json', '"compilerOptions": {', '$& "noImplicitReturns": true,'],
    ['package.json', '"dependencies": {', '$& "mine": "1",'],
  )
  expect(kept.report.lost).toEqual([])
  expect(kept.files.get('raft.proto')).toMatch(/message RequestHeader.*hint = 30/s)
  expect(kept.files.get('test/lab.ts')).toMatch(/'tools\/simulator'.*const mine = 1/s)
  expect(kept.files.get('README.md')).toContain('My notes.')
  expect(
    JSON.parse(kept.files.get('tsconfig.json') ?? '').compilerOptions,
  ).toMatchObject({
    noImplicitReturns: true,
    allowUnreachableCode: true,
  })
  expect(JSON.parse(kept.files.get('package.json') ?? '')).toMatchObject({
    dependencies: { mine: '1' },
    raftFolderFormat: FOLDER_FORMAT,
  })
  // Since then, we have given this number to `unstarted`.
  const clash = upgrade('part7', given, [
    'raft.proto',
    'message Configuration {',
    '$&\n  bool mine = 4;',
  ])
  expect(clash.files.get('raft.proto')).not.toContain('mine')
  expect(clash.report.lost).toEqual([expect.stringMatching(/^raft\.proto:\d+$/)])
})

test('an edit of a line that we changed too stays in src, and is named in a test helper', () => {
  const { files, report } = upgrade(
    'part7',
    oldExercise('0939de4', 'part7').given,
    ['src/server.ts', 'hangUp: () => duplex.end()', 'hangUp: () => duplex.destroy()'],
    ['test/lab.ts', 'if (!check) return false', 'if (!check) return true'],
    ['test/support/process-load.ts', 'tools/histories/read', './my-reader.ts'],
    ['src/cluster-identity.ts', '&& !isNew)', '&& isNew === false)'],
  )
  expect(files.get('src/server.ts')).toContain('duplex.destroy()')
  expect(report).toMatchObject({
    outdated: ['Server.serve', 'src/operation'],
    lost: [
      'IdentityCheck.legacyHeader in src/cluster-identity.ts',
      'KeyValueNode.hasRecentQuorum in test/lab.ts',
      'the import of readHistory from ./my-reader.ts in test/support/process-load.ts',
    ],
  })
})

test('a formatter’s changes are not edits', () => {
  const own = solved(oldExercise('342fefe', 'part3'))
  own.set(RAFT, own.get(RAFT)?.replaceAll(/^( +this\.\w+ = [\w.]+)$/gm, '$1;') ?? '')
  const { report, typeErrors } = upgrade('part3', own)
  expect(report).toEqual(NO_NEWS)
  expect(typeErrors()).toEqual([])
})

test('a syntax error stops it only in a file that must change', () => {
  const slip: Edit = append(RAFT, 'class {{\n')
  expect(upgrade('part1', oldExercise('0939de4', 'part1').given, slip).raft).toContain(
    '{{',
  )
  expect(() => upgrade('part1', oldExercise('5603cf0', 'part1').given, slip)).toThrow(
    /^src\/raft\.ts has a syntax error at line \d+/,
  )
})

test('--force --from keeps half-written methods and tests, and upgrades a copied-in file', () => {
  const folder = newFolderPath('part3')
  const options = { root: ROOT, part: 'part3', folder, stage: 1 }
  makeExercise({ ...options, force: false })
  const old = new Map([[RAFT, oldExercise('a47c090', 'part3').given.get(RAFT) ?? '']])
  const edits: Edit[] = [
    [RAFT, stub('replicate'), 'this.unanswered.clear()\n$&'],
    append('test/mine.test.ts', '// mine\n'),
    append('notes/today.txt', 'mine'),
  ]
  writeFiles(folder, edited(old, edits))
  const { kept, toWrite } = makeExercise({ ...options, force: true, from: folder })
  expect(readText(join(folder, RAFT))).toMatch(/this\.inFlight\.clear\(\)\s+throw/)
  expect(readText(join(`${kept}`, RAFT))).toContain('this.unanswered.clear()')
  for (const file of ['test/mine.test.ts', 'notes/today.txt'])
    expect(existsSync(join(folder, file))).toBe(true)
  expect(toWrite.map(({ symbol }) => symbol)).toContain(
    `${RAFT}#ConsensusModule.replicate`,
  )
  expect(runTypeChecker(ROOT, folder)).toEqual([])
})
