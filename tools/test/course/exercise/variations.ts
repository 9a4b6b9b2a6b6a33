/** The gallery's counterpart: correct solutions that are written differently from ours. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { applyPatch, parsePatch, type StructuredPatch } from 'diff'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'

const VARIATIONS_DIR = join(ROOT, 'tools/variations')

export interface Variation {
  readonly name: string
  readonly title: string
  readonly part: string
  /** The text of each changed file, by its path in the part. */
  readonly files: ReadonlyMap<string, string>
}

export function variationNames(): string[] {
  return listFolder(VARIATIONS_DIR)
    .filter((file) => file.endsWith('.diff'))
    .map((file) => basename(file, '.diff'))
    .sort()
}

/** @throws if the file is malformed, or its diff no longer applies. */
export function readVariation(name: string): Variation {
  return parseVariation(name, readFileSync(join(VARIATIONS_DIR, `${name}.diff`), 'utf8'))
}

/** @param text a title, a description and a diff, separated by blank lines. */
export function parseVariation(name: string, text: string): Variation {
  const invalid = (problem: string): Error =>
    new Error(`tools/variations/${name}.diff ${problem}`)
  const [, title, diff] = /^title: (.+)\n\n(?:.+\n)+\n(--- [\s\S]+)$/.exec(text) ?? []
  if (!title || !diff) {
    throw invalid('needs "title: …", a description and a diff, with blank lines between')
  }
  const patches: StructuredPatch[] = parsePatch(diff)
  const [part = ''] = patches[0]?.oldFileName?.split('/') ?? []
  const files = new Map<string, string>()
  for (const patch of patches) {
    const path = patch.oldFileName ?? ''
    if (!/^part\d+$/.test(part) || !path.startsWith(`${part}/src/`)) {
      throw invalid(`changes ${path}; use paths like part1/src/raft.ts, all in one part`)
    }
    const changed = applyPatch(readFileSync(join(ROOT, path), 'utf8'), patch)
    if (changed === false) {
      throw invalid(`no longer applies to ${path}; redo the change and save its diff`)
    }
    files.set(path.slice(part.length + 1), changed)
  }
  return { name, title, part, files }
}
