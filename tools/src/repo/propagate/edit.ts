/** An edit to a file, which can be repeated in another version of that file. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { type MergeInput, type MergeResult, merge } from '../../base/cli/git.ts'
import { ROOT } from '../../base/cli/root.ts'
import { findBindings } from '../../base/source/bindings.ts'
import { mergeHunks } from './hunks.ts'
import { applyRenames, findRenames, type Rename } from './renames.ts'

export class Edit {
  readonly path: string
  readonly before: string
  readonly after: string
  readonly renames: readonly Rename[]
  /** `before`, with the renames made. */
  private readonly base: string
  /** Whether a rename made lines wrap differently. */
  private readonly rewraps: boolean

  constructor(path: string, before: string, after: string) {
    this.path = path
    this.before = before
    this.after = after
    this.renames = findRenames(before, after, path)
    const renamed = applyRenames(before, path, this.renames)
    this.base = renamed === before ? before : format(renamed, path)
    this.rewraps = this.base !== renamed
  }

  /** A three-way merge that also follows renames and moved lines. */
  applyTo({ label, text }: MergeInput): MergeResult {
    const renamed = applyRenames(text, this.path, this.renames)
    const target = { label, text: this.rewraps ? format(renamed, this.path) : renamed }
    const edit = { label: this.path, text: this.after }
    const plain = merge(target, this.base, edit)
    if (!plain.hasConflicts) return plain
    const finer = mergeHunks(target, this.base, edit)
    // It may be the target that has moved the lines.
    const attempts = [finer, mergeHunks(edit, this.base, target)]
    // A line that moved to another method may have left its variables behind.
    const known = [target.text, this.after].flatMap((each) => this.undeclaredIn(each))
    const isSound = ({ text, hasConflicts }: MergeResult): boolean =>
      !hasConflicts && this.undeclaredIn(text).every((name) => known.includes(name))
    return attempts.find(isSound) ?? (finer.hasConflicts ? finer : plain)
  }

  private undeclaredIn(text: string): string[] {
    return [...findBindings(text, this.path).undeclared]
  }
}

/** Returns the text as it is if Biome can't parse it. */
export function format(text: string, path: string): string {
  const { status, stdout } = spawnSync(
    join(ROOT, 'node_modules/.bin/biome'),
    ['format', `--stdin-file-path=${path}`],
    { cwd: ROOT, input: text, encoding: 'utf8' },
  )
  return status === 0 ? stdout : text
}
