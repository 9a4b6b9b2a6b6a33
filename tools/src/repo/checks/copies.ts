/**
 * The parts duplicate code on purpose. The copies must not drift apart, and each part's
 * additions to `src/raft.ts` must leave existing lines alone, so that the diff between
 * two parts shows only the new idea.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { listFilesRecursively } from '../../base/parts/files.ts'
import { findDefinitions } from '../../base/source/definitions.ts'
import { pairLines } from '../../base/source/line-diff.ts'

/** A part's file contents, by relative path. */
export type PartFiles = ReadonlyMap<string, string>

/** Reads the files at the top of a part's folder, and all of its sources and tests. */
export function readFiles(partDir: string): PartFiles {
  const topFiles = readdirSync(partDir, { withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith('.'))
    .map(({ name }) => name)
  const nested = ['src', 'test'].flatMap((folder) =>
    listFilesRecursively(join(partDir, folder)).map((path) => `${folder}/${path}`),
  )
  const files = [...topFiles, ...nested]
  return new Map(files.map((file) => [file, readFileSync(join(partDir, file), 'utf8')]))
}

/**
 * The percentage of the previous part's lines that a part must keep unchanged. Snapshots
 * and membership changes touch more of the existing code than the earlier ideas do.
 */
export function minKeptPercent(part: string): number {
  return Number(part.slice('part'.length)) >= 6 ? 90 : 95
}

export interface SourceGrowth {
  readonly lines: number
  /** Lines that the next part also has, unchanged and in the same order. */
  readonly kept: number
  /** Lines that differ only in leading or trailing whitespace. */
  readonly reindented: readonly string[]
  /** Members of the class that the next part no longer has. */
  readonly missing: readonly string[]
  /** Members that now come before the member they used to follow. */
  readonly moved: readonly string[]
}

/** Compares a part's raft.ts with that of the next part. */
export function compareSources(before: string, after: string): SourceGrowth {
  const [oldLines, newLines] = [splitLines(before), splitLines(after)]
  const keptLines = pairLines(oldLines, newLines)
  const removedLines = oldLines.filter((_, i) => !keptLines.has(i))
  const newMembers = consensusModuleMembers(after)
  const keptMembers = consensusModuleMembers(before).filter((name) =>
    newMembers.includes(name),
  )
  return {
    lines: oldLines.length,
    kept: keptLines.size,
    reindented: findReindented(oldLines, newLines).filter((line) =>
      removedLines.includes(line),
    ),
    missing: consensusModuleMembers(before).filter((name) => !newMembers.includes(name)),
    moved: keptMembers.filter(
      (name, i) =>
        i > 0 &&
        newMembers.indexOf(name) < newMembers.indexOf(keptMembers[i - 1] as string),
    ),
  }
}

/** The names of the class's members, in order: fields, the constructor, methods. */
export function consensusModuleMembers(source: string): string[] {
  return findDefinitions(source, 'raft.ts')
    .filter(({ name }) => name.startsWith(MEMBER_PREFIX))
    .map(({ name }) => name.slice(MEMBER_PREFIX.length))
}

const MEMBER_PREFIX = 'ConsensusModule.'

function splitLines(text: string): string[] {
  return text.replace(/\n$/, '').split('\n')
}

interface DriftedTest {
  /** In the later part. */
  readonly file: string
  readonly testName: string
}

/** Looks for drifted tests in all files of two parts; see `driftedTests`. */
export function findDriftedTests(
  before: PartFiles,
  after: PartFiles,
  part: string,
): DriftedTest[] {
  const files = [...after].filter(([file]) => file.endsWith('.test.ts'))
  return files.flatMap(([file, text]) => {
    const oldText = before.get(file) ?? ''
    return driftedTests(oldText, text, part).map((testName) => ({
      file,
      testName,
    }))
  })
}

/**
 * The tests that have the same name in the next part but another body, unless the
 * comment above the later one begins with "Not as in partN" and gives the reason.
 */
export function driftedTests(before: string, after: string, part: string): string[] {
  const earlierTests = parseTests(before)
  return [...parseTests(after)].flatMap(([testName, { text, comment }]) => {
    const oldTest = earlierTests.get(testName)
    const isSame = oldTest === undefined || oldTest.text === text
    return isSame || comment.includes(`Not as in ${part}`) ? [] : [testName]
  })
}

interface TestCase {
  readonly text: string
  /** The line above it. */
  readonly comment: string
}

function parseTests(source: string): Map<string, TestCase> {
  const lines = splitLines(source)
  const tests = findDefinitions(source, 'test.ts').filter(({ name }) =>
    name.startsWith("'"),
  )
  return new Map(
    tests.map(({ name, firstLine, lastLine }) => [
      name,
      {
        text: lines.slice(firstLine - 1, lastLine).join('\n'),
        comment: lines[firstLine - 2] ?? '',
      },
    ]),
  )
}

/** Ignores lines with only brackets, which often match by chance. */
function findReindented(
  oldLines: readonly string[],
  newLines: readonly string[],
): string[] {
  const trim = (line: string) => line.trim()
  const pairs = pairLines(oldLines.map(trim), newLines.map(trim))
  return oldLines.filter(
    (line, i) => line !== (newLines[pairs.get(i) ?? -1] ?? line) && /\w/.test(line),
  )
}
