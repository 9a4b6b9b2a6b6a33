/** Saves what the user has typed in the editor, one draft per part. */
import type { WebStorage } from 'tools/browser/storage'
import { z } from 'zod/mini'

const draftSchema = z.object({
  text: z.string(),
  /** The edited code that was running when this was typed; null for the original. */
  running: z.nullable(z.string()),
})

export type Draft = Readonly<z.infer<typeof draftSchema>>

export class Drafts {
  /** All that there is if the browser's storage is blocked or full. */
  private readonly inMemory = new Map<number, Draft | null>()
  private readonly storages: readonly (WebStorage | null)[]

  /** @param storages the tab's own, and then the one that outlives the tab. */
  constructor(...storages: readonly (WebStorage | null)[]) {
    this.storages = storages
  }

  read(part: number): Draft | null {
    const draft = this.inMemory.get(part)
    if (draft !== undefined) return draft
    for (const storage of this.storages) {
      try {
        return draftSchema.parse(JSON.parse(storage?.getItem(keyOf(part)) ?? ''))
      } catch {
        // This storage has no draft.
      }
    }
    return null
  }

  /** @param draft null deletes it. @returns whether it will survive a reload. */
  save(part: number, draft: Draft | null): boolean {
    this.inMemory.set(part, draft)
    let isSaved = false
    for (const storage of this.storages) {
      try {
        if (draft) storage?.setItem(keyOf(part), JSON.stringify(draft))
        else storage?.removeItem(keyOf(part))
        isSaved ||= storage !== null
      } catch {
        // This storage is full.
      }
    }
    return isSaved
  }
}

function keyOf(part: number): string {
  return `raft-draft-part${part}`
}
