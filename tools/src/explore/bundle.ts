import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as esbuild from 'esbuild'
import { renameWithRetries } from '../cli/files.ts'
import { ROOT } from '../cli/root.ts'
import { cacheFolder } from '../cli/writable.ts'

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
  const { outputFiles } = await esbuild.build({
    entryPoints: [join(ROOT, 'tools/src/explore', `${name}.ts`)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    // Packages are bundled too, since the cache may be outside the checkout.
    banner: { js: DEFINE_REQUIRE },
  })
  const [output] = outputFiles
  if (!output) throw new Error('esbuild produced no output for the worker')
  const cacheDir = cacheFolder('explore')
  // The hash in the name lets different versions of the explorer run side by side.
  const file = join(cacheDir, `${name}-${output.hash.replaceAll(/\W/g, '')}.mjs`)
  mkdirSync(cacheDir, { recursive: true })
  writeFileSync(`${file}.${process.pid}`, output.contents)
  renameWithRetries(`${file}.${process.pid}`, file)
  return pathToFileURL(file).href
}
