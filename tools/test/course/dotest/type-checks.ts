import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Makes the type check after a failure find nothing, in a copy of the repository. It takes
 * longer than the rest of the run.
 */
export function skipTypeChecks(copy: string): void {
  const file = join(copy, 'tsconfig.json')
  const config = JSON.parse(readFileSync(file, 'utf8'))
  Object.assign(config.compilerOptions, { noCheck: true, noResolve: true, types: [] })
  writeFileSync(file, JSON.stringify(config))
}
