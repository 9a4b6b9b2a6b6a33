import type { Ends } from '../explorer/run.ts'
import type { Recording } from '../sim/action.ts'
import type { PartElsewhere } from '../sim/elsewhere.ts'
import type { Mistake } from '../sim/gallery.ts'
import { type Part, withMistake } from '../sim/part.ts'

/** A changed part, which runs next to the original. */
export interface Variant {
  readonly part: number
  /** The fields by which a link names it. */
  readonly inLink: { readonly mistake?: string; readonly change?: string }
  readonly title: string
  readonly story: string
  readonly note: string
  readonly difference: string
  /** A run in which a rule breaks, as a link; null where none is known. */
  readonly run: string | null
  /** For mistakes that no cluster in this page can show. */
  readonly explored?: Explored
  /** The text of its raft.ts, if a person has edited it. */
  readonly text: string | null
  readonly load: () => Promise<Part | PartElsewhere>
  /** Looks for a run in which a rule breaks, if none is known. */
  readonly search?: () => Promise<{
    readonly found: Recording | null
    readonly tried: number
  }>
  /** Begins the search through every order, in parts that have one. */
  readonly tryEvery?: (play: (recording: Recording) => void) => Searching
}

/** A search in the background, and the element that shows how far it is. */
export interface Searching {
  readonly element: HTMLElement
  stop(): void
}

/** A run of the explorer that shows a mistake. */
export interface Explored {
  /** The steps of the run, one per line. */
  readonly steps: readonly string[]
  readonly run: () => Promise<Ends>
}

const IN_LEASES = ' Reads are answered in a lease here.'
const NOT_HERE =
  ' The servers here do not show it: it takes a disk that fails, say, or a clock that is ' +
  'wrong. The explorer has these, and this is what it does:'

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
    note: `Breaks ${breaks}.${lease ? IN_LEASES : ''}${run === null ? NOT_HERE : ''}`,
    difference: diff,
    load: () => withMistake(mistake),
  }
}
