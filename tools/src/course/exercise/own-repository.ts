/** The clone ignores `exercises`, so a learner's work needs a repository of its own. */
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { writeFilesAtomic } from '../../base/cli/files/atomic-write.ts'

/** A repository in `exercises` doesn't read the clone's .gitignore. */
const GITIGNORE = `# For a git repository in this folder. Do commit each .given-code file.
node_modules
timelines/
.DS_Store
._*
`

/**
 * Gives `exercises` a .gitignore, unless it has one.
 *
 * @returns whether to recommend `git init exercises`: only that first time, and only if
 *   the work would otherwise be in no commit.
 */
export function prepareOwnRepository(root: string): boolean {
  const gitignore = join(root, 'exercises/.gitignore')
  if (existsSync(gitignore)) return false
  writeFilesAtomic([[gitignore, GITIGNORE]])
  if (existsSync(join(root, 'exercises/.git'))) return false
  return spawnSync('git', ['check-ignore', 'exercises'], { cwd: root }).status === 0
}
