import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { cachedBundle, REQUIRE_BANNER } from '../../../base/cli/bundle-cache.js'
import { cacheFolder } from '../../../base/cli/files/writable.ts'

/**
 * The URL of a JavaScript bundle of one of this directory's workers. A worker thread
 * can't run the TypeScript source: in some versions of Node, tsx doesn't apply to it,
 * and tsx also slows down the simulator.
 */
export async function workerUrl(name: 'worker' | 'model-check-worker'): Promise<URL> {
  // The cache may be outside the checkout. So the bundle includes its packages, and its
  // extension says that it's an ES module.
  const folder = await cachedBundle(cacheFolder(`explore-${name}`), {
    entryPoints: [join(import.meta.dirname, `${name}.ts`)],
    outExtension: { '.js': '.mjs' },
    banner: REQUIRE_BANNER,
    // setup-error.ts uses the map to name a line in a reader's own invariant.
    sourcemap: 'external',
  })
  return pathToFileURL(join(folder, `${name}.mjs`))
}
