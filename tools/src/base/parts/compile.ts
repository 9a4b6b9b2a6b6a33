import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import * as esbuild from 'esbuild'
import { UsageError } from '../cli/exit.ts'
import { ROOT } from '../cli/root.ts'
import { sourceInCopy } from './copy.ts'
import { ADAPTER_FILE, isExerciseOrPuzzle, listParts } from './find.ts'
import { prepareCopy } from './prepare.ts'
import { SOURCE_MAP_MARKER } from './source-map.ts'

/** Assembled, because bundle-cache.js replaces this expression even inside strings. */
const IMPORT_META_URL = ['import', 'meta', 'url'].join('.')
const CREATE_REQUIRE = "process.getBuiltinModule('module').createRequire"

/** Contents to compile in place of an existing file. */
export interface Replacement {
  /** Relative to the repository. */
  readonly path: string
  readonly text: string
}

/**
 * Bundles a part, exercise or puzzle into the source text of one module. Text can be
 * sent to workers as plain data, and injecting a bug needs no files on disk.
 *
 * @throws UsageError if the part does not exist or fails to compile.
 */
export async function compilePart(
  name: string,
  replacements: Replacement | readonly Replacement[] = [],
): Promise<string> {
  if (!listParts(ROOT).includes(name) && !isExerciseOrPuzzle(name)) {
    throw new UsageError(`there is no ${name}/test/lab.ts; name a part, like part1`)
  }
  return compileFolder(name, [replaceFilesPlugin([replacements].flat())])
}

/**
 * Like `compilePart`, with another folder's sources and the part's own `test/lab.ts`.
 *
 * @param replacements must have absolute paths.
 */
export async function compileSources(
  part: string,
  folder: string,
  replacements: readonly Replacement[] = [],
): Promise<string> {
  return compileFolder(part, [
    redirectSourcesPlugin(part, folder),
    replaceFilesPlugin(replacements),
  ])
}

/**
 * Like `compilePart`, for any folder with a part's layout, such as a puzzle.
 *
 * @param name relative to the repository.
 * @throws UsageError when it cannot be compiled.
 */
export async function compileFolder(
  name: string,
  plugins: esbuild.Plugin[] = [],
): Promise<string> {
  const entry = join(ROOT, name, ADAPTER_FILE)
  if (isExerciseOrPuzzle(name)) prepareCopy(ROOT, name)
  const url = JSON.stringify(pathToFileURL(entry).href)
  const options: esbuild.BuildOptions = {
    absWorkingDir: ROOT,
    entryPoints: [entry],
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    logLevel: 'silent',
    sourcemap: 'external',
    sourcesContent: false,
    // Nothing is written. This only makes the map's paths relative to the repository.
    outfile: 'part.js',
    // The module has no file of its own, and platform.ts resolves its addon from here.
    define: { [IMPORT_META_URL]: url },
    // A student's CommonJS package needs this for Node's own modules.
    banner: { js: `var require = ${CREATE_REQUIRE}(${url});` },
    plugins: [onlyUsedSimulator, ...plugins],
  }
  try {
    const { outputFiles } = await esbuild.build({ ...options, write: false })
    const [sourceMap, code] = outputFiles.map(({ text }) => text)
    return `${code}${SOURCE_MAP_MARKER}${JSON.stringify(JSON.parse(sourceMap ?? ''))}`
  } catch (error) {
    throw new UsageError(`${name} cannot be compiled: ${describeBuildError(error)}`)
  }
}

/** The first of esbuild's errors, with its location. */
function describeBuildError(error: unknown): string {
  const [first] = (error as Partial<esbuild.BuildFailure>).errors ?? []
  if (!first) throw error
  const { text, location } = first
  if (!location) return text
  const { file, line, column, lineText } = location
  return `${file}:${line}:${column + 1}: ${text}\n  > ${line} | ${lineText}`
}

/** A part needs little of `tools/simulator`, and pino can't load from such a bundle. */
const onlyUsedSimulator: esbuild.Plugin = {
  name: 'simulator',
  setup(build) {
    const index = join(ROOT, 'tools/src/sim/simulator/index.ts')
    build.onResolve({ filter: /^\./ }, ({ path, importer, resolveDir }) =>
      importer === index ? { path: join(resolveDir, path), sideEffects: false } : null,
    )
  },
}

function replaceFilesPlugin(replacements: readonly Replacement[]): esbuild.Plugin {
  const textsByPath = new Map(
    replacements.map(({ path, text }) => [resolve(ROOT, path), text]),
  )
  return {
    name: 'replacement',
    setup(build) {
      if (textsByPath.size === 0) return
      build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = textsByPath.get(path)
        return contents === undefined ? null : { contents, loader: 'ts' }
      })
    },
  }
}

/** Redirects the tests' imports from the part's `src` to this folder. */
function redirectSourcesPlugin(part: string, folder: string): esbuild.Plugin {
  return {
    name: 'taking',
    setup(build) {
      build.onResolve({ filter: /^\./ }, ({ path, resolveDir: from }) => {
        const source = sourceInCopy(join(ROOT, part), folder, { path, from })
        return source === null ? null : { path: source }
      })
    },
  }
}
