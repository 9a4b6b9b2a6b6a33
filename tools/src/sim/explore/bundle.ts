import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as esbuild from 'esbuild'
import { renameWithRetries } from '../../base/cli/files.ts'
import { ROOT } from '../../base/cli/root.ts'
import { cacheFolder } from '../../base/cli/writable.ts'

/** Bundled CommonJS packages load Node's built-in modules with `require`. */
const DEFINE_REQUIRE =
  "import { createRequire } from 'node:module'; const require = createRequire(process.execPath);"

/**
 * Bundles a worker entry point from this directory. In some Node versions, TypeScript
 * loaders don't apply to worker threads, and they also slow down the simulator.
 *
 * @returns the bundle's URL.
 */
export async function compileWorker(
  name: 'worker' | 'model-check-worker',
): Promise<string> {
  const cacheDir = cacheFolder('explore')
  const { outputFiles } = await esbuild.build({
    entryPoints: [join(ROOT, 'tools/src/sim/explore', `${name}.ts`)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    sourcemap: 'external',
    sourcesContent: false,
    // Nothing is written there. This only makes the map's paths relative to the cache.
    outfile: join(cacheDir, `${name}.mjs`),
    // Packages are bundled too, since the cache may be outside the checkout.
    banner: { js: DEFINE_REQUIRE },
  })
  const [sourceMap, output] = outputFiles
  if (!sourceMap || !output) throw new Error('esbuild produced no output for the worker')
  // The hash in the name lets different versions of the explorer run side by side.
  const file = join(cacheDir, `${name}-${output.hash.replaceAll(/\W/g, '')}.mjs`)
  mkdirSync(cacheDir, { recursive: true })
  publish(`${file}.map`, sourceMap.contents)
  publish(file, output.contents)
  return pathToFileURL(file).href
}

function publish(file: string, contents: Uint8Array): void {
  writeFileSync(`${file}.${process.pid}`, contents)
  renameWithRetries(`${file}.${process.pid}`, file)
}
