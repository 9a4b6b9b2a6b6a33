import { spawnSync } from 'node:child_process'
import { ROOT } from '../src/cli/root.ts'
import { RELEASES } from '../src/exercise/released-versions.ts'
import { sharedCommit } from '../src/parts/edited.ts'

const { stdout: isShallow } = spawnSync(
  'git',
  ['rev-parse', '--is-shallow-repository'],
  {
    cwd: ROOT,
    encoding: 'utf8',
  },
)

/**
 * Whether this copy was made from a template or a ZIP, so that no fetch can bring our
 * releases. Tests that are tagged `history` are then skipped.
 */
export const LACKS_HISTORY = isShallow !== 'true\n' && !sharedCommit(ROOT, RELEASES)
