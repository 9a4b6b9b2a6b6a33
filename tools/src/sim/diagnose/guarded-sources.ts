/** A part's sources with loop guards. They are cached, since parsing takes a while. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { cacheFolder } from '../../base/cli/files/writable.ts'
import { ROOT } from '../../base/cli/root.ts'
import { listFilesRecursively } from '../../base/parts/files.ts'

/**
 * An exercise's own copy of the server, `src/operation`, only runs in real processes.
 *
 * @param file relative to the part, with forward slashes.
 */
export function isGuarded(file: string): boolean {
  return /^src\/(?!operation\/).+\.ts$/.test(file)
}

/** Changes whenever the code that adds the guards does. */
export const GUARD_VERSION = digest(
  ['instrument.ts', '../../base/source/syntax-tree.ts', '../../base/source/text.ts']
    .map((file) => readFileSync(join(import.meta.dirname, file), 'utf8'))
    .join(),
)

/** @returns replacements for `compilePart`. */
export async function guardedSources(
  part: string,
): Promise<{ path: string; text: string }[]> {
  const folder = join(ROOT, part, 'src')
  const files = existsSync(folder) ? listFilesRecursively(folder) : []
  const paths = files
    .filter((file) => isGuarded(`src/${file}`))
    .map((file) => `${part}/src/${file}`)
  return Promise.all(
    paths.map(async (path) => ({ path, text: await readGuarded(path) })),
  )
}

/** Keeps one version per file, so that the cache doesn't grow with every edit. */
async function readGuarded(path: string): Promise<string> {
  const text = readFileSync(join(ROOT, path), 'utf8')
  const stamp = `\n// ${digest(GUARD_VERSION + text)}`
  const cacheFile = join(cacheFolder('guarded'), `${digest(path)}.txt`)
  const cached = existsSync(cacheFile) ? readFileSync(cacheFile, 'utf8') : ''
  if (cached.endsWith(stamp)) return cached.slice(0, -stamp.length)
  const { instrument } = await import('./instrument.ts')
  const guarded = instrument(text, path)
  // A missing cache only costs time.
  await writeFileAtomic(cacheFile, [guarded, stamp]).catch(() => {})
  return guarded
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32)
}
