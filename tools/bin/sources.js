import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'

/**
 * An esbuild plugin that inlines `import.meta.url` and `import.meta.dirname`, so that
 * bundled code can still find the files next to its source.
 *
 * @param onSource called with each source path before the file is read.
 * @param adapt changes the text of each source.
 */
export function readSources(onSource = () => {}, adapt = String) {
  return {
    name: 'sources',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        onSource(path)
        const contents = adapt(readFileSync(path, 'utf8'))
          .replaceAll('import.meta.dirname', () => JSON.stringify(dirname(path)))
          .replaceAll('import.meta.url', () => JSON.stringify(pathToFileURL(path).href))
        return { contents, loader: 'ts' }
      })
    },
  }
}
