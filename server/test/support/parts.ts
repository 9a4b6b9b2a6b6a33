/** The parts that the server runs, for tests that apply to several. */
import { describe } from 'vitest'
import * as part4 from '../../../part4/src/api.ts'
import * as part5 from '../../../part5/src/api.ts'
import * as part6 from '../../../part6/src/api.ts'
import * as part7 from '../../../part7/src/api.ts'
import type { Features } from '../../src/part.ts'

export const PARTS = { part4, part5, part6, part7 }
export type PartName = keyof typeof PARTS
const PART_NAMES = Object.keys(PARTS) as PartName[]

/**
 * Defines the tests once for each part. CI runs them for all parts only with --full.
 *
 * @param samples the parts for which it always runs them.
 */
export function describeParts(
  samples: readonly PartName[],
  define: (part: PartName, has: Features) => void,
  parts: readonly PartName[] = PART_NAMES,
): void {
  for (const part of parts) {
    const tags = samples.includes(part) ? [] : ['exhaustive']
    describe(part, { tags }, () => define(part, PARTS[part].HAS))
  }
}
