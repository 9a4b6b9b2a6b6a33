// @module-tag slow
import { gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { RunEvent, SourceLocation } from '../../../src/base/events/event.ts'
import { RunRegistry } from '../../../src/base/events/runs.ts'
import { readLog } from '../../../src/log-readers/input/reader.ts'
import { addTimelines } from '../../../src/log-readers/merge/timelines.ts'
import type { Segment } from '../../../src/log-readers/servers/track.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { leader, logInput, logOf, writeAll } from '../../visualizer/logs.ts'
import { asText, asZap, type EtcdLine, election, memberLog } from '../synthetic-etcd.ts'

type Files = Record<string, string | Buffer>
type Row = RunEvent & Partial<SourceLocation> & { raw: string }

/** The rows of each timeline, without the cost of writing pages. */
async function readRows(files: Files): Promise<Row[][]> {
  const timelines: Row[][] = []
  const runs = new RunRegistry((name) => {
    const rows: Row[] = []
    timelines.push(rows)
    return {
      test: name,
      rows: 1,
      isStarted: false,
      leftOut: 0,
      analyzeOnly() {},
      serverNames: new Map(),
      add: (event, bytes, location) =>
        rows.push({ ...event, ...location, raw: `${bytes}` }),
      setResult() {},
    }
  })
  const segments: Segment[] = []
  const onSegment = (segment: Segment) => segments.push(segment)
  const ignore = async () => {}
  for (const [file, text] of Object.entries(files)) {
    await readLog(logInput(text).stream, {
      runs,
      file,
      hasSiblings: true,
      onSegment,
      onSkip: ignore,
      onBytes: ignore,
    })
  }
  await addTimelines(segments, runs, ignore, { allLines: true })
  return timelines
}

async function summarize(files: Files) {
  const { pages, problems } = await writeAll(files)
  return {
    problems,
    statuses: pages.map(({ status }) => status),
    leaders: pages.map(({ analysis }) => analysis.terms.map(({ leader }) => leader)),
    violations: pages.flatMap(({ analysis }) =>
      analysis.violations.map(({ invariant }) => invariant),
    ),
  }
}

const elections = (...winners: number[]) =>
  winners.flatMap((winner, i) => election(i + 2, winner))
const delay = (lines: EtcdLine[], ms: number) =>
  lines.map((line) => ({ ...line, time: line.time + ms }))

/** One file per member, whose number replaces the `#` in `name`. */
function filesOf(lines: EtcdLine[], name = 'm#.log', format = asText): Files {
  const files: Record<string, string> = {}
  for (const line of lines) {
    const file = name.replace('#', `${line.member}`)
    files[file] = (files[file] ?? '') + format(line)
  }
  return files
}

const winners = fc.array(fc.nat(2), { minLength: 2, maxLength: 8 })
const skew = fc.integer({ min: -2000, max: 2000 })

describe('merging', () => {
  testAtSizes(
    'causes precede effects despite clock skew and whole-second timestamps',
    { quick: 4, full: 30 },
    async (runs) => {
      const property = fc.asyncProperty(
        winners,
        fc.tuple(skew, skew, skew),
        fc.constantFrom(asText, asZap),
        async (winnerIds, skews, format) => {
          const lines = elections(...winnerIds).flatMap((line) =>
            delay([line], skews[line.member] ?? 0),
          )
          const [rows = []] = await readRows(filesOf(lines, 'm#.log', format))
          expect(rows).toHaveLength(lines.length)
          for (const [i, row] of rows.entries()) {
            const past = rows.slice(0, i + 1).filter(({ term }) => term === row.term)
            expect(past[0]?.role).toBe('Candidate')
            expect(row.time).toBeGreaterThanOrEqual(rows[i - 1]?.time ?? 0)
            if (row.knownLeader !== undefined)
              expect(past.map(({ role }) => role)).toContain('Leader')
            if (row.voteFrom === undefined) continue
            const vote = past.find(
              ({ server, event }) => server === row.voteFrom && event === 'send',
            )
            expect(vote?.rpc).toEqual(row.rpc)
          }
        },
      )
      await fc.assert(property, seeded(runs))
    },
  )

  test('missing lines lose no other line and reorder no file', async () => {
    const lines = fc.subarray(elections(0, 1, 2, 1), { minLength: 1 })
    await fc.assert(
      fc.asyncProperty(lines, (subset) => expectEveryLine(filesOf(subset))),
      seeded(30),
    )
  })

  test('a log that spans many buffer blocks keeps every line', async () => {
    const files = { a: [...memberLog(0, 4000)].join('') }
    await expectEveryLine(files)
    const rows = (await readRows(files)).flat()
    expect(rows.map(({ time }) => time)).toEqual(
      rows.map(({ raw }) => Date.parse(JSON.parse(raw).ts)),
    )
  })

  async function expectEveryLine(files: Files): Promise<void> {
    const rows = (await readRows(files)).flat()
    for (const [name, text] of Object.entries(files)) {
      const fileRows = rows.filter(({ file }) => file === name)
      expect(fileRows.map(({ raw }) => `${raw}\n`).join('')).toBe(text)
      expect(fileRows.map(({ line }) => line)).toEqual(fileRows.map((_, i) => i + 1))
    }
  }
})

describe('grouping', () => {
  testAtSizes(
    'rotated files form one timeline wherever they were cut',
    { quick: 4, full: 40 },
    async (runs) => {
      const rotationPoint = fc.nat(60)
      const property = fc.asyncProperty(
        winners,
        fc.tuple(rotationPoint, rotationPoint, rotationPoint),
        fc.constantFrom('m#.log', 'm#/etcd.log'),
        async (winnerIds, rotationPoints, name) => {
          const lines = elections(...winnerIds)
          const old = lines.filter(({ member }, i) => i < (rotationPoints[member] ?? 0))
          const recent = lines.filter((line) => !old.includes(line))
          const timelines = await readRows({
            ...filesOf(recent, name),
            ...filesOf(old, `${name}.1`),
          })
          expect(timelines.map((rows) => rows.length)).toEqual([lines.length])
        },
      )
      await fc.assert(property, seeded(runs))
    },
  )

  testAtSizes(
    'two clusters with the same IDs stay separate',
    { quick: 4, full: 40 },
    async (runs) => {
      const name = fc.constantFrom('/m#.log', '-m#.log', '/m#/etcd.log')
      const property = fc.asyncProperty(
        winners,
        winners,
        fc.nat(20_000),
        name,
        async (a, b, ms, file) => {
          const timelines = await readRows({
            ...filesOf(elections(...a), `a${file}`),
            ...filesOf(delay(elections(...b), ms), `b${file}`),
          })
          expect(
            timelines.map((rows) => [...new Set(rows.map((row) => row.file?.[0]))]),
          ).toEqual([['a'], ['b']])
        },
      )
      await fc.assert(property, seeded(runs))
    },
  )

  test('a cluster that was recreated in the same files gets a second timeline', async () => {
    const bootLines = election(1, 0)
      .filter(({ msg }) => msg.startsWith('raft.node'))
      .flatMap((line) => {
        const id = line.msg.split(' ')[1]
        return [
          `starting member ${id} in cluster abc`,
          `${id} became follower at term 0`,
        ].map((msg) => ({ ...line, msg }))
      })
    const lines = [
      ...bootLines,
      ...elections(0, 1),
      ...delay([...bootLines, ...elections(2, 0)], 60_000),
    ]
    expect(await summarize(filesOf(lines))).toMatchObject({
      statuses: ['log', 'log'],
      violations: [],
    })
  })

  test('a split brain is one cluster', async () => {
    const rival = delay(election(3, 2), 100).filter(({ member }) => member === 2)
    const lines = [
      ...election(2, 0),
      ...election(3, 1).filter(({ member }) => member !== 2),
      ...rival,
    ]
    const { statuses, violations } = await summarize(filesOf(lines))
    expect(statuses).toEqual(['log'])
    expect(violations).toContain('Election Safety')
  })
})

describe('combined logs', () => {
  const stamp = (time: number) => new Date(time).toISOString().replace('Z', '000000Z')
  test.each<[string, (name: string, time: number) => string]>([
    ['compose', (name) => `${name}  | `],
    [
      'compose with colors',
      (name, time) => `\u001b[36m${name} | \u001b[0m${stamp(time)} `,
    ],
    ['kubectl', (name) => `[pod/${name}/main] `],
    ['kubectl with timestamps', (name, time) => `[pod/${name}/main] ${stamp(time)} `],
  ])('%s: members get columns and other containers are ignored', async (_, prefix) => {
    const lines = elections(2, 0).map(
      (line) => prefix(`m${line.member}`, line.time) + asText(line),
    )
    const databaseLine = `${prefix('db', 0)}2025-06-01 12:00:01.000 UTC [7] LOG: commit\n`
    const result = await summarize({
      'all.gz': gzipSync(`Attaching to m0\n${databaseLine}${lines.join('')}`),
    })
    expect(result).toMatchObject({
      statuses: ['log'],
      leaders: [['m2', 'm0']],
      violations: [],
    })
    expect(result.problems.join()).toMatch(/containers without Raft logs: db\b/)
  })
})

describe('our own format', () => {
  test('saved /log streams are merged by RPC ID', async () => {
    const rpc = {
      id: '1-4',
      method: 'AppendEntries',
      kind: 'request',
      from: 1,
      to: 0,
      args: {},
    }
    const stream = (event: object) => `: hello\n\ndata: ${logOf({ ...event, rpc })}\n`
    const files = {
      a: stream({ server: 0, event: 'receive', time: 0 }),
      b: stream({ server: 1, event: 'send', time: 2000 }),
    }
    expect(await readRows(files)).toMatchObject([
      [
        { file: 'b', line: 3 },
        { file: 'a', time: 2000 },
      ],
    ])
    expect((await summarize(files)).statuses).toEqual(['log'])
  })

  test('per-server files are merged, and whole tests are not', async () => {
    const merged = await summarize({ a: logOf(leader(0, 1)), b: logOf(leader(1, 1)) })
    expect(merged.violations).toEqual(['Election Safety'])
    const separate = await summarize({
      a: logOf(leader(0, 1), { server: 1 }),
      b: logOf(leader(1, 1), { server: 0 }),
    })
    expect(separate).toMatchObject({ leaders: [['0'], ['1']], violations: [] })
  })

  const [x, y] = [
    { term: 1, command: 'x' },
    { term: 2, command: 'y' },
  ]
  const append = { server: 0, event: 'append' }

  test.each([
    [{ entries: [x], index: 4 }, [4], false],
    [{ entries: [x, y], index: 3, state: { log: [x, x, y] } }, [2, 3], false],
    [{ entries: [x, y] }, [1, 2], true],
    [{ state: { log: [{ term: 0 }, x, y] } }, [1, 2], true],
    [{ state: { log: [x, y], lastLogIndex: 9 } }, [8, 9], false],
  ])('%j has the indexes %j', async (fields, indexes, isIndexInferred) => {
    const entries = indexes.map((index) => ({ index }))
    expect(await readRows({ a: logOf({ ...append, ...fields }) })).toMatchObject([
      [{ entries, isIndexInferred }],
    ])
  })

  test('only a logged index proves that a committed entry was replaced', async () => {
    const violationsFor = async (fields: object) => {
      const lines = [x, y].map((entry) => ({
        ...append,
        ...fields,
        entries: [entry],
        state: { commitIndex: 1, log: [entry] },
      }))
      return (await summarize({ a: logOf(...lines) })).violations
    }
    expect(await violationsFor({})).toEqual([])
    expect(await violationsFor({ index: 1 })).toEqual(['State Machine Safety'])
  })
})
