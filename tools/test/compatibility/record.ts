/** Adds this checkout's public names to released/. Run it when making a release. */
import { writeFileSync } from 'node:fs'
import { ROOT } from '../../src/cli/root.ts'
import { collectSurface, KINDS } from './collect.ts'
import { formatSurface, readReleased, releasedFile } from './surface.ts'

for (const kind of KINDS) {
  const surface = [...readReleased(kind), ...(await collectSurface(kind, ROOT))]
  writeFileSync(releasedFile(kind), formatSurface(surface))
}
