/** Run by `npm test` in an exercise or a puzzle, whose link a new clone lacks. */
import { resolve } from 'node:path'
import { ROOT } from '../tools/src/cli/root.ts'
import { linkPackages } from '../tools/src/parts/packages.ts'

for (const folder of process.argv.slice(2)) linkPackages(ROOT, resolve(folder))
