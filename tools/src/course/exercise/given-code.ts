/** Tells the code that we gave a student from their own, even after ours has changed. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../base/cli/files/read-text.ts'
import type { Files } from '../../base/parts/files.ts'
import { allDeclarations, type Declaration } from '../../base/source/declarations.ts'
import { STUB_PREFIX } from '../../sim/diagnose/stub.ts'
import { hasOwnCode } from './carry/marks.ts'
import { isWritten } from './editing/bodies.ts'
import { blockOf } from './editing/parse.ts'

/** An exercise's record of that code, as fingerprints. */
export const GIVEN_CODE = '.given-code'

const STUB_THROW = new RegExp(
  String.raw`throw new Error\(\s*(['"])${STUB_PREFIX}.*?\1,?\s*\)`,
  'g',
)

/** @param fingerprints of our source only. Code that is recorded may be replaced later. */
export function recordGivenCode(exercise: string, fingerprints: Iterable<string>): void {
  writeFileSync(join(exercise, GIVEN_CODE), recordWith(exercise, fingerprints))
}

/** The text of an exercise's record, with these fingerprints added. */
export function recordWith(exercise: string, fingerprints: Iterable<string>): string {
  return printRecord([...readGivenCode(exercise), ...fingerprints])
}

export function readGivenCode(exercise: string): Set<string> {
  const path = join(exercise, GIVEN_CODE)
  return parseRecord(existsSync(path) ? readText(path) : '')
}

/** A record's text, with a part's sources added. */
export function withFingerprintsOf(files: Files, record: string): string {
  const sources = [...files].filter(([file]) => /^src\/.*\.ts$/.test(file))
  const added = sources.flatMap(([file, text]) => fingerprintsOfFile(text, file))
  return printRecord([...parseRecord(record), ...added])
}

export function parseRecord(text: string): Set<string> {
  return new Set(text.match(/\w+/g))
}

/** New ones go at the end, because sorting them in would change every later line. */
function printRecord(fingerprints: readonly string[]): string {
  const all = [...new Set(fingerprints)].join(' ')
  return `${all.replaceAll(/((?:\w+ ){7}\w+) /g, '$1\n')}\n`
}

export function fingerprintsOfFile(text: string, file: string): string[] {
  return allDeclarations(blockOf(text, file)).map(({ fingerprint }) => fingerprint)
}

/**
 * Finds our declarations in a student's file.
 * @returns their fingerprints in `moved`, which is `text` with its imports rewritten.
 */
export function findGivenCode(
  given: ReadonlySet<string>,
  { file, text, moved }: Readonly<Record<'file' | 'text' | 'moved', string>>,
): string[] {
  const declarations = allDeclarations(blockOf(text, file))
  // Our code may be below a mark that calls it the student's.
  const unmarked = fingerprintsOfFile(text.replaceAll(STUB_THROW, ';'), file)
  const isGiven = (declaration: Declaration): boolean => {
    if (given.has(unmarked[declarations.indexOf(declaration)] ?? '')) return true
    if (isWritten(declaration.text)) return false
    return declaration.block?.members.every(isGiven) ?? !hasOwnCode(declaration.text)
  }
  const verdicts = declarations.map(isGiven)
  return fingerprintsOfFile(moved, file).filter((_, i) => verdicts[i])
}
