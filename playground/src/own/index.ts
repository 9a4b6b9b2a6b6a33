/** Parts whose raft.ts the user has edited. They run in a lazily loaded worker. */
import type { PartElsewhere } from '../sim/elsewhere.ts'
import { LinkError } from '../sim/link.ts'
import { fetchPart, partOf } from '../sim/part.ts'
import { differenceOf, pack, unpack, withDifference } from './change.ts'
import type { Problem } from './protocol.ts'
import { type Port, RemoteRun, Workshop } from './remote.ts'
import { textsOf } from './texts.ts'

/** A change to a part's raft.ts. */
export interface Change {
  readonly part: number
  readonly file: string
  /** The full text of the edited file. */
  readonly text: string
  readonly difference: string
  /** The diff, encoded for a link. */
  readonly packed: string
}

export function fileOf(part: number): string {
  return `part${part}/src/raft.ts`
}

export function originalOf(part: number): string {
  const file = fileOf(part)
  return partOf(part).sources.find((source) => source.file === file)?.text ?? ''
}

/** @returns null if the text is unchanged. */
export async function changeTo(part: number, text: string): Promise<Change | null> {
  const file = fileOf(part)
  const difference = differenceOf(file, originalOf(part), text)
  if (difference === '') return null
  return { part, file, text, difference, packed: await pack(difference) }
}

/** Decodes a link's code change without running it. @throws LinkError */
export async function changeIn(packed: string, part: number): Promise<Change> {
  const difference = await unpack(packed)
  await fetchPart(part)
  const text = withDifference(originalOf(part), difference)
  const change = await changeTo(part, text)
  if (change) return { ...change, packed }
  throw new LinkError('its code change is empty')
}

/** The part with a change, run in a worker. */
export interface OwnPart extends PartElsewhere {
  /** @returns the load error, or null if the code loads. */
  check(): Promise<Problem | null>
}

export async function partWith(change: Change): Promise<OwnPart> {
  const { file } = change
  const right = partOf(change.part)
  const workshop = await workshopFor(change)
  const own: OwnPart = {
    ...right,
    sources: right.sources.map((source) => (source.file === file ? change : source)),
    difference: 'with your change',
    begin: (setup) => new RemoteRun(setup, own, workshop),
    check: () => workshop.check(),
    close: () => workshop.close(),
  }
  return own
}

export async function workshopFor({ part, file, text }: Change): Promise<Workshop> {
  return new Workshop(part, { ...(await textsOf(part)), [file]: text }, openWorker)
}

function openWorker(): Port {
  return new Worker(new URL('./worker.ts', import.meta.url), {
    type: 'module',
  }) as unknown as Port
}
