/** Chooses the files of a part that a diff may show. */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** Ten times the largest file in any part. Diffing bigger files takes minutes. */
const MAX_FILE_BYTES = 500_000
export const SKIP_REASON = `not source code, or larger than ${MAX_FILE_BYTES / 1000} kB`

/**
 * A part's folder may also hold a reader's keys, logs and data, under any name, and a page
 * gets shared. Git can't tell them apart, because it ignores all of an exercise.
 */
const SOURCE_FOLDER = /^(src|test|histories)(\/(?!\.)[^/]+)*$/
const SOURCE_FILES = [
  /(^|\/)[^./][^/]*\.([cm]?[jt]s|proto)$/,
  /^test\/.*\.sh$/,
  /^(README\.md|(package|exercise|tsconfig)\.json)$/,
  /^histories\/(fresh|stale)\.ndjson$/,
]

/** Paths relative to the part. A folder that is left out ends in a slash. */
export function listSourceFiles(folder: string): { paths: string[]; leftOut: string[] } {
  const paths: string[] = []
  const leftOut: string[] = []
  const visit = (prefix: string) => {
    for (const entry of readdirSync(join(folder, prefix), { withFileTypes: true })) {
      if (entry.name === 'node_modules') continue
      const path = prefix + entry.name
      if (!entry.isDirectory()) (isSource(folder, path) ? paths : leftOut).push(path)
      else if (SOURCE_FOLDER.test(path)) visit(`${path}/`)
      else leftOut.push(`${path}/`)
    }
  }
  visit('')
  return { paths, leftOut }
}

/** Accepts a file or a link to one. A pipe would block, and a link may dangle. */
function isSource(folder: string, path: string): boolean {
  if (!SOURCE_FILES.some((pattern) => pattern.test(path))) return false
  const stat = statSync(join(folder, path), { throwIfNoEntry: false })
  return stat?.isFile() === true && stat.size <= MAX_FILE_BYTES
}
