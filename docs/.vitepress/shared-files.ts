import { join } from 'node:path'
import type { Plugin } from 'vitepress'
import { slashed } from '../../tools/src/base/cli/platform.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { isPartSource } from '../../tools/src/base/parts/find.ts'
import { findGalleryBug } from '../../tools/src/base/parts/gallery-bugs.ts'

const BUG_QUERY_PATTERN = /\?bug=([a-z0-9-]+)$/

/** The subset of Rollup's plugin context that we use. */
interface ModuleLoader {
  load(module: { id: string; resolveDependencies: true }): Promise<{
    readonly importedIds: readonly string[]
  }>
}

/**
 * Each gallery bug is a copy of its part. This plugin limits the copy to the patched
 * file and its importers, and shares everything else with the original.
 */
export function sharedFiles(): Plugin {
  /** The file that each bug patches, keyed by bug name. */
  const patchedFiles = new Map<string, string>()
  return {
    name: 'shared-files',
    apply: 'build',
    enforce: 'pre',
    async resolveId(id, importer) {
      const name = BUG_QUERY_PATTERN.exec(importer ?? '')?.[1]
      if (name === undefined || !id.startsWith('.')) return null
      const options = { skipSelf: true }
      const resolved = await this.resolve(
        id,
        importer?.replace(BUG_QUERY_PATTERN, ''),
        options,
      )
      if (!resolved || !isPartSource(resolved.id)) return null
      const file =
        patchedFiles.get(name) ?? slashed(join(ROOT, findGalleryBug(name).path))
      patchedFiles.set(name, file)
      return (await dependsOn(resolved.id, file, this)) ? null : resolved
    },
  }
}

/** Whether `from` is `file`, or imports it through other files of the part. */
async function dependsOn(
  from: string,
  file: string,
  modules: ModuleLoader,
): Promise<boolean> {
  const files = new Set([from])
  for (const id of files) {
    if (id === file) return true
    const { importedIds } = await modules.load({ id, resolveDependencies: true })
    for (const next of importedIds) if (isPartSource(next)) files.add(next)
  }
  return false
}
