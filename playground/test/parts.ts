/** Loads every part before the tests start. */
import { fetchPart, PART_NUMBERS } from '../src/sim/part.ts'

export const PARTS = await Promise.all(PART_NUMBERS.map(fetchPart))
