/** Support for the paths and names that a part's code had in earlier releases. */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'

/** Files whose code became part of another file. */
const MERGED_FILES = new Map([['src/clock.ts', 'src/operation/transport.ts']])

/** A forwarder only imports a module that has moved, so there is nothing in it to read. */
export function isForwarder(file: string): boolean {
  return readFileSync(file, 'utf8').startsWith('// Forwarder:')
}

const DEPRECATED_EXPORTS =
  /\n(?:\n+\/\*\* @deprecated .*\nexport (?:type )?\{[^}]*\}.*)+\n*$/
const DEPRECATED_METHOD =
  /\n {2}\/\*\* @deprecated .*\n {2}\S.*\n(?: {4}.*\n)* {2}\}\n(?=\}\n$)/

/**
 * A file as readers should see it: without the aliases at its end, or a deprecated last
 * method. The lines before them keep their numbers.
 */
export function withoutDeprecated(source: string): string {
  return source.replace(DEPRECATED_EXPORTS, '\n').replace(DEPRECATED_METHOD, '')
}

/** Finds a file among a part's paths, even if it has moved within `src` or `test`. */
export function currentPath(file: string, paths: readonly string[]): string | undefined {
  if (paths.includes(file)) return file
  return paths.find(
    (path) =>
      path === MERGED_FILES.get(file) ||
      `${path.split('/')[0]}/${basename(path)}` === file,
  )
}
