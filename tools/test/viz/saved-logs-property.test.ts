/** However a cluster's logs were saved, they give the same leaders and the same verdict. */
import fc from 'fast-check'
import { expect } from 'vitest'
import { seeded } from '../../src/harness/seeded.ts'
import { testAtSizes } from '../sizes.ts'
import {
  check,
  clusterLog,
  type Files,
  type Line,
  LOGGERS,
  type LoggerName,
  linesOf,
  memberFiles,
  NAMING_WRAPPERS,
  toText,
  WRAPPERS,
  type WrapperName,
  wrap,
} from './saved-logs.ts'

const logger = fc.constantFrom(...(Object.keys(LOGGERS) as LoggerName[]))
const winners = fc.array(fc.nat(2), { minLength: 2, maxLength: 6 })
const inner = fc.constantFrom(...(Object.keys(WRAPPERS) as WrapperName[]))
const outer = fc.constantFrom<WrapperName>(
  'grep -H',
  'logcli JSON',
  'journal JSON',
  'Grafana',
)
const wrappers = fc.oneof(
  fc.array(inner, { maxLength: 1 }),
  fc.tuple(inner, outer).filter(([a, b]) => a.slice(0, 4) !== b.slice(0, 4)),
)

/** How one log is cut up. A cut is a percentage, and an overlap is a number of lines. */
const saving = fc.record({
  cuts: fc.array(fc.record({ at: fc.nat(100), overlap: fc.nat(6) }), { maxLength: 3 }),
  order: fc.array(fc.nat(9), { minLength: 4, maxLength: 4 }),
  isConcatenated: fc.boolean(),
  isNewestFirst: fc.boolean(),
  isCopied: fc.boolean(),
})
type Saving = typeof saving extends fc.Arbitrary<infer Value> ? Value : never

function save(
  name: string,
  lines: readonly Line[],
  layers: readonly WrapperName[],
  how: Saving,
): Files {
  const cuts = how.cuts
    .map(({ at, overlap }) => ({ at: Math.floor((at * lines.length) / 100), overlap }))
    .sort((a, b) => a.at - b.at)
  const parts = [{ at: 0, overlap: 0 }, ...cuts]
    .map(({ at, overlap }, i) => ({
      i,
      part: lines.slice(Math.max(0, at - overlap), cuts[i]?.at),
    }))
    .sort((a, b) => (how.order[a.i] ?? 0) - (how.order[b.i] ?? 0))
    .map(({ part }) => part)
    .filter((part) => part.length > 0)
  const files = how.isConcatenated ? [parts.flat()] : parts
  return Object.fromEntries(
    [...files, ...(how.isCopied ? files.slice(0, 1) : [])].map((file, i) => {
      const wrapped = layers.reduce(wrap, file)
      return [
        i === 0 ? name : `${name}.${i}`,
        toText(how.isNewestFirst ? wrapped.toReversed() : wrapped),
      ]
    }),
  )
}

testAtSizes(
  'wrapping, splitting, repeating and reversing change nothing',
  { quick: 8, full: 150 },
  async (runs) => {
    const savings = fc.tuple(saving, saving, saving)
    const property = fc.asyncProperty(
      logger,
      winners,
      fc.boolean(),
      wrappers,
      savings,
      fc.boolean(),
      async (name, won, isSplit, layers, hows, isCentral) => {
        const lines = clusterLog(name, won, isSplit)
        const clean = await check(memberFiles(lines))
        expect(clean.verdict.leaders).toHaveLength(won.length + Number(isSplit))
        expect(clean.verdict.violations).toEqual(isSplit ? ['Election Safety'] : [])
        const files: Files =
          isCentral && layers.some((layer) => layer in NAMING_WRAPPERS)
            ? save('all.log', lines, layers, hows[0])
            : Object.assign(
                {},
                ...hows.map((how, id) =>
                  save(`m${id}.log`, linesOf(lines, id), layers, how),
                ),
              )
        const { verdict, notes } = await check(files)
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
    const kept = fc.tuple(logger, winners).chain(([name, won]) => {
      const lines = clusterLog(name, won)
      // A file without any change of role may not be recognized at all.
      const roles = [0, 1, 2].map((id) =>
        linesOf(lines, id).find(({ text }) => /became|entering/.test(text)),
      )
      return fc
        .subarray(lines)
        .map((some) =>
          lines.filter((line) => some.includes(line) || roles.includes(line)),
        )
    })
    const property = fc.asyncProperty(
      kept,
      wrappers,
      saving,
      async (lines, layers, how) => {
        const files = [0, 1, 2].map((id) =>
          save(`m${id}.log`, linesOf(lines, id), layers, how),
        )
        expect((await check(Object.assign({}, ...files))).verdict.violations).toEqual([])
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
      saving,
      async (won, isSplit, unit, how) => {
        const lines = clusterLog('zap', won, isSplit).map((line) => {
          const ts = new Date(line.time - (line.time % unit))
            .toISOString()
            .replace('.000', '')
          return { ...line, text: JSON.stringify({ ...JSON.parse(line.text), ts }) }
        })
        const files = [0, 1, 2].map((id) =>
          save(`m${id}.log`, linesOf(lines, id), [], { ...how, isConcatenated: true }),
        )
        const { verdict, warnings } = await check(Object.assign({}, ...files))
        expect(verdict).toEqual((await check(memberFiles(lines))).verdict)
        for (const warning of warnings) expect(warning).toContain('timestamps are tied')
      },
    )
    await fc.assert(property, seeded(runs))
  },
)
