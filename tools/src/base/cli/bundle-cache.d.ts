import type { BuildOptions } from 'esbuild'

/** esbuild's options. By default, the bundle is an ES module for Node. */
export interface BundleOptions
  extends Omit<BuildOptions, 'plugins' | 'outdir' | 'write'> {
  /** Changes the text of each source. Use a separate cache for each such function. */
  readonly adapt?: (text: string) => string
  /** The folder of an exercise, or of another copy, to bundle in place of any part. */
  readonly copy?: string | undefined
}

/** A `banner` that lets an ES module include CommonJS packages, which call `require`. */
export declare const REQUIRE_BANNER: { readonly js: string }

/** The folder of an up-to-date build, if `cache` has one. */
export function findBundle(cache: string, options: BundleOptions): string | undefined

/**
 * The folder of an up-to-date build, which is made first if necessary. That deletes the
 * outdated ones.
 *
 * @param cache a folder for the builds of this one program.
 * @throws esbuild's error, or a system error if the build cannot be saved.
 */
export function cachedBundle(cache: string, options: BundleOptions): Promise<string>
