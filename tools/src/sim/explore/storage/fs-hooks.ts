import { fs, syncBuiltinESMExports } from './node.ts'

const HOOKED_FUNCTIONS = [
  ...(['openSync', 'closeSync', 'ftruncateSync'] as const),
  ...(['writeSync', 'writevSync', 'writeFileSync', 'appendFileSync'] as const),
  ...(['fsyncSync', 'fdatasyncSync', 'renameSync', 'rmSync'] as const),
]

/** The `fs` functions that storage tests can intercept. */
export type FsFunctions = Pick<typeof fs, (typeof HOOKED_FUNCTIONS)[number]>

/** The original implementations. */
export const realFs: FsFunctions = { ...fs }

let overrides: Partial<FsFunctions> = {}
let isInstalled = false

/** Overrides `fs` functions in this thread while `work` runs. */
export function withFsOverrides<T>(
  replacements: Partial<FsFunctions>,
  work: () => T,
): T {
  installHooks()
  overrides = replacements
  try {
    return work()
  } finally {
    overrides = {}
  }
}

/** Runs only once per thread, because patching built-in modules is slow. */
function installHooks(): void {
  if (isInstalled) return
  isInstalled = true
  for (const name of HOOKED_FUNCTIONS) {
    const call = (...args: never[]) =>
      ((overrides[name] ?? realFs[name]) as (...args: never[]) => unknown)(...args)
    Object.assign(fs, { [name]: call })
  }
  syncBuiltinESMExports()
}
