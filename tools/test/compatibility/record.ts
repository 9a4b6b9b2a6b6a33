/** Adds this checkout's public names to released/. Run it when making a release. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../src/cli/root.ts'
import { fingerprintsIn, RELEASED_CODE } from '../../src/exercise/carry-folder.ts'
import { listParts } from '../../src/parts/find.ts'
import { collectSurface, KINDS } from './collect.ts'
import { formatSurface, readReleased, releasedFile } from './surface.ts'

// A new export is public only if the docs name it.
const docs = join(ROOT, 'docs')
const pageFiles = readdirSync(docs).filter((name) => name.endsWith('.md'))
const text = pageFiles.map((page) => readFileSync(join(docs, page), 'utf8')).join('\n')
const documented = new Set(text.match(/(?<=`)\w+(?=[`(<.])/g))

for (const kind of KINDS) {
  const current = (await collectSurface(kind, ROOT)).filter(
    (item) => kind !== 'exports' || documented.has(item.split(': ')[1] ?? ''),
  )
  writeFileSync(releasedFile(kind), formatSurface([...readReleased(kind), ...current]))
}

// Carry-over uses these to tell a learner's code from our own in an old exercise.
const fingerprints = new Set([
  ...readFileSync(RELEASED_CODE, 'utf8').trim().split(/\s+/),
  ...listParts(ROOT).flatMap((part) => fingerprintsIn(join(ROOT, part))),
])
const lines = [...fingerprints]
  .sort()
  .join(' ')
  .replaceAll(/((?:\w+ ){7}\w+) /g, '$1\n')
writeFileSync(RELEASED_CODE, `${lines}\n`)
