/**
 * Runs explorer cases in the page, for bugs that need disk faults, clock skew or
 * multiple clients.
 */
import './globals.ts'
import { runSchedule } from 'tools/explore/run'
import type { Mistake } from '../sim/gallery.ts'
import { type Part, partOf, withMistake } from '../sim/part.ts'
import cases from './cases.json'

/** The violation message with and without the bug; null if the run passes. */
export interface Ends {
  readonly changed: string | null
  readonly original: string | null
}

interface Case {
  readonly schedule: Parameters<typeof runSchedule>[1]
}

export async function runCase(mistake: Mistake): Promise<Ends> {
  const { schedule } = (cases as unknown as Record<string, Case>)[mistake.name] as Case
  const endOf = async ({ lab }: Part) => {
    const { violation } = await runSchedule(lab, schedule)
    return violation?.message ?? null
  }
  const changed = await endOf(await withMistake(mistake))
  return { changed, original: await endOf(partOf(mistake.part)) }
}
