// @module-tag slow
/**
 * A printed Replay command names only a seed, so a seed keeps its schedule. These hashes
 * are from c0376171. Don't update them: put a new kind of fault behind a flag instead.
 */
import { createHash } from 'node:crypto'
import { expect, test } from 'vitest'
import { compilePart } from '../../../src/base/parts/compile.ts'
import { type ExploreOptions, exploreCommand } from '../../../src/sim/explore/options.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { generateSchedule } from '../../../src/sim/explore/schedules/generate.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'

test.each([
  ['part1', 'c59ba7e2fcca'],
  ['part2', '67a9e7a23e24'],
  ['part3', '935576e226f5'],
  ['part4', '6e14c57bce81'],
  ['part5', 'ad5e2f5aa581'],
  ['part6', '44784669c16f'],
  ['part7', 'a7cbadb3e78e'],
])('the first 1,000 seeds of %s keep their schedules', async (name, expected) => {
  const part = await loadPart(await compilePart(name))
  const defaults = exploreCommand().opts<ExploreOptions>()
  const variants = [defaults, ...(part.leases ? [{ ...defaults, lease: true }] : [])]
  const hash = createHash('sha256')
  for (let seed = 1; seed <= 1_000; seed += 1)
    for (const options of variants)
      hash.update(
        JSON.stringify(generateSchedule(seed, generatorOptionsFor(part, options), part)),
      )
  expect(hash.digest('hex').slice(0, 12)).toBe(expected)
})
