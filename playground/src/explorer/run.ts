/**
 * Runs explorer cases in the page, for bugs that need disk faults, clock skew or
 * multiple clients.
 */
import './globals.ts'
import { runSchedule } from 'tools/explore/run'
import type { GalleryBug } from '../sim/gallery.ts'
import { loadedPart, type Part, withMistake } from '../sim/part.ts'
import cases from './cases.json'

/** The violation message with and without the bug; null if the run passes. */
export interface CaseOutcomes {
  readonly changed: string | null
  readonly original: string | null
}

interface Case {
  readonly schedule: Parameters<typeof runSchedule>[1]
}

export async function runCase(bug: GalleryBug): Promise<CaseOutcomes> {
  const { schedule } = (cases as unknown as Record<string, Case>)[bug.name] as Case
  const violationIn = async ({ adapter }: Part) => {
    const { violation } = await runSchedule(adapter, schedule)
    return violation?.message ?? null
  }
  const buggyViolation = await violationIn(await withMistake(bug))
  return { changed: buggyViolation, original: await violationIn(loadedPart(bug.part)) }
}
