/** Merges our changes to a file that isn't TypeScript into a learner's copy. */
import { isDeepStrictEqual } from 'node:util'
import { UsageError } from '../../../base/cli/exit.ts'
import { FOLDER_FORMAT } from '../../../base/parts/packages.ts'
import { editedLines, type MergedLines, mergeLines } from './merge-lines.ts'
import type { Versions } from './merge-source.ts'

type Json = Readonly<Record<string, unknown>>

export function mergeText(file: string, texts: Versions<string>): MergedLines {
  const { own, oldGiven, newGiven } = texts
  if (file.endsWith('.json')) {
    // A tsconfig.json with comments still works, and would lose them.
    const fields = mergeJson(texts)
    return { text: fields ? printJson(fields) : own, conflicts: [] }
  }
  const merged = mergeLines(own, oldGiven, newGiven)
  // No program reads the learner's notes, so nothing is gained by replacing them.
  if (file.endsWith('.md') && merged.conflicts.length > 0)
    return { text: own, conflicts: [] }
  const isBroken = file.endsWith('.proto') && hasClash(merged.text) && !hasClash(own)
  return isBroken ? { text: newGiven, conflicts: editedLines(own, oldGiven) } : merged
}

/** Whether a message has two fields with the same number, or the same name. */
function hasClash(proto: string): boolean {
  return proto.split('}').some((message) => {
    const fields = [...message.replaceAll(/\/\/.*/g, '').matchAll(/(\w+) *= *(\d+)/g)]
    const keys = fields.flatMap(([, name, number]) => [name, number])
    return new Set(keys).size < keys.length
  })
}

/** @throws UsageError if it isn't JSON. */
export function mergePackageJson(texts: Versions<string>): string {
  const merged = mergeJson(texts)
  if (!merged) throw new UsageError('its package.json is not valid JSON; fix that first')
  return printJson({ ...merged, raftFolderFormat: FOLDER_FORMAT })
}

/** A field that the learner has added, changed or deleted stays so. Null if it isn't JSON. */
function mergeJson({
  own,
  oldGiven,
  oldSolved,
  newGiven,
}: Versions<string>): Json | null {
  const [next, ...bases] = [newGiven, oldGiven, oldSolved].map((text) =>
    JSON.parse(text || '{}'),
  )
  try {
    return mergeFields(JSON.parse(own), bases, next)
  } catch {
    return null
  }
}

function printJson(value: Json): string {
  return `${JSON.stringify(value, null, 2)}\n`
}

function mergeFields(own: Json, bases: readonly (Json | undefined)[], next: Json): Json {
  const isObject = (value: unknown): value is Json =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
  // A puzzle is deeper than an exercise, so its paths to the repository are longer.
  const flatten = (value: unknown) =>
    typeof value === 'string' ? value.replaceAll(/\.\.\//g, '') : value
  return Object.fromEntries(
    Object.keys({ ...next, ...own }).map((key) => {
      const [theirs, ours] = [own[key], next[key]]
      const olds = bases.map((base) => base?.[key])
      if (isObject(theirs) && isObject(ours))
        return [key, mergeFields(theirs, olds as Json[], ours)]
      const isOurs = olds.some((old) => isDeepStrictEqual(flatten(old), flatten(theirs)))
      return [key, isOurs ? ours : theirs]
    }),
  )
}
