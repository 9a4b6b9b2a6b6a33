import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'

/**
 * A plugin for esbuild: a source that is compiled into a file elsewhere still finds the
 * files in its own folder.
 *
 * @param onSource called with each source before it is read.
 */
export function readSources(onSource = () => {}) {
  return {
    name: 'sources',
    setup({ onLoad }) {
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        onSource(path)
        const contents = readFileSync(path, 'utf8')
          .replaceAll('import.meta.dirname', () => JSON.stringify(dirname(path)))
          .replaceAll('import.meta.url', () => JSON.stringify(pathToFileURL(path).href))
        return { contents, loader: 'ts' }
      })
    },
  }
}
