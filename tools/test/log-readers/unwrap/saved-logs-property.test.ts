// @module-tag slow
/** However a cluster's logs were saved, they give the same leaders and the same verdict. */
import fc from 'fast-check'
import { expect } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import {
  analyzeLogs,
  clusterLog,
  type Files,
  type Line,
  LOGGERS,
  type LoggerName,
  linesOf,
  memberFiles,
  NAMING_WRAPPERS,
  otherCluster,
  toText,
  WRAPPERS,
  type WrapperName,
  wrap,
} from '../saved-logs.ts'

const logger = fc.constantFrom(...(Object.keys(LOGGERS) as LoggerName[]))
const winners = fc.array(fc.nat(2), { minLength: 2, maxLength: 6 })
const innerWrapper = fc.constantFrom(...(Object.keys(WRAPPERS) as WrapperName[]))
const outerWrapper = fc.constantFrom<WrapperName>(
  'grep -H',
  'logcli JSON',
  'journal JSON',
  'Grafana',
)
const wrappers = fc.oneof(
  fc.array(innerWrapper, { maxLength: 1 }),
  fc
    .tuple(innerWrapper, outerWrapper)
    .filter(([a, b]) => a.slice(0, 4) !== b.slice(0, 4)),
)

/** How one log is cut up. A cut is a percentage, and an overlap is a number of lines. */
const saveOptions = fc.record({
  cuts: fc.array(fc.record({ at: fc.nat(100), overlap: fc.nat(6) }), { maxLength: 3 }),
  order: fc.array(fc.nat(9), { minLength: 4, maxLength: 4 }),
  isConcatenated: fc.boolean(),
  isNewestFirst: fc.boolean(),
  isCopied: fc.boolean(),
})
type SaveOptions = typeof saveOptions extends fc.Arbitrary<infer Value> ? Value : never

function toSavedFiles(
  name: string,
  lines: readonly Line[],
  layers: readonly WrapperName[],
  options: SaveOptions,
): Files {
  const cuts = options.cuts
    .map(({ at, overlap }) => ({ at: Math.floor((at * lines.length) / 100), overlap }))
    .sort((a, b) => a.at - b.at)
  const parts = [{ at: 0, overlap: 0 }, ...cuts]
    .map(({ at, overlap }, i) => ({
      i,
      part: lines.slice(Math.max(0, at - overlap), cuts[i]?.at),
    }))
    .sort((a, b) => (options.order[a.i] ?? 0) - (options.order[b.i] ?? 0))
    .map(({ part }) => part)
    .filter((part) => part.length > 0)
  const files = options.isConcatenated ? [parts.flat()] : parts
  return Object.fromEntries(
    [...files, ...(options.isCopied ? files.slice(0, 1) : [])].map((file, i) => {
      const wrapped = layers.reduce(wrap, file)
      return [
        i === 0 ? name : `${name}.${i}`,
        toText(options.isNewestFirst ? wrapped.toReversed() : wrapped),
      ]
    }),
  )
}

testAtSizes(
  'wrapping, splitting, repeating and reversing change nothing',
  { quick: 8, full: 150 },
  async (runs) => {
    const perMemberOptions = fc.tuple(saveOptions, saveOptions, saveOptions)
    const property = fc.asyncProperty(
      logger,
      winners,
      fc.boolean(),
      wrappers,
      perMemberOptions,
      fc.boolean(),
      async (name, winnerIds, isSplit, layers, memberOptions, isCentral) => {
        const lines = clusterLog(name, winnerIds, isSplit)
        const clean = await analyzeLogs(memberFiles(lines))
        expect(clean.verdict.leaders).toHaveLength(winnerIds.length + Number(isSplit))
        expect(clean.verdict.violations).toEqual(isSplit ? ['Election Safety'] : [])
        const files: Files =
          isCentral && layers.some((layer) => layer in NAMING_WRAPPERS)
            ? toSavedFiles('all.log', lines, layers, memberOptions[0])
            : Object.assign(
                {},
                ...memberOptions.map((options, id) =>
                  toSavedFiles(`m${id}.log`, linesOf(lines, id), layers, options),
                ),
              )
        const { verdict, notes } = await analyzeLogs(files)
        expect(verdict, notes).toEqual(clean.verdict)
      },
    )
    await fc.assert(property, seeded(runs))
  },
)

