/**
 * dotest.sh gives the tests a prebuilt harness and simulator, which load much faster than
 * their sources. A program that runs through tsx has no such bundle, so it builds one here.
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { cachedBundle, REQUIRE_BANNER } from '../../../src/base/cli/bundle-cache.js'
import { isWritable } from '../../../src/base/cli/files/writable.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import type { prebuiltLibraries } from '../../../src/course/dotest/vitest/prebuilt.ts'

const CACHE = join(ROOT, 'tools/dist/compiled/libraries')
const source = (path: string) => join(ROOT, 'tools/src', path)

/** @returns Vitest options that use the bundle. */
export async function buildLibraries(): Promise<ReturnType<typeof prebuiltLibraries>> {
  if (!isWritable(CACHE)) return {}
  const folder = await cachedBundle(CACHE, {
    entryPoints: {
      harness: source('sim/harness/index.ts'),
      'for-setup': source('sim/harness/for-setup.ts'),
      simulator: source('sim/simulator/index.ts'),
      prebuilt: source('course/dotest/vitest/prebuilt.ts'),
    },
    splitting: true,
    packages: 'external',
    banner: REQUIRE_BANNER,
    sourcemap: 'linked',
  })
  const bundled = await import(pathToFileURL(join(folder, 'prebuilt.js')).href)
  return bundled.prebuiltLibraries()
}
