import type { CaseOutcomes } from '../../explorer/run.ts'
import type { Recording } from '../../sim/action.ts'
import type { GalleryBug } from '../../sim/gallery.ts'
import { type Part, withMistake } from '../../sim/part.ts'
import type { RemotePart } from '../../sim/remote-part.ts'

/** A modified part that runs side by side with the original. */
export interface Variant {
  readonly part: number
  /** The link parameters that identify it. */
  readonly linkParams: { readonly mistake?: string; readonly change?: string }
  readonly title: string
  readonly description: string
  readonly note: string
  /** Says that some of the change has no effect in the playground. */
  readonly warning?: string
  readonly difference: string
  /** A link to a run that violates an invariant; null if none is known. */
  readonly run: string | null
  /** Set for bugs that the playground's cluster can't reproduce. */
  readonly explorerCase?: ExplorerCase
  /** The source of raft.ts, if the user has edited it. */
  readonly text: string | null
  readonly load: () => Promise<Part | RemotePart>
  /** Searches for a failing run when none is known. */
  readonly search?: () => Promise<{
    readonly found: Recording | null
    readonly tried: number
  }>
  /** Starts the model checker, in parts that support it. */
  readonly startModelCheck?: (actions: ModelCheckActions) => BackgroundSearch
}

export interface ModelCheckActions {
  readonly onCounterexample: () => void
  readonly play: (recording: Recording) => void
}

/** A background search and the element that shows its progress. */
export interface BackgroundSearch {
  readonly element: HTMLElement
  readonly hasCounterexample: boolean
  stop(): void
}

/** An explorer run that reproduces a bug. */
export interface ExplorerCase {
  /** The steps of the run, one per line. */
  readonly steps: readonly string[]
  readonly run: () => Promise<CaseOutcomes>
}

const LEASE_NOTE = ' Lease reads are enabled here.'
const EXPLORER_NOTE =
  ' This cluster can’t reproduce it, because it needs something like a disk failure or ' +
  'clock skew. The explorer can, with these steps:'

export function variantForBug(bug: GalleryBug): Variant {
  const { part, name, title, description, breaks, diff, run, steps, lease } = bug
  const explorerCase = {
    steps,
    run: async () => (await import('../../explorer/run.ts')).runCase(bug),
  }
  return {
    part,
    title,
    description,
    run,
    text: null,
    ...(run === null && { explorerCase }),
    linkParams: { mistake: name },
    note: `Violates ${breaks}.${lease ? LEASE_NOTE : ''}${run === null ? EXPLORER_NOTE : ''}`,
    difference: diff,
    load: () => withMistake(bug),
  }
}
