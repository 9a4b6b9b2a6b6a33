import { fs, syncBuiltinESMExports } from './node.ts'

const NAMES = [
  ...(['openSync', 'closeSync', 'writeSync', 'ftruncateSync'] as const),
  ...(['fsyncSync', 'fdatasyncSync', 'renameSync', 'rmSync'] as const),
]

/** The `fs` functions that storage tests can intercept. */
export type FileCalls = Pick<typeof fs, (typeof NAMES)[number]>

/** The original implementations. */
export const real: FileCalls = { ...fs }

let inPlace: Partial<FileCalls> = {}
let isTakenOver = false

/** Overrides `fs` functions in this thread while `work` runs. */
export function withFileCalls<T>(calls: Partial<FileCalls>, work: () => T): T {
  takeOver()
  inPlace = calls
  try {
    return work()
  } finally {
    inPlace = {}
  }
}

/** Runs only once per thread, because patching built-in modules is slow. */
function takeOver(): void {
  if (isTakenOver) return
  isTakenOver = true
  for (const name of NAMES) {
    const call = (...args: never[]) =>
      ((inPlace[name] ?? real[name]) as (...args: never[]) => unknown)(...args)
    Object.assign(fs, { [name]: call })
  }
  syncBuiltinESMExports()
}
