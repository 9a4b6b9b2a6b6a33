/** Records the latest release's public names and code. Run it in a checkout of that release. */
import { writeFileSync } from 'node:fs'
import { ROOT } from '../../src/cli/root.ts'
import { addFingerprints, RELEASED_CODE } from '../../src/exercise/given-code.ts'
import { RELEASES } from '../../src/exercise/released-versions.ts'
import { collectSurface, KINDS } from './collect.ts'
import { documentedExports } from './exports.ts'
import { fingerprintsAt } from './released-code.ts'
import { formatSurface, readReleased, releasedFile } from './surface.ts'

for (const kind of KINDS) {
  const current =
    kind === 'exports' ? documentedExports(ROOT) : await collectSurface(kind, ROOT)
  writeFileSync(releasedFile(kind), formatSurface([...readReleased(kind), ...current]))
}
addFingerprints(RELEASED_CODE, fingerprintsAt(RELEASES))
