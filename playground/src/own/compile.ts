/** Compiles the user's TypeScript into a runnable part. */
import { transform } from 'sucrase'
import type { Part as SimulatorPart } from 'tools/simulator/part'
import type { LoadProblem, SourceFiles } from './protocol.ts'

/** The user's code failed to compile or load. */
export class LoadError extends Error {
  override readonly name = 'LoadError'
  readonly problem: LoadProblem

  constructor(problem: LoadProblem) {
    super(problem.text)
    this.problem = problem
  }
}

type Module = { exports: Record<string, unknown> }
type Evaluate = (code: string) => unknown

/** These files import packages, so they are bundled with the page. */
const PREBUILT_MODULES: Record<string, Record<string, unknown>> = import.meta.glob(
  [
    '../../../part+([0-9])/src/**/ordered-map.ts',
    '../../../part+([0-9])/src/**/sessions.ts',
    '../../../part+([0-9])/test/support/configuration-rules.ts',
  ],
  { eager: true },
)
/** Imports that the storage code needs for file access, which never happens here. */
const NODE_IMPORT = /^node:|\/platform\.ts$/

/**
 * @param evaluate runs JavaScript source.
 * @throws LoadError
 */
export function loadPart(
  part: number,
  sources: SourceFiles,
  evaluate: Evaluate,
): SimulatorPart {
  const modules = new Map<string, Module>()
  const load = (file: string): Module['exports'] => {
    const cached = modules.get(file)
    if (cached) return cached.exports
    const prebuilt = PREBUILT_MODULES[`../../../${file}`]
    if (prebuilt) return prebuilt
    const text = sources[file]
    if (text === undefined)
      throw new LoadError({ text: `there is no ${file}`, line: null })
    const module: Module = { exports: {} }
    modules.set(file, module)
    const requireModule = (specifier: string) => {
      if (NODE_IMPORT.test(specifier)) return { __esModule: true }
      if (specifier.startsWith('.')) return load(resolveImport(specifier, file, sources))
      throw new LoadError({
        text: `cannot import “${specifier}”: only files of the part are available`,
        line: findImportLine(text, specifier),
      })
    }
    // Line numbers are preserved, so that errors point at the original source.
    const wrapped = `(function (require, exports, module) {${compile(text, file)}\n})`
    const moduleFactory = evaluate(`${wrapped}\n//# sourceURL=${file}`) as (
      ...args: [typeof requireModule, Module['exports'], Module]
    ) => void
    moduleFactory(requireModule, module.exports, module)
    return module.exports
  }
  try {
    return load(`part${part}/test/lab.ts`).part as SimulatorPart
  } catch (error) {
    if (error instanceof LoadError) throw error
    const text = error instanceof Error ? error.message : String(error)
    const [, line] = /raft\.ts:(\d+)/.exec(String((error as Error)?.stack)) ?? []
    throw new LoadError({ text, line: line === undefined ? null : Number(line) })
  }
}

function compile(text: string, file: string): string {
  try {
    const { code } = transform(text, {
      transforms: ['typescript', 'imports'],
      disableESTransforms: true,
      production: true,
    })
    return code
  } catch (error) {
    // For example, `Unexpected token (12:5)`.
    const { message } = error as Error
    const [, line] = /\((\d+):\d+\)$/.exec(message) ?? []
    const reason = message.replace(/^Error transforming [^:]*: /, '')
    const location = file.endsWith('/raft.ts') ? '' : `${file}: `
    throw new LoadError({
      text: location + reason.replace(/ \(\d+:\d+\)$/, ''),
      line: line === undefined ? null : Number(line),
    })
  }
}

/**
 * Resolves a specifier such as `../src/raft.ts` relative to `file`. A stored draft or
 * link may import a file that has moved since, which its base name still finds.
 */
function resolveImport(specifier: string, file: string, sources: SourceFiles): string {
  const path = new URL(specifier, `file:///${file}`).pathname.slice(1)
  if (path in sources || !path.includes('/src/')) return path
  const name = path.slice(path.lastIndexOf('/'))
  const isMatch = (other: string) => other.includes('/src/') && other.endsWith(name)
  return Object.keys(sources).find(isMatch) ?? path
}

function findImportLine(text: string, specifier: string): number | null {
  const at = text.split('\n').findIndex((line) => line.includes(`'${specifier}'`))
  return at === -1 ? null : at + 1
}
