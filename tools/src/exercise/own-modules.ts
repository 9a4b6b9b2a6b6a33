/** Carries over the files that a student added. */
import { existsSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { copyRecursively } from '../cli/files.ts'
import { readText } from '../cli/read-text.ts'
import { findImports } from '../source/definitions.ts'
import type { Renames } from './rename.ts'

/**
 * Copies them as far as `file` imports them.
 * @param moves new paths for the files whose names the later part uses.
 */
export function copyOwnModules(
  earlierFolder: string,
  folder: string,
  file: string,
  moves: Renames,
  adapt: (text: string, file: string) => string,
): void {
  for (const specifier of findImports(readText(join(folder, file)), file).keys()) {
    const path = posix.join(posix.dirname(file), specifier)
    if (!specifier.startsWith('.') || !path.startsWith('src/')) continue
    const [oldPath = path] = [...moves].find(([, to]) => to === path) ?? []
    const [source, target] = [join(earlierFolder, oldPath), join(folder, path)]
    if (existsSync(target) || !existsSync(source)) continue
    // Through a copied symlink, our edits would change the student's original.
    copyRecursively(source, target, { dereference: true })
    if (!path.endsWith('.ts')) continue
    writeFileSync(target, adapt(withMovedImports(readText(target), path, moves), path))
    copyOwnModules(earlierFolder, folder, path, moves, adapt)
  }
}

export function withMovedImports(text: string, file: string, moves: Renames): string {
  if (moves.size === 0) return text
  return [...findImports(text, file).keys()].reduce((result, specifier) => {
    const to = moves.get(posix.join(posix.dirname(file), specifier))
    if (to === undefined) return result
    const moved = `${posix.dirname(specifier)}/${posix.basename(to)}`
    return result
      .replaceAll(`'${specifier}'`, `'${moved}'`)
      .replaceAll(`"${specifier}"`, `"${moved}"`)
  }, text)
}
