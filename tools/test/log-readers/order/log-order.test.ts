// @module-tag slow
import { describe, expect, test } from 'vitest'
import {
  analyzeLogs,
  clusterLog,
  type Line,
  linesOf,
  memberFiles,
  toText,
  wrap,
} from '../saved-logs.ts'

const WINNERS = [0, 1, 0, 2, 0]
const clusterLines = clusterLog('zap', WINNERS)
const memberLines = linesOf(clusterLines, 0)
const [older, newer] = [memberLines.slice(0, 11), memberLines.slice(11)]
const analyzeJoined = (...parts: (readonly Line[])[]) =>
  analyzeLogs({ log: toText(parts.flat()) })

function withTime(
  lines: readonly Line[],
  change: (time: number) => number | undefined,
): Line[] {
  return lines.map((line) => {
    const time = change(line.time)
    const ts = time === undefined ? undefined : new Date(time)
    return { ...line, text: JSON.stringify({ ...JSON.parse(line.text), ts }) }
  })
}

test.each<[string, Line[][], RegExp]>([
  [
    'newest first',
    [memberLines.toReversed()],
    /^log: its lines were newest first[^;]*$/,
  ],
  ['concatenated', [newer, older], /^log: its parts were out of order[^;]*$/],
  ['overlapping', [memberLines.slice(0, 15), newer], /^log: dropped 4 repeated lines$/],
  [
    'doubled',
    memberLines.map((line) => [line, line]),
    /^log: dropped \d+ repeated lines$/,
  ],
  ['partly newest first', [older, newer.toReversed()], /order/],
])('a log that is %s is repaired, with a note', async (_, parts, note) => {
  const { verdict, times, rows } = await analyzeJoined(memberLines)
  expect(await analyzeJoined(...parts)).toMatchObject({
    verdict,
    times,
    rows,
    warnings: [],
    notes: expect.stringMatching(note),
  })
})

test('rotated files without terms are sorted if they join end to end', async () => {
  const follower = linesOf(clusterLog('hclog', [1, 1, 1, 1]), 0)
  const { notes } = await analyzeJoined(follower.slice(2), follower.slice(0, 2))
  expect(notes).toContain('sorted by time')
})

test("rotated files are sorted across a change of the server's address", async () => {
  const lines = linesOf(clusterLog('hclog', [0, 0, 0]), 0)
  const banner = { ...lines[0], text: '==> Vault server configuration:' } as Line
  const moved = lines
    .slice(5)
    .map((line) => ({ ...line, text: line.text.replace('10.0.0.1', '10.0.0.9') }))
  const log = [...lines.slice(0, 5), banner, ...moved]
  const { verdict, times } = await analyzeJoined(log)
  expect(await analyzeJoined(log.slice(8), log.slice(0, 8))).toMatchObject({
    verdict,
    times,
  })
})

test('a descending sort may leave equal timestamps in their order', async () => {
  const tied = withTime(memberLines, (time) => time - (time % 5000))
  const timeBucket = ({ time }: Line) => Math.floor(time / 5000)
  const result = await analyzeJoined(
    tied.toSorted((a, b) => timeBucket(b) - timeBucket(a)),
  )
  expect(result).toMatchObject({
    verdict: (await analyzeJoined(memberLines)).verdict,
    warnings: [],
  })
})

test('overlapping files are one log, and each line keeps its file', async () => {
  const lines = clusterLog('zap', [0, 1, 0], true)
  const first = linesOf(lines, 0)
  const files = {
    ...memberFiles(lines),
    'm0.log': toText(first.slice(0, -5)),
    'later.txt': toText(wrap(first.slice(-7), 'CRI')),
  }
  const { rows, evidence, notes } = await analyzeLogs(files)
  expect(rows).toBe(lines.length)
  expect(evidence[0]).toMatchObject({ file: 'later.txt', line: 6 })
  expect(notes).toContain('m0.log, later.txt: merged these overlapping excerpts')
})

test("the members' files may be concatenated", async () => {
  const lines = clusterLog('zap', WINNERS)
  const { notes, verdict } = await analyzeJoined(
    ...[0, 1, 2].map((id) => linesOf(lines, id)),
  )
  expect({ notes, violations: verdict.violations }).toEqual({
    notes: '',
    violations: [],
  })
})

test('a line that was logged twice at once is kept', async () => {
  const duplicated = older.flatMap((line) =>
    line.text.includes('sent') ? [line, line] : line,
  )
  expect((await analyzeJoined(newer, duplicated)).rows).toBe(
    newer.length + duplicated.length,
  )
})

describe.each([1500, 4000, 3_600_000])('a clock that steps back by %i ms', (ms) => {
  test.each([1, 4, 11, memberLines.length - 1])(
    'at line %i reorders nothing',
    async (lineIndex) => {
      const result = await analyzeJoined(
        memberLines.slice(0, lineIndex),
        withTime(memberLines.slice(lineIndex), (time) => time - ms),
      )
      expect(result).toMatchObject({
        verdict: (await analyzeJoined(memberLines)).verdict,
        warnings: [],
      })
      expect(result.notes).not.toMatch(/newest first|sorted|dropped/)
    },
  )
})

describe('a term that falls', () => {
  test('is a violation if the time moves on, however the log was saved', async () => {
    const lines = [...newer, ...withTime(older, (time) => time + 60_000)]
    for (const saved of [lines, lines.toReversed()])
      expect((await analyzeJoined(saved)).verdict.violations).toEqual(['Monotonic Term'])
  })

  test.each([
    ['timestamps are tied', () => 1_750_000_000_000],
    ['have no timestamps', () => undefined],
  ])('is a warning if the lines %s', async (cause, time) => {
    const { verdict, warnings, notes } = await analyzeJoined(
      withTime(memberLines.toReversed(), time),
    )
    expect(verdict.violations).toEqual([])
    expect(warnings[0]).toContain(cause)
    expect(notes).toMatch(new RegExp(`can't be determined, because .*${cause}`))
  })
})