testAtSizes(
  'dropping lines from a healthy log never creates a violation',
  { quick: 6, full: 60 },
  async (runs) => {
    const partialLogs = fc.tuple(logger, winners).chain(([name, winnerIds]) => {
      const lines = clusterLog(name, winnerIds)
      // A file without any change of role may not be recognized at all.
      const roleLines = [0, 1, 2].map((id) =>
        linesOf(lines, id).find(({ text }) => /became|entering/.test(text)),
      )
      return fc
        .subarray(lines)
        .map((subset) =>
          lines.filter((line) => subset.includes(line) || roleLines.includes(line)),
        )
    })
    const property = fc.asyncProperty(
      partialLogs,
      wrappers,
      saveOptions,
      async (lines, layers, options) => {
        const files = [0, 1, 2].map((id) =>
          toSavedFiles(`m${id}.log`, linesOf(lines, id), layers, options),
        )
        expect(
          (await analyzeLogs(Object.assign({}, ...files))).verdict.violations,
        ).toEqual([])
      },
    )
    await fc.assert(property, seeded(runs))
  },
)

testAtSizes(
  'tied timestamps never turn disorder into a violation',
  { quick: 6, full: 60 },
  async (runs) => {
    // With the largest unit, all lines have the same time.
    const unitMs = fc.constantFrom(1000, 5000, 60_000)
    const property = fc.asyncProperty(
      winners,
      fc.boolean(),
      unitMs,
      saveOptions,
      async (winnerIds, isSplit, unit, options) => {
        const lines = clusterLog('zap', winnerIds, isSplit).map((line) => {
          const ts = new Date(line.time - (line.time % unit))
            .toISOString()
            .replace('.000', '')
          return { ...line, text: JSON.stringify({ ...JSON.parse(line.text), ts }) }
        })
        const files = [0, 1, 2].map((id) =>
          toSavedFiles(`m${id}.log`, linesOf(lines, id), [], {
            ...options,
            isConcatenated: true,
          }),
        )
        const { verdict, warnings } = await analyzeLogs(Object.assign({}, ...files))
        expect(verdict).toEqual((await analyzeLogs(memberFiles(lines))).verdict)
        for (const warning of warnings) expect(warning).toContain('timestamps are tied')
      },
    )
    await fc.assert(property, seeded(runs))
  },
)

const HOUR_MS = 3_600_000
const clockError = fc.constantFrom(0, 40_000, -40_000, HOUR_MS, -9 * HOUR_MS)

testAtSizes(
  'a wrong clock never hides a violation',
  { quick: 6, full: 100 },
  async (runs) => {
    const errors = fc.tuple(clockError, clockError, clockError)
    const property = fc.asyncProperty(
      logger,
      winners,
      errors,
      async (name, winnerIds, errorsMs) => {
        const lines = clusterLog(name, winnerIds, true, errorsMs)
        const { verdict, notes } = await analyzeLogs(memberFiles(lines))
        expect(verdict, notes).toMatchObject({
          pages: 1,
          violations: ['Election Safety'],
        })
      },
    )
    await fc.assert(property, seeded(runs))
  },
)

testAtSizes(
  'mixing two healthy clusters never creates a violation',
  { quick: 6, full: 100 },
  async (runs) => {
    const layout = fc.constantFrom('one syslog', 'one directory', 'a directory per host')
    const property = fc.asyncProperty(
      logger,
      winners,
      winners,
      layout,
      fc.boolean(),
      async (name, firstWinners, secondWinners, where, isOtherProduct) => {
        const first = clusterLog(name, firstWinners)
        const second = otherCluster(clusterLog(name, secondWinners), isOtherProduct)
        const files: Files = {}
        for (const [program, lines] of Object.entries({ first, second })) {
          for (const line of lines) {
            const [file, text] =
              where === 'one syslog'
                ? ['syslog', WRAPPERS.rsyslog(line).replace('raftd', program)]
                : [
                    `m${line.member}${where === 'one directory' ? '-' : '/'}${program}.log`,
                    line.text,
                  ]
            files[file] = `${files[file] ?? ''}${text}\n`
          }
        }
        const { verdict, notes } = await analyzeLogs(files)
        expect(verdict, notes).toMatchObject({ pages: 2, violations: [] })
        expect(verdict.leaders).toHaveLength(firstWinners.length + secondWinners.length)
      },
    )
    await fc.assert(property, seeded(runs))
  },
)
