/**
 * Under `npm run docs`, the playground and the puzzles still run the tutorial's code while a
 * reader experiments with theirs. Scenes, stored runs and the bugs' patches fit no other.
 */
import { join } from 'node:path'
import type { Plugin } from 'vitepress'
import { readIfExists } from '../../scripts/site/reader-edits.ts'
import { readText } from '../../tools/src/base/cli/files/read-text.ts'
import { relativePath } from '../../tools/src/base/cli/platform.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import type { Files } from '../../tools/src/base/parts/files.ts'
import {
  currentFileList,
  FILE_LIST,
  readReleasedPart,
} from '../../tools/src/base/parts/released-part.ts'

const PART_MODULE = /^(part\d+\/[^?]+\.ts)(\?raw)?$/

export class OriginalParts {
  private readonly parts = new Map<string, Files>()
  private isServing = false

  /** Reads a part's file. A build publishes the files as they are. */
  readonly read = (path: string): string => {
    const file = relativePath(ROOT, path)
    const text = readText(path)
    if (!this.isServing) return text
    const [part = '', name = ''] = file.split(/\/(.*)/)
    if (this.parts.get(part)?.get(name) === text) return text
    // Either the reader has edited the file, or they have pulled a new version.
    const { files } = readReleasedPart(ROOT, part)
    this.parts.set(part, files)
    const original = files.get(name) ?? text
    return original === text || isPropagated() ? text : original
  }

  plugin(): Plugin {
    const served = new Map<string, string>()
    return {
      name: 'original-parts',
      apply: 'serve',
      enforce: 'pre',
      configResolved: () => {
        this.isServing = true
      },
      load: (id) => {
        const [, file, isRaw] = PART_MODULE.exec(relativePath(ROOT, id)) ?? []
        if (!file) return null
        const original = this.read(join(ROOT, file))
        served.set(file, original)
        if (original === readIfExists(ROOT, file)) return null
        return isRaw ? `export default ${JSON.stringify(original)}` : original
      },
      // Reloading the site on every save would also cancel a link that is still opening.
      handleHotUpdate: ({ file: path }) => {
        const text = served.get(relativePath(ROOT, path))
        return text !== undefined && text === this.read(path) ? [] : undefined
      },
    }
  }
}

/** `npm run propagate` fits the patches and stored runs to a contributor's edits. */
function isPropagated(): boolean {
  return readIfExists(ROOT, FILE_LIST) === currentFileList(ROOT)
}
