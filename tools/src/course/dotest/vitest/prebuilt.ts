/**
 * Vitest loads a test's modules one by one, and most of them belong to the simulator.
 * The program's own bundle has the same code in a few files that Node loads directly.
 */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestUserConfig } from 'vitest/node'
import { slashed } from '../../../base/cli/platform.ts'

/** The bundler rewrites `import.meta.dirname` to the source's directory, but not this. */
const BUNDLE_DIR = dirname(import.meta.filename)

/** The bundle's entry points (see bin/compiled.js), and the imports that each serves. */
const IMPORT_PATTERNS = {
  harness: /^tools\/harness$/,
  simulator: /^tools\/simulator$/,
  'for-setup': /^.*\/for-setup\.ts$/,
}

/** Vitest options that use the bundle. Empty when this code runs from its sources. */
export function prebuiltLibraries(): Pick<TestUserConfig, 'alias' | 'server'> {
  const alias = Object.entries(IMPORT_PATTERNS).map(([name, find]) => ({
    find,
    replacement: slashed(join(BUNDLE_DIR, `${name}.js`)),
  }))
  if (!alias.every(({ replacement }) => existsSync(replacement))) return {}
  return { alias, server: { deps: { external: [/\/tools\/dist\/compiled\//] } } }
}
