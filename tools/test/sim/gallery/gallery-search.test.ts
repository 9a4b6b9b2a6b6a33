// @module-tag slow
/** The explorer finds every gallery bug within the default number of seeds. */

import { afterAll, expect, test } from 'vitest'
import { compileWithBug, readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { readPuzzleSeeds } from '../../../src/course/puzzle/puzzles.ts'
import { loadPart } from '../../../src/sim/explore/run/load.ts'
import { generatorOptionsFor } from '../../../src/sim/explore/search.ts'
import { Explorer } from '../../../src/sim/explore/workers/explorer.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'

/** The default of `npm run gallery -- run`. */
const LAST_SEED = 10_000
/** A search can take a thousand seeds, which is slow on a busy machine. */
const SLOW = { timeout: 600_000 }

/** These take hundreds of seeds. `npm run check` replays their stored runs. */
const RARE_BUGS = [
  'older-snapshot-last',
  'removed-server-does-not-campaign',
  'unanswered-forgotten',
]

const puzzleSeeds = readPuzzleSeeds()
const explorer = await Explorer.create(1)
afterAll(() => explorer.close())

// Seeds are independent, so the search can start at the one that last exposed the bug.
// If one of these tests gets slow, update that seed with `npm run puzzle-seeds -- NAME`.
for (const bug of readGallery().bugs)
  test(`the explorer finds ${bug.name}`, {
    ...SLOW,
    ...exhaustiveUnless(!RARE_BUGS.includes(bug.name)),
  }, async () => {
    const code = await compileWithBug(bug)
    const part = await loadPart(code)
    const generatorOptions = generatorOptionsFor(part, { duration: 5, lease: bug.lease })
    const from = puzzleSeeds[bug.name]?.seed ?? 1
    const seeds = LAST_SEED - from + 1
    const { found } = await explorer.search({
      code,
      generatorOptions,
      from,
      seeds,
      keepGoing: false,
    })
    expect(found).toHaveLength(1)
  })
