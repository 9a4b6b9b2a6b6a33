/**
 * For each gallery bug, searches for a playground run that violates an invariant, and
 * saves it for the playground to replay:
 *
 *     npm run mistake-runs -- [--seconds N] [name…]
 *
 * Each search takes at most N seconds (default: 12). A saved run that still fails is
 * kept. Runs use only what a person can do in the playground: crashing servers and
 * cutting links. If no such run is found, the explorer's counterexample is saved.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { mistakes } from 'playground/mistakes'
import { createServer } from 'vite'
import type { FailingCase } from '../../tools/src/explore/case.ts'
import { loadPart } from '../../tools/src/explore/load.ts'
import { compileWithBug, findGalleryBug } from '../../tools/src/parts/gallery-bugs.ts'
import { findFailingRun as findCase } from '../../tools/src/puzzle/find.ts'
import { readPuzzleSeeds } from '../../tools/src/puzzle/puzzles.ts'

const ROOT = join(import.meta.dirname, '../..')
const RUNS_FILE = join(ROOT, 'playground/src/sim/runs.json')
const CASES_FILE = join(ROOT, 'playground/src/explorer/cases.json')

const { values, positionals: requestedNames } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '12' } },
})
if (!(Number(values.seconds) > 0)) {
  process.stderr.write(`--seconds ${values.seconds}: it must be a positive number\n`)
  process.exit(2)
}

const viteServer = await createServer({
  configFile: false,
  root: join(ROOT, 'playground'),
  plugins: [mistakes()],
  server: { middlewareMode: true, ws: false, watch: null },
  appType: 'custom',
  logLevel: 'error',
})
try {
  const load = (path: string) => viteServer.ssrLoadModule(join(ROOT, 'playground', path))
  const { GALLERY } = await load('src/sim/gallery.ts')
  const { findRun } = await load('test/find-run.ts')
  const runs = JSON.parse(readFileSync(RUNS_FILE, 'utf8')) as Record<string, string>
  const cases = JSON.parse(readFileSync(CASES_FILE, 'utf8')) as Record<
    string,
    FailingCase
  >
  for (const bug of GALLERY) {
    const { name } = bug as { readonly name: string }
    if (requestedNames.length > 0 && !requestedNames.includes(name)) continue
    const found: { readonly run: string; readonly summary: string } | null =
      await findRun(bug, runs[name], 1_000 * Number(values.seconds))
    if (found) runs[name] = found.run
    else delete runs[name]
    if (found) delete cases[name]
    else cases[name] = await findExplorerCase(name)
    const summary =
      found?.summary ?? `no playground run found; ${cases[name]?.violation.message}`
    process.stdout.write(`${name}: ${summary}\n`)
    writeFileSync(RUNS_FILE, `${JSON.stringify(sortByKey(runs), null, 2)}\n`)
    writeFileSync(CASES_FILE, `${JSON.stringify(sortByKey(cases), null, 2)}\n`)
  }
} finally {
  await viteServer.close()
}

/** The counterexample that the bug's puzzle uses. */
async function findExplorerCase(name: string): Promise<FailingCase> {
  const bug = findGalleryBug(name)
  const part = await loadPart(await compileWithBug(bug))
  const firstSeed = readPuzzleSeeds()[name]?.seed ?? 1
  const found = await findCase(part, bug.part, firstSeed, bug.lease, bug.mixedTimeouts)
  if (!found) throw new Error(`the explorer found no failing run for ${name}`)
  return { ...found, mistake: name }
}

function sortByKey<T>(rows: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(rows).sort(([a], [b]) => (a < b ? -1 : 1)))
}
