/**
 * Vitest loads a test's modules one by one, and most of them belong to the simulator.
 * The bundle of dotest.sh has the same code in a few files that Node loads directly.
 */
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestUserConfig } from 'vitest/node'

/** The bundler rewrites `import.meta.dirname` to the source's directory, but not this. */
const BUNDLE = dirname(import.meta.filename)

/** Vitest options that use the bundle. Empty when this code runs from its sources. */
export function prebuiltLibraries(): Pick<TestUserConfig, 'alias' | 'server'> {
  const alias = ['harness', 'simulator'].map((name) => ({
    find: new RegExp(`^tools/${name}$`),
    replacement: join(BUNDLE, `${name}.js`),
  }))
  if (!alias.every(({ replacement }) => existsSync(replacement))) return {}
  return { alias, server: { deps: { external: [/\/tools\/dist\/compiled\//] } } }
}
