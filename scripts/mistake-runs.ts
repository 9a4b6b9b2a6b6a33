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
import type { Case } from '../tools/src/explore/case.ts'
import { loadPart } from '../tools/src/explore/load.ts'
import { compileMistake, findMistake } from '../tools/src/parts/mistake.ts'
import { findRun as findCase } from '../tools/src/puzzle/find.ts'
import { readRows } from '../tools/src/puzzle/puzzles.ts'

const ROOT = join(import.meta.dirname, '..')
const RUNS = join(ROOT, 'playground/src/sim/runs.json')
const CASES = join(ROOT, 'playground/src/explorer/cases.json')

const { values, positionals: asked } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '12' } },
})
if (!(Number(values.seconds) > 0)) {
  process.stderr.write(`--seconds ${values.seconds}: it must be a positive number\n`)
  process.exit(2)
}

const server = await createServer({
  configFile: false,
  root: join(ROOT, 'playground'),
  plugins: [mistakes()],
  server: { middlewareMode: true, ws: false, watch: null },
  appType: 'custom',
  logLevel: 'error',
})
try {
  const load = (path: string) => server.ssrLoadModule(join(ROOT, 'playground', path))
  const { GALLERY } = await load('src/sim/gallery.ts')
  const { findRun } = await load('test/find-run.ts')
  const runs = JSON.parse(readFileSync(RUNS, 'utf8')) as Record<string, string>
  const cases = JSON.parse(readFileSync(CASES, 'utf8')) as Record<string, Case>
  for (const mistake of GALLERY) {
    const { name } = mistake as { readonly name: string }
    if (asked.length > 0 && !asked.includes(name)) continue
    const found: { readonly run: string; readonly told: string } | null = await findRun(
      mistake,
      runs[name],
      1_000 * Number(values.seconds),
    )
    if (found) runs[name] = found.run
    else delete runs[name]
    if (found) delete cases[name]
    else cases[name] = await caseOf(name)
    const told =
      found?.told ?? `no playground run found; ${cases[name]?.violation.message}`
    process.stdout.write(`${name}: ${told}\n`)
    writeFileSync(RUNS, `${JSON.stringify(sorted(runs), null, 2)}\n`)
    writeFileSync(CASES, `${JSON.stringify(sorted(cases), null, 2)}\n`)
  }
} finally {
  await server.close()
}

/** The counterexample that the bug's puzzle uses. */
async function caseOf(name: string): Promise<Case> {
  const mistake = findMistake(name)
  const part = await loadPart(await compileMistake(mistake))
  const from = readRows()[name]?.seed ?? 1
  const found = await findCase(part, mistake.part, from, mistake.lease)
  if (!found) throw new Error(`the explorer found no failing run for ${name}`)
  return { ...found, mistake: name }
}

function sorted<T>(rows: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(rows).sort(([a], [b]) => (a < b ? -1 : 1)))
}
