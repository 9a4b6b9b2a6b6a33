/** The git commands that the tools need. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { UsageError } from './exit.ts'

export interface MergeInput {
  /** The name that conflict markers show. */
  readonly label: string
  readonly text: string
}

export interface MergeResult {
  readonly text: string
  readonly hasConflicts: boolean
}

export function resolveCommit(root: string, name: string): string {
  const args = ['rev-parse', '--verify', '--end-of-options', `${name}^{commit}`]
  const { status, stdout, stderr } = git(root, args)
  if (status === 0) return stdout.trim()
  const [reason] = stderr.split('\n')
  throw new UsageError(`cannot compare with ${name}; name a commit (${reason})`)
}

/** The path of a file in the checkout's `.git` directory. */
export function gitPath(root: string, name: string): string {
  return resolve(root, git(root, ['rev-parse', '--git-path', name]).stdout.trim())
}

/** The files below `folder` that differ from a commit, including new and deleted ones. */
export function changedFiles(root: string, commit: string, folder: string): string[] {
  return [
    ['diff', '--name-only', '--no-renames', '-z', commit],
    ['ls-files', '--others', '--exclude-standard', '-z'],
  ].flatMap((args) =>
    git(root, [...args, '--', folder])
      .stdout.split('\0')
      .filter(Boolean),
  )
}

/** @returns null if the commit has no such file. */
export function textAt(root: string, commit: string, path: string): string | null {
  const { status, stdout } = git(root, ['cat-file', 'blob', `${commit}:${path}`])
  return status === 0 ? stdout : null
}

/** Applies the change from `base` to `edited` to `target`, by three-way merge. */
export function merge(
  target: MergeInput,
  base: string,
  edited: MergeInput,
): MergeResult {
  const folder = mkdtempSync(join(tmpdir(), 'raft-merge-'))
  try {
    const inputs = [target, { label: 'base', text: base }, edited]
    for (const [i, { text }] of inputs.entries())
      writeFileSync(join(folder, `${i}`), text)
    const labels = inputs.flatMap(({ label }) => ['-L', label])
    const result = git(folder, ['merge-file', '--stdout', ...labels, '0', '1', '2'])
    // The exit code counts conflicts up to 127, and anything higher is an error.
    if (result.status === null || result.status > 127) {
      throw new UsageError(`cannot merge ${target.label}: ${result.stderr.trim()}`)
    }
    return { text: result.stdout, hasConflicts: result.status > 0 }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function git(cwd: string, args: readonly string[]) {
  const result = spawnSync('git', args, { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 })
  if (result.error) throw new UsageError(`cannot run git: ${result.error.message}`)
  return result
}
