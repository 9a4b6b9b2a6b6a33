import type { Ends } from '../explorer/run.ts'
import type { Recording } from '../sim/action.ts'
import type { PartElsewhere } from '../sim/elsewhere.ts'
import type { Mistake } from '../sim/gallery.ts'
import { type Part, withMistake } from '../sim/part.ts'

/** A modified part that runs side by side with the original. */
export interface Variant {
  readonly part: number
  /** The link parameters that identify it. */
  readonly inLink: { readonly mistake?: string; readonly change?: string }
  readonly title: string
  readonly story: string
  readonly note: string
  readonly difference: string
  /** A link to a run that violates an invariant; null if none is known. */
  readonly run: string | null
  /** Set for bugs that the playground's cluster can't reproduce. */
  readonly explored?: Explored
  /** The source of raft.ts, if the user has edited it. */
  readonly text: string | null
  readonly load: () => Promise<Part | PartElsewhere>
  /** Searches for a failing run when none is known. */
  readonly search?: () => Promise<{
    readonly found: Recording | null
    readonly tried: number
  }>
  /** Starts the model checker, in parts that support it. */
  readonly tryEvery?: (play: (recording: Recording) => void) => Searching
}

/** A background search and the element that shows its progress. */
export interface Searching {
  readonly element: HTMLElement
  stop(): void
}

/** An explorer run that reproduces a bug. */
export interface Explored {
  /** The steps of the run, one per line. */
  readonly steps: readonly string[]
  readonly run: () => Promise<Ends>
}

const IN_LEASES = ' Lease reads are enabled here.'
const NOT_HERE =
  ' This cluster can’t reproduce it, because it needs something like a disk failure or ' +
  'clock skew. The explorer can, with these steps:'

export function variantOf(mistake: Mistake): Variant {
  const { part, name, title, story, breaks, diff, run, told, lease } = mistake
  const explored = {
    steps: told,
    run: async () => (await import('../explorer/run.ts')).runCase(mistake),
  }
  return {
    ...{ part, title, story, run, text: null },
    ...(run === null && { explored }),
    inLink: { mistake: name },
    note: `Violates ${breaks}.${lease ? IN_LEASES : ''}${run === null ? NOT_HERE : ''}`,
    difference: diff,
    load: () => withMistake(mistake),
  }
}
