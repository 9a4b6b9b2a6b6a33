/**
 * The checkout, and the edits in it that still have to be propagated. It remembers the
 * last run, so that the next one neither repeats an edit nor reopens a resolved conflict.
 */

import { readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { writeFilesAtomic } from '../../base/cli/files/atomic-write.ts'
import { readOptionalJson } from '../../base/cli/files/optional-file.ts'
import { changedFiles, gitPath, resolveCommit, textAt } from '../../base/cli/git.ts'
import { Edit } from './edit.ts'

interface LastRun {
  readonly commit: string
  /** The edited files of the parts, as they were propagated. Null if deleted. */
  readonly texts: Record<string, string | null>
  /** The files that it updated. If one has been reverted, the run no longer counts. */
  readonly updated: readonly string[]
}

export class Workspace {
  readonly root: string
  /** The files that this run has written, relative to the repository. */
  readonly updated = new Set<string>()
  /** The files that need a person. */
  readonly conflicts = new Set<string>()
  private readonly lastRun: LastRun
  private readonly lastRunFile: string
  private readonly edits = new Map<string, Edit>()

  /** @param base the commit before the edit. */
  constructor(root: string, base: string) {
    this.root = root
    const commit = resolveCommit(root, base)
    this.lastRunFile = gitPath(root, 'propagate.json')
    const saved = readOptionalJson<LastRun>(this.lastRunFile)
    const changed = changedFiles(root, commit, '.')
    const isCurrent =
      saved?.commit === commit && saved.updated.every((path) => changed.includes(path))
    this.lastRun = isCurrent ? saved : { commit, texts: {}, updated: [] }
  }

  /** The files in a folder that differ from the commit, or did in the last run. */
  changedIn(folder: string): string[] {
    const { commit, texts } = this.lastRun
    const earlier = Object.keys(texts).filter((path) => path.startsWith(`${folder}/`))
    return [...new Set([...changedFiles(this.root, commit, folder), ...earlier])]
  }

  read(path: string): string | null {
    const file = join(this.root, path)
    const isFile = statSync(file, { throwIfNoEntry: false })?.isFile()
    return isFile ? readFileSync(file, 'utf8') : null
  }

  committed(path: string): string | null {
    return textAt(this.root, this.lastRun.commit, path)
  }

  /** The version of a part's file that everything else was last updated for. */
  propagated(path: string): string | null {
    const { texts } = this.lastRun
    return path in texts ? (texts[path] ?? null) : this.committed(path)
  }

  /** The edit that has turned `before` into the file as it is now. */
  editOf(path: string, before = this.propagated(path) ?? ''): Edit {
    const after = this.read(path) ?? ''
    const key = [path, before, after].join('\0')
    const edit = this.edits.get(key) ?? new Edit(path, before, after)
    this.edits.set(key, edit)
    return edit
  }

  /** @param text null deletes the file. */
  write(path: string, text: string | null): void {
    if (text === this.read(path)) return
    const file = join(this.root, path)
    if (text === null) rmSync(file)
    else writeFilesAtomic([[file, text]])
    if (hasConflictMarkers(text)) this.conflicts.add(path)
    else this.updated.add(path)
  }

  /** Records that the edits in these files have been propagated. */
  save(paths: readonly string[]): void {
    const { commit, texts, updated } = this.lastRun
    const changed = changedFiles(this.root, commit, '.')
    const run: LastRun = {
      commit,
      texts: { ...texts, ...Object.fromEntries(paths.map((p) => [p, this.read(p)])) },
      updated: changed.filter((p) => updated.includes(p) || this.updated.has(p)),
    }
    writeFilesAtomic([[this.lastRunFile, JSON.stringify(run)]])
  }
}

export function hasConflictMarkers(text: string | null): boolean {
  return /^<{7} /m.test(text ?? '')
}
