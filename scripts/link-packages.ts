/** Run by `npm test` in an exercise or a puzzle, whose link a new clone lacks. */
import { accessSync, constants, mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { ROOT } from '../tools/src/cli/root.ts'
import { linkPackages } from '../tools/src/parts/packages.ts'

for (const folder of process.argv.slice(2)) {
  linkPackages(ROOT, resolve(folder))
  // The launcher explains this error. Vite would print a stack trace.
  accessSync(viteTempFolder(folder), constants.W_OK)
}

function viteTempFolder(folder: string): string {
  const preferred = resolve(folder, 'node_modules/.vite-temp')
  try {
    mkdirSync(preferred, { recursive: true })
    return preferred
  } catch {
    return resolve(folder)
  }
}
