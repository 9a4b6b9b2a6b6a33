/**
 * A placeholder for the bugs in tools/gallery, which load on demand. At build time,
 * ../../gallery-plugin.ts replaces this module and compiles a patched copy of the part for
 * each bug.
 */
import type { Part as SimulatorPart } from 'tools/simulator/part'
import type { PartSourceFile } from './excerpt.ts'

export interface GalleryBug {
  readonly name: string
  readonly title: string
  readonly group: string
  /** The requirement in the paper that the bug violates. */
  readonly breaks: string
  readonly description: string
  readonly part: number
  readonly diff: string
  /** Whether the bug only shows with lease reads enabled. */
  readonly lease: boolean
  /** A link to a run that violates an invariant; null if the playground has none. */
  readonly run: string | null
  /** If there is no such run, the steps of the explorer's counterexample. */
  readonly steps: readonly string[]
  readonly load: () => Promise<{
    readonly part: SimulatorPart
    readonly changed: PartSourceFile
  }>
}

export const GALLERY: readonly GalleryBug[] = []
