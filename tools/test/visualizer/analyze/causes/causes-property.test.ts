// @module-tag slow
/** A filter, a cut or a wrong clock may hide a cause or an outage, but never falsifies one. */
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { seeded } from '../../../../src/sim/harness/seeded.ts'
import { type Line, shift, summarize } from '../../../log-readers/cluster-logs.ts'
import { testAtSizes } from '../../../support/sizes.ts'
import {
  FAULTS,
  type Fault,
  faultLog,
  isTransfer,
  PRODUCTS,
  type Product,
  TIMEOUT_S,
} from './cluster-faults.ts'

/** What a complete log must say. */
const CAUSES: Readonly<Record<Fault, RegExp>> = {
  kill: /^leader (crashed or was killed|went silent until its restart)/,
  freeze: /^leader was (frozen|unresponsive)/,
  partition: /^leader (lost its quorum|stepped down)$/,
  stop: /^leader was shut down/,
  transfer: /^leadership transfer/,
  remove: /^leader was removed/,
}

/** What is true as well, though it says less. */
const PARTIAL_CAUSES: Readonly<Record<Fault, RegExp>> = {
  kill: /^leader restarted|^peers lost their connections|^the leader refused/,
  freeze: /or was frozen$/,
  partition:
    /^leader lost its quorum or|^leader was unresponsive \(frozen or partitioned/,
  stop: /^leadership transfer|^the leader refused|^leader (went silent|restarted|stopped)/,
  transfer: /if the clocks agree$/,
  remove: /^leader (stepped down|stopped)|^peers lost their connections/,
}

const GREPS = [
  /became|entering|is a|leads/,
  /lead|won/,
  /term/,
  /raft/,
  /lead|won|lost|fail/,
]

const kindOf = ([, , msg]: Line) => msg.replace(/\w*\d\w*/g, '').slice(0, 30)

/** The rows of the terms that the faults began, under their faults. */
async function explain(product: Product, faults: readonly Fault[], lines: Line[]) {
  const pages = await summarize(lines, product.format)
  return pages
    .flatMap(({ terms }) => terms)
    .flatMap((row) => {
      const fault = faults[row.term - 3]
      return fault ? [{ ...row, fault }] : []
    })
}

const faultSequences = fc
  .array(fc.constantFrom(...FAULTS), { minLength: 1, maxLength: 4 })
  .map((faults) => faults.filter((f, i) => f !== 'remove' || i === faults.length - 1))

const offsetsS = fc
  .tuple(fc.integer({ min: -100, max: 100 }), fc.constantFrom(0.001, 0.02, 0.15, 1, 36))
  .map(([steps, unit]) => steps * unit)

describe.each(Object.entries(PRODUCTS))('%s', (_, product) => {
  test('a complete log shows every cause', async () => {
    const rows = await explain(product, FAULTS, faultLog(product, FAULTS))
    expect(rows.map(({ cause }) => cause)).toEqual(
      FAULTS.map((fault) => expect.stringMatching(CAUSES[fault])),
    )
    for (const { leaderlessMs } of rows) expect(leaderlessMs).toBeGreaterThan(0)
  })

  async function expectNothingFalse(faults: readonly Fault[], lines: Line[]) {
    for (const row of await explain(product, faults, lines)) {
      const { fault, cause, leaderlessMs, isLowerBound } = row
      if (
        cause !== null &&
        !cause.includes("doesn't show") &&
        !CAUSES[fault].test(cause)
      )
        expect(cause, fault).toMatch(PARTIAL_CAUSES[fault])
      if (leaderlessMs === null) continue
      const trueMs = 10 + (isTransfer(product, fault) ? 0 : TIMEOUT_S * 1000)
      expect(leaderlessMs, fault).toBeLessThanOrEqual(trueMs * 1.06)
      // A partitioned leader leads for up to a second more.
      const minMs = fault === 'partition' ? trueMs - 1000 : trueMs * 0.9
      if (!isLowerBound) expect(leaderlessMs, fault).toBeGreaterThanOrEqual(minMs * 0.94)
    }
  }

  test('a filter for role changes hides why a leader was killed', async () => {
    const lines = faultLog(product, ['kill']).filter(([, , msg]) =>
      /became|entering|won|leads/.test(msg),
    )
    expect(await explain(product, ['kill'], lines)).toMatchObject([
      { cause: "the log doesn't show one" },
    ])
  })

  const SIZES = { quick: 15, full: 400 }

  testAtSizes('a filter makes nothing false', SIZES, async (runs) => {
    const filters = fc.oneof(fc.nat(), fc.constantFrom(...GREPS))
    const property = fc.asyncProperty(
      faultSequences,
      filters,
      async (faults, filter) => {
        const lines = faultLog(product, faults)
        const kinds = [...new Set(lines.map(kindOf))]
        const kept = lines.filter((line) =>
          typeof filter === 'number'
            ? kindOf(line) !== kinds[filter % kinds.length]
            : filter.test(product.format(line)),
        )
        fc.pre(kept.length > 0)
        await expectNothingFalse(faults, kept)
      },
    )
    await fc.assert(property, seeded(runs))
  })

  test('an excerpt blames no earlier leader for a transfer', async () => {
    const faults = ['freeze', 'freeze', 'transfer'] as const
    const lines = faultLog(product, faults).filter(([, at]) => at > 25.4)
    const rows = await explain(product, faults, lines)
    expect(rows.at(-1)?.cause).toMatch(CAUSES.transfer)
  })

  testAtSizes('an excerpt makes nothing false', SIZES, async (runs) => {
    const property = fc.asyncProperty(faultSequences, fc.nat(), (faults, start) => {
      const lines = faultLog(product, faults)
      const from = lines[start % lines.length]?.[1] ?? 0
      const kept = lines.filter(([, at]) => at >= from)
      fc.pre(kept.some(([, , msg]) => /became leader|won|leads/.test(msg)))
      return expectNothingFalse(faults, kept)
    })
    await fc.assert(property, seeded(runs))
  })

  testAtSizes('a wrong clock makes nothing false', SIZES, async (runs) => {
    const servers = fc.integer({ min: 1, max: 3 })
    const property = fc.asyncProperty(
      faultSequences,
      servers,
      offsetsS,
      (faults, server, offset) =>
        expectNothingFalse(faults, shift(faultLog(product, faults), server, offset)),
    )
    await fc.assert(property, seeded(runs))
  })
})
