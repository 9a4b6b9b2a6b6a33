/** A part's edits since a commit, which can be undone in memory one declaration at a time. */
import { join } from 'node:path'
import { readText } from '../../../base/cli/files/read-text.ts'
import { textAt } from '../../../base/cli/git.ts'
import { editedSources } from '../../../base/parts/edited.ts'
import {
  type Declaration,
  leafDeclarations,
  leavesByName,
  memberName,
  parseDeclarations,
  parseLeaves,
  printBlock,
} from '../../../base/source/declarations.ts'
import { lineAt } from '../../../base/source/text.ts'
import { type Renames, rename, withPrivateNames } from '../../exercise/editing/rename.ts'
import { patchBlock, type SourceOverrides } from '../../exercise/solution-patcher.ts'

export interface Edits {
  /**
   * The `file:line` of each changed method, field and constant, by a symbol like
   * `src/raft.ts#ConsensusModule.termAt`.
   */
  readonly locations: ReadonlyMap<string, string>
  /** The text of the files that have these symbols, by path, with those undone. */
  revert(symbols: readonly string[]): SourceOverrides
}

export function findEdits(root: string, part: string, commit = 'HEAD'): Edits {
  const files = editedSources(root, part, commit).map((path) =>
    compare(root, part, path, commit),
  )
  return {
    locations: new Map(files.flatMap(({ locations }) => [...locations])),
    revert: (symbols) => new Map(files.flatMap((file) => [...file.revert(symbols)])),
  }
}

function compare(root: string, part: string, path: string, commit: string): Edits {
  const text = readText(join(root, path))
  const edited = parseDeclarations(text, path)
  const committed = withPrivateNames(textAt(root, commit, `./${path}`) ?? '', text, path)
  const renamed = rename(committed, path, findRenames(committed, text, path))
  const originals = leavesByName(renamed, path)
  const changed = leafDeclarations(edited).filter(({ name, key, fingerprint }) => {
    const original = originals.get(name)
    return original?.key === key && original.fingerprint !== fingerprint
  })
  const symbolOf = ({ name }: Declaration) => `${path.slice(part.length + 1)}#${name}`
  return {
    locations: new Map(
      changed.map((leaf) => [symbolOf(leaf), `${path}:${lineAt(text, leaf.start)}`]),
    ),
    revert(symbols) {
      const isReverted = (leaf: Declaration) =>
        changed.includes(leaf) && symbols.includes(symbolOf(leaf))
      if (!changed.some(isReverted)) return new Map()
      const block = patchBlock(edited, originals, isReverted, (leaf) => `${leaf.text}\n`)
      return new Map([[join(root, path), printBlock(block)]])
    },
  }
}

/**
 * Pairs each declaration that is gone with the new name that took its place on the most
 * lines. Otherwise, every method that uses it would count as edited.
 */
function findRenames(committed: string, text: string, path: string): Renames {
  const namesIn = (source: string): string[] =>
    parseLeaves(source, path).map(({ name }) => name)
  const [before, after] = [namesIn(committed), namesIn(text)]
  const added = after.filter((name) => !before.includes(name)).map(memberName)
  const editedLines = new Set(text.split('\n').map((line) => line.trim()))
  const oldLines = committed.split('\n').map((line) => line.trim().split(/([#\w$]+)/))
  const renames = new Map<string, string>()
  for (const name of before.filter((each) => !after.includes(each))) {
    const from = memberName(name)
    const uses = oldLines.filter((words) => words.includes(from))
    const counts = added.map((to) => {
      const lines = uses.map((words) => words.map((w) => (w === from ? to : w)).join(''))
      return lines.filter((line) => editedLines.has(line)).length
    })
    const to = added[counts.indexOf(Math.max(1, ...counts))]
    if (to && ![...renames.values()].includes(to)) renames.set(name, to)
  }
  return renames
}
