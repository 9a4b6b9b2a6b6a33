import { createHash } from 'node:crypto'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** A page's script and stylesheet, ready to inline. */
export interface Assets {
  readonly script: string
  readonly style: string
}

const here = dirname(fileURLToPath(import.meta.url))
/** Source directories that every page depends on. */
const sourceDirs = ['..', '../../logs/shared', '../../../base/testlog'].map((dir) =>
  join(here, dir),
)
const pageDir = join(here, '../page')
/** Optional: a read-only checkout bundles the assets once per process instead. */
const cacheDir = join(here, '../../../../dist/cache/viz')

/** A kind of page, with the entry points of its script and stylesheet. */
export interface PageKind {
  readonly name: string
  readonly folder: string
  readonly entries: readonly [script: string, style: string]
}

export const TIMELINE_PAGE: PageKind = {
  name: 'timeline',
  folder: pageDir,
  entries: ['main.ts', 'style.css'],
}
export const HISTORY_PAGE: PageKind = {
  name: 'history',
  folder: pageDir,
  entries: ['history-main.ts', 'history-style.css'],
}

const assetCache = new Map<string, Promise<Assets>>()

/**
 * Returns a page's bundled, minified script and stylesheet. For a small page, bundling
 * takes longer than everything else, so the result is cached until a source changes.
 */
export function loadAssets(kind: PageKind): Promise<Assets> {
  const loading = assetCache.get(kind.name) ?? cachedBundle(kind)
  assetCache.set(kind.name, loading)
  return loading
}

async function cachedBundle(kind: PageKind): Promise<Assets> {
  const file = join(cacheDir, `${kind.name}-${await fingerprint(kind)}.json`)
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Assets
  } catch {
    const bundled = await bundle(kind)
    await writeCache(file, bundled)
    return bundled
  }
}

/** Best effort: an unwritable cache only costs time. */
async function writeCache(file: string, bundled: Assets): Promise<void> {
  try {
    await mkdir(cacheDir, { recursive: true })
    await writeFile(file, JSON.stringify(bundled))
  } catch {}
}

async function fingerprint({ folder }: PageKind): Promise<string> {
  const hash = createHash('sha256')
  const { version } = createRequire(import.meta.url)('esbuild/package.json')
  hash.update(version)
  for (const dir of new Set([...sourceDirs, folder])) {
    for (const name of (await readdir(dir, { recursive: true })).sort()) {
      if (!/\.(ts|css|woff2|txt)$/.test(name)) continue
      hash.update(`\n${name}\n`).update(await readFile(join(dir, name)))
    }
  }
  return hash.digest('hex').slice(0, 32)
}

async function bundle({ folder, entries }: PageKind): Promise<Assets> {
  const { build } = await import('esbuild')
  // Every page embeds the font, whose license requires its notice in each copy.
  const license = await readFile(join(pageDir, 'symbols-license.txt'), 'utf8')
  const result = await build({
    entryPoints: entries.map((name) => join(folder, name)),
    outdir: 'out',
    bundle: true,
    loader: { '.woff2': 'dataurl' },
    footer: { css: `/* The Symbols font is a subset of DejaVu Sans.\n\n${license}*/` },
    minify: true,
    write: false,
    charset: 'utf8',
    format: 'iife',
    target: ['chrome110', 'firefox115', 'safari17'],
    tsconfigRaw: '{}',
  })
  const outputText = (extension: string) =>
    result.outputFiles.find(({ path }) => path.endsWith(extension))?.text ?? ''
  return { script: outputText('.js'), style: outputText('.css') }
}
