import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyPatch } from 'diff'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { applies, readPatchFiles } from '../../base/parts/patches.ts'
import { findBindings } from '../../base/source/bindings.ts'

/** The saved patches that no longer apply, or that use a name their part has dropped. */
export function stalePatches(root: string): string[] {
  const undeclared = new Map<string, ReadonlySet<string>>()
  return readPatchFiles(root).flatMap((patchFile) => {
    const { file, patches } = patchFile
    if (!applies(root, patchFile))
      return `${file} no longer applies; run ${unbroken('npm run propagate')}`
    return patches.flatMap((patch) => {
      const path = patch.oldFileName ?? ''
      const source = readFileSync(join(root, path), 'utf8')
      const known = undeclared.get(path) ?? findBindings(source, path).undeclared
      undeclared.set(path, known)
      return [...findBindings(applyPatch(source, patch) || '', path).undeclared]
        .filter((name) => !known.has(name) && !(name in globalThis))
        .map(
          (name) =>
            `${file} uses ${name}, which is gone; run ${unbroken('npm run propagate')}, or edit it`,
        )
    })
  })
}
