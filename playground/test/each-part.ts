import { test } from 'vitest'
import type { Part } from '../src/sim/part.ts'
import { PARTS } from './parts.ts'

/** Defines a test for every part. Those with a key-value service are slow to simulate. */
export function testEachPart(name: string, run: (part: Part) => Promise<void>): void {
  for (const part of PARTS) {
    const tags = part.adapter.clients ? ['slow'] : []
    test(`part ${part.number}: ${name}`, { tags }, () => run(part))
  }
}
