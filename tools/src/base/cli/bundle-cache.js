/**
 * Bundles a program once, and reuses the bundle until one of its sources changes. This
 * file is JavaScript because the launcher loads it before anything can run TypeScript.
 */
import { randomUUID } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** Changes whenever different packages are installed. */
const LOCKFILE = fileURLToPath(
  new URL('../../../../node_modules/.pnpm/lock.yaml', import.meta.url),
)

/** Records what went into a build. It's written last, so it also marks a complete one. */
const MANIFEST = 'manifest.json'

/** It says `['url']`, because `readSources` would replace the usual spelling in here. */
export const REQUIRE_BANNER = {
  js: "import { createRequire as bundleRequire } from 'node:module'; const require = bundleRequire(import.meta['url']);",
}

export function findBundle(cache, options) {
  return listBuilds(cache).find((build) => isCurrent(build, options))?.folder
}

export async function cachedBundle(cache, options) {
  return findBundle(cache, options) ?? (await writeBundle(cache, options))
}

async function writeBundle(cache, { adapt, ...options }) {
  const { build } = await import('esbuild')
  const { copy, ...buildOptions } = options
  // Each build gets its own folder, so concurrent ones don't disturb each other.
  const folder = join(cache, randomUUID())
  const versions = new Map([[LOCKFILE, versionOf(LOCKFILE)]])
  const { outputFiles } = await build({
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    sourcesContent: false,
    logLevel: 'silent',
    ...buildOptions,
    outdir: folder,
    plugins: [...(copy ? [replacePart(copy)] : []), readSources(versions, adapt)],
    write: false,
  })
  for (const old of listBuilds(cache)) if (!isCurrent(old, options)) remove(old.folder)
  try {
    mkdirSync(folder, { recursive: true })
    for (const { path, contents } of outputFiles) writeFileSync(path, contents)
    const manifest = { options, versions: [...versions] }
    writeFileSync(join(folder, MANIFEST), JSON.stringify(manifest))
  } catch (error) {
    remove(folder)
    throw error
  }
  return folder
}

/** An esbuild plugin that redirects every import of a part's sources to a copy. */
function replacePart(copy) {
  const filter = /^(\.\.\/)+part\d+\/(src\/.*)/
  return {
    name: 'copy',
    setup({ onResolve, resolve }) {
      onResolve({ filter }, ({ path, kind }) =>
        resolve(path.replace(filter, './$2'), { resolveDir: copy, kind }),
      )
    },
  }
}

/**
 * An esbuild plugin that notes each source's version before reading it. It also inlines
 * a module's URL and directory, so that bundled code still finds the files next to it.
 */
function readSources(versions, adapt = (text) => text) {
  return {
    name: 'sources',
    setup({ onLoad }) {
      onLoad({ filter: /./, namespace: 'file' }, ({ path }) => {
        if (path.includes(`${sep}node_modules${sep}.pnpm${sep}`)) return null
        versions.set(path, versionOf(path))
        if (!/\.[jt]s$/.test(path)) return null
        const contents = adapt(readFileSync(path, 'utf8'))
          .replace(/import\.meta\.dirname/g, () => JSON.stringify(dirname(path)))
          .replace(/import\.meta\.url/g, () => JSON.stringify(pathToFileURL(path).href))
        return { contents, loader: 'default' }
      })
    },
  }
}

/** Leaves out any build that another process is still writing. */
function listBuilds(cache) {
  return (existsSync(cache) ? readdirSync(cache) : []).flatMap((name) => {
    const folder = join(cache, name)
    try {
      return { ...JSON.parse(readFileSync(join(folder, MANIFEST), 'utf8')), folder }
    } catch {
      return []
    }
  })
}

/** The options hold absolute paths, so a build is also stale in a copied checkout. */
function isCurrent(build, options) {
  return (
    JSON.stringify(build.options) === JSON.stringify(options) &&
    build.versions.every(([path, version]) => version === versionOf(path))
  )
}

/** A build that can't be deleted, such as another user's, is only wasted space. */
function remove(folder) {
  try {
    rmSync(folder, { recursive: true, force: true })
  } catch {}
}

function versionOf(path) {
  const stats = statSync(path, { throwIfNoEntry: false })
  return stats ? `${stats.mtimeMs} ${stats.size}` : 'missing'
}
