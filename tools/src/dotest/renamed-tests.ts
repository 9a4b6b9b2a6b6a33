/**
 * Former test names. The replay commands in saved timelines use them, and so do the tests
 * in an old exercise folder, which the grader refers to by their current names.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../cli/root.ts'

/** Maps each former name to the current one. */
const RENAMED_TESTS_FILE = join(ROOT, 'tools/compat/test-names.json')

let aliases: Map<string, string[]> | undefined

/** The former names of a current test, or the current name of a former one. */
export function otherNamesOf(name: string): readonly string[] {
  aliases ??= readAliases()
  return aliases.get(name) ?? []
}

function readAliases(): Map<string, string[]> {
  const renamed: Record<string, string> = JSON.parse(
    readFileSync(RENAMED_TESTS_FILE, 'utf8'),
  )
  const byName = new Map<string, string[]>()
  for (const [former, current] of Object.entries(renamed)) {
    byName.set(former, [...(byName.get(former) ?? []), current])
    byName.set(current, [...(byName.get(current) ?? []), former])
  }
  return byName
}
