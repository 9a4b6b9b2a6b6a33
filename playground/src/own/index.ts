/** Parts whose raft.ts the user has edited. They run in a lazily loaded worker. */

import { LinkError } from '../sim/link.ts'
import { fetchPart, loadedPart } from '../sim/part.ts'
import type { RemotePart } from '../sim/remote-part.ts'
import { createDiff, pack, unpack, withDifference } from './change.ts'
import type { LoadProblem } from './protocol.ts'
import { RemoteRun, WorkerClient, type WorkerPort } from './remote.ts'
import { loadSources } from './sources.ts'

/** A change to a part's raft.ts. */
export interface CodeChange {
  readonly part: number
  readonly file: string
  /** The full text of the edited file. */
  readonly text: string
  readonly difference: string
  /** The diff, encoded for a link. */
  readonly packed: string
}

export function raftFilePath(part: number): string {
  return `part${part}/src/raft.ts`
}

export function originalSource(part: number): string {
  const file = raftFilePath(part)
  return loadedPart(part).sources.find((source) => source.file === file)?.text ?? ''
}

/** @returns null if the text is unchanged. */
export async function createChange(
  part: number,
  text: string,
): Promise<CodeChange | null> {
  const file = raftFilePath(part)
  const difference = createDiff(file, originalSource(part), text)
  if (difference === '') return null
  return { part, file, text, difference, packed: await pack(difference) }
}

/** Decodes a link's code change without running it. @throws LinkError */
export async function decodeChange(packed: string, part: number): Promise<CodeChange> {
  const difference = await unpack(packed)
  await fetchPart(part)
  const text = withDifference(originalSource(part), difference)
  const change = await createChange(part, text)
  if (change) return { ...change, packed }
  throw new LinkError('its code change is empty')
}

/** The part with a change, run in a worker. */
export interface EditedPart extends RemotePart {
  /** The load error, or null if the code loads. */
  readonly problem: LoadProblem | null
}

/** @throws if a download fails. */
export async function createEditedPart(change: CodeChange): Promise<EditedPart> {
  const { file } = change
  const original = loadedPart(change.part)
  const worker = await createWorkerClient(change)
  const edited: EditedPart = {
    ...original,
    sources: original.sources.map((source) => (source.file === file ? change : source)),
    variantLabel: 'with your change',
    begin: (setup) => new RemoteRun(setup, edited, worker),
    problem: await worker.check(),
    close: () => worker.close(),
  }
  return edited
}

export async function createWorkerClient({
  part,
  file,
  text,
}: CodeChange): Promise<WorkerClient> {
  return new WorkerClient(
    part,
    { ...(await loadSources(part)), [file]: text },
    openWorker,
  )
}

function openWorker(): WorkerPort {
  return new Worker(new URL('./worker.ts', import.meta.url), {
    type: 'module',
  }) as unknown as WorkerPort
}
