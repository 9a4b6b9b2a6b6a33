/** The test files that `npm test` doesn't load, unless it is given a part or a path. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../tools/src/base/cli/files/read-text.ts'
import { listFilesRecursively } from '../../tools/src/base/parts/files.ts'
import { listParts } from '../../tools/src/base/parts/find.ts'
import { readReleasedPart } from '../../tools/src/base/parts/released-part.ts'

/** The files that have only slow tests, relative to the repository. */
export function slowFiles(root: string, packages: readonly string[]): string[] {
  return packages
    .flatMap((name) =>
      listFilesRecursively(join(root, name, 'test')).map(
        (path) => `${name}/test/${path}`,
      ),
    )
    .filter((path) => path.endsWith('.test.ts'))
    .filter((path) =>
      /^\/\/ @module-tag slow$/m.test(readFileSync(join(root, path), 'utf8')),
    )
}

/**
 * The storage and operation tests that the last part repeats on nearly the same code. A
 * part that the reader has edited keeps its tests, and so does a file that they've added.
 */
export function repeatedTests(root: string): string[] {
  const earlierParts = listParts(root).slice(0, -1)
  return earlierParts.flatMap((part) => {
    const { files, unavailable } = readReleasedPart(root, part)
    const isIntact = ([file, released]: [string, string]): boolean => {
      const path = join(root, part, file)
      return existsSync(path) && readText(path) === released
    }
    if (unavailable.length > 0 || ![...files].every(isIntact)) return []
    return [...files.keys()]
      .filter((file) => /^test\/(operation|storage)\/.*\.test\.ts$/.test(file))
      .map((file) => `${part}/${file}`)
  })
}
