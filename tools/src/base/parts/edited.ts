/** Finds a reader's edits to the parts, committed or not. */
import { spawnSync } from 'node:child_process'

/**
 * The sources that differ from a commit, like `part1/src/raft.ts`. There are none without
 * git or its history.
 */
export function editedSources(root: string, part = 'part*', commit = 'HEAD'): string[] {
  const options = ['--name-only', '--relative', '--diff-filter=M', '-z']
  const paths = git(root, ['diff', ...options, commit, '--', `${part}/src/*.ts`])
  return paths?.split('\0').filter(Boolean) ?? []
}

/** The last commit that `HEAD` shares with the first of these names that git knows. */
export function sharedCommit(root: string, names: readonly string[]): string | null {
  for (const name of names) {
    const commit = git(root, ['merge-base', 'HEAD', name])
    if (commit) return commit.trim()
  }
  return null
}

/**
 * The latest version of a path without the reader's unpushed commits; null if they haven't
 * made any, or if there is no remote to tell by. What they pulled isn't their edit.
 */
export function commitBeforeEdits(root: string, path: string): string | null {
  const revList = (...args: string[]): string[] =>
    git(root, ['rev-list', ...args, '--', path])?.match(/.+/g) ?? []
  // `git pull URL` updates no remote branch.
  const pulled = ['@{upstream}', 'FETCH_HEAD'].flatMap(
    (name) => sharedCommit(root, [name]) ?? [],
  )
  pulled.push(...earlierPulls(root))
  const edited = new Set(revList('--no-merges', 'HEAD', '--not', '--remotes', ...pulled))
  if (edited.size === 0) return null
  // After a merge, this order lists the commits that were pulled in before the others.
  const history = revList('--topo-order', '--parents', 'HEAD')
  let latest: string | null = null
  for (const [commit = '', ...parents] of history
    .reverse()
    .map((line) => line.split(' '))) {
    if ([commit, ...parents].some((each) => edited.has(each))) edited.add(commit)
    else latest = commit
  }
  return latest
}

/** Every fetch overwrites FETCH_HEAD, but the reflog remembers what was pulled. */
function earlierPulls(root: string): string[] {
  const log = git(root, ['reflog', '--no-show-signature', '--format=%H %P%n%gs']) ?? ''
  const entries = [...log.matchAll(/^(\w+) \w* ?(\w*).*\n(.*)\n/gm)]
  const visited = new Set(entries.map(([, commit]) => commit))
  return entries.flatMap(([, commit = '', merged = '', action = '']) => {
    if (/^pull\b.*(: Fast-forward$| \(start\): )/.test(action)) return [commit]
    // After a conflict, the reader commits the merge. Their own branch was once HEAD.
    return merged && (action.startsWith('pull') || !visited.has(merged)) ? [merged] : []
  })
}

/**
 * The latest commit that is ours rather than the reader's, going by the authors of a
 * release. A copy from a template or a ZIP has no release, and starts with our code.
 */
export function lastTutorialCommit(
  root: string,
  part: string,
  releases: readonly string[],
): string | null {
  const log = (...args: string[]): string[] =>
    git(root, ['log', '--no-show-signature', ...args])
      ?.split('\n')
      .filter(Boolean) ?? []
  const release = sharedCommit(root, releases)
  if (!release) return log('--format=%H', '--', `${part}/src`).at(-1) ?? null
  const authors = new Set(log('--format=--author=<%ae>', release))
  return log('-1', '--format=%H', '--fixed-strings', ...authors)[0] ?? release
}

/**
 * The command that brings back the latest version of a file that `fits`, if git has one.
 * A plain `git restore` wouldn't undo an edit that is staged or committed.
 */
export function restoreCommand(
  root: string,
  path: string,
  fits: (text: string) => boolean,
  maxCommits: number,
): string | null {
  const fitsAt = (commit: string) =>
    fits(git(root, ['show', `${commit}:./${path}`]) ?? '')
  if (fitsAt('')) return `git restore ${path}`
  const args = ['rev-list', '--abbrev-commit', `-${maxCommits}`, 'HEAD', '--', path]
  const commit = git(root, args)?.match(/\w+/g)?.find(fitsAt)
  return commit ? `git restore --source=${commit} ${path}` : null
}

/**
 * The command that undoes the edits in a folder, even staged or committed ones; null if
 * there are none. New files, such as a reader's own tests, don't count, and it spares them.
 */
export function undoCommand(root: string, folder: string): string | null {
  const commit = commitBeforeEdits(root, folder) ?? sharedCommit(root, ['HEAD'])
  const options = ['--name-only', '--no-renames', '--diff-filter=a']
  const differs = (...args: string[]): boolean =>
    Boolean(git(root, ['diff', ...options, ...args, '--', folder]))
  if (!(commit ? differs(commit) : differs())) return null
  if (!commit || !differs('--staged', commit)) return `git restore ${folder}`
  const source = git(root, ['rev-parse', '--short', commit])?.trim()
  // Left in the index, the edit would come back with the next plain `git restore`.
  return `git restore --source=${source} --staged --worktree --overlay ${folder}`
}

/** @returns null if the command fails, as it does outside a repository. */
export function git(cwd: string, args: readonly string[]): string | null {
  const { status, stdout } = spawnSync('git', args, { cwd, encoding: 'utf8' })
  return status === 0 ? stdout : null
}
