import { join } from 'node:path'
import type { Plugin } from 'vitepress'
import { ROOT } from '../../tools/src/cli/root.ts'
import { isPartSource } from '../../tools/src/parts/find.ts'
import { findMistake } from '../../tools/src/parts/mistake.ts'

const MARK = /\?mistake=([a-z0-9-]+)$/

/** The part of Rollup's context that is used here. */
interface Modules {
  load(module: { id: string; resolveDependencies: true }): Promise<{
    readonly importedIds: readonly string[]
  }>
}

/**
 * Each mistake of the gallery is a copy of its part. Here the copy has only the file with the
 * mistake and those that import it; it shares the others with the part.
 */
export function sharedFiles(): Plugin {
  /** The files with the mistakes, by the mistakes' names. */
  const changed = new Map<string, string>()
  return {
    name: 'shared-files',
    apply: 'build',
    enforce: 'pre',
    async resolveId(id, importer) {
      const name = MARK.exec(importer ?? '')?.[1]
      if (name === undefined || !id.startsWith('.')) return null
      const options = { skipSelf: true }
      const found = await this.resolve(id, importer?.replace(MARK, ''), options)
      if (!found || !isPartSource(found.id)) return null
      const file = changed.get(name) ?? join(ROOT, findMistake(name).path)
      changed.set(name, file)
      return (await reaches(found.id, file, this)) ? null : found
    },
  }
}

/** Whether `from` is `file`, or imports it through other files of the part. */
async function reaches(from: string, file: string, modules: Modules): Promise<boolean> {
  const files = new Set([from])
  for (const id of files) {
    if (id === file) return true
    const { importedIds } = await modules.load({ id, resolveDependencies: true })
    for (const next of importedIds) if (isPartSource(next)) files.add(next)
  }
  return false
}
