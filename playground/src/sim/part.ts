/**
 * Loads the tutorial's parts, unmodified, to run in the simulator. This is the
 * playground's only way to reach a part.
 */
import type { Part as SimulatorPart } from 'tools/simulator/part'
import type { PartSourceFile } from './excerpt.ts'
import type { GalleryBug } from './gallery.ts'

export interface Part {
  readonly number: number
  /** The source files that explanations quote. */
  readonly sources: readonly PartSourceFile[]
  readonly adapter: SimulatorPart
  readonly hasLog: boolean
  /** How it differs from the original, as a label such as `with the bug`. */
  readonly variantLabel: string | null
}

// No type arguments here: they stop Vitest from seeing the dependency on these files.
const adapterLoaders: Record<string, () => Promise<unknown>> = import.meta.glob(
  '../../../part+([0-9])/test/lab.ts',
)
const sourceLoaders: Record<string, () => Promise<unknown>> = import.meta.glob(
  [
    '../../../part+([0-9])/src/raft.ts',
    '../../../part+([0-9])/src/service.ts',
    '../../../part+([0-9])/src/handover.ts',
  ],
  { query: '?raw', import: 'default' },
)

export const PART_NUMBERS: readonly number[] = Object.keys(adapterLoaders)
  .map((path) => Number(/part(\d+)/.exec(path)?.[1]))
  .sort((a, b) => a - b)

const parts = new Map<number, Part>()

/** Loads a part on first use. */
export async function fetchPart(number: number): Promise<Part> {
  const part = parts.get(number) ?? (await importPart(number))
  parts.set(number, part)
  return part
}

/** @throws if `fetchPart` hasn't loaded the part yet. */
export function loadedPart(number: number): Part {
  const part = parts.get(number)
  if (part) return part
  throw new Error(`part ${number} was not fetched`)
}

/** Loads a part with a gallery bug applied. */
export async function withMistake(bug: GalleryBug): Promise<Part> {
  const { part: adapter, changed } = await bug.load()
  const original = await fetchPart(bug.part)
  const sources = original.sources.map((source) =>
    source.file === changed.file ? changed : source,
  )
  const isNew = !sources.includes(changed)
  return {
    ...original,
    adapter,
    sources: isNew ? [...sources, changed] : sources,
    variantLabel: 'with the bug',
  }
}

interface AdapterModule {
  readonly part: SimulatorPart
}

async function importPart(number: number): Promise<Part> {
  const importAdapter = adapterLoaders[
    `../../../part${number}/test/lab.ts`
  ] as () => Promise<AdapterModule>
  const { part: adapter } = await importAdapter()
  const partFiles = Object.entries(sourceLoaders).filter(([path]) =>
    path.includes(`/part${number}/`),
  )
  const sources = partFiles.map(async ([path, loadText]) => {
    return { file: path.replaceAll('../', ''), text: (await loadText()) as string }
  })
  return {
    number,
    sources: await Promise.all(sources),
    adapter,
    hasLog: adapter.submit !== undefined,
    variantLabel: null,
  }
}
