import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { version } from 'vitest/node'
import { listFilesRecursively } from '../../../base/parts/files.ts'

const CACHE_DIR = join(import.meta.dirname, '../../../../dist/tests')
/** Raise this when `TestFile` changes. */
const FORMAT = 3

/** A test file and its tests. Vitest selects tests by ID, and users by name. */
export interface TestFile {
  readonly path: string
  readonly tests: readonly ListedTest[]
}

export interface ListedTest {
  readonly id: string
  readonly name: string
  readonly tags: readonly string[]
  /** The line of the file that defined it; 0 if unknown. */
  readonly line: number
}

/**
 * Caches a part's test names until a file in its test folder changes. Loading every test
 * file takes longer than running one test.
 */
export class TestListCache {
  private readonly testDir: string
  private readonly cacheFile: string

  constructor(partDir: string) {
    this.testDir = join(partDir, 'test')
    this.cacheFile = join(CACHE_DIR, `${digest(partDir)}.json`)
  }

  /** @returns null on a cache miss. */
  read(): readonly TestFile[] | null {
    try {
      const { of, files } = JSON.parse(readFileSync(this.cacheFile, 'utf8'))
      return of === this.fingerprint() ? files : null
    } catch {
      return null
    }
  }

  /** Ignores write errors, since a missing cache only costs time. */
  write(files: readonly TestFile[]): void {
    try {
      mkdirSync(dirname(this.cacheFile), { recursive: true })
      writeFileSync(this.cacheFile, JSON.stringify({ of: this.fingerprint(), files }))
    } catch {}
  }

  private fingerprint(): string {
    const files = listFilesRecursively(this.testDir).map(
      (path) => `${path}\n${digest(readFileSync(join(this.testDir, path)))}`,
    )
    // Test IDs may differ between Vitest versions.
    return digest([version, FORMAT, ...files.sort()].join('\n'))
  }
}

function digest(text: string | Buffer): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 32)
}
