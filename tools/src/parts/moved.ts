/** Support for the paths that a part's files had in earlier releases. */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'

/** Files whose code became part of another file. */
const MERGED = new Map([['src/clock.ts', 'src/operation/transport.ts']])

/** A forwarder only imports a module that has moved, so there is nothing in it to read. */
export function isForwarder(file: string): boolean {
  return readFileSync(file, 'utf8').startsWith('// Forwarder:')
}

/** Finds a file among a part's paths, even if it has moved within `src` or `test`. */
export function currentPath(file: string, paths: readonly string[]): string | undefined {
  if (paths.includes(file)) return file
  return paths.find(
    (path) =>
      path === MERGED.get(file) || `${path.split('/')[0]}/${basename(path)}` === file,
  )
}
