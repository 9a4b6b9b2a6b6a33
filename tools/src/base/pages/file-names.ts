import { join } from 'node:path'
import { isTaken } from './page-file.ts'

const MAX_NAME_LENGTH = 100

/** Windows device names, which are reserved with any extension, and the index page. */
const RESERVED_NAME = /^(?:index|con|prn|aux|nul|com\d|lpt\d)$/

/** Turns a test's name into a file name: letters, digits and hyphens, never a path. */
export function slugify(text: string): string {
  const slug = text
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, MAX_NAME_LENGTH)
    .replace(/^-+|-+$/g, '')
  if (slug === '') return 'test'
  return RESERVED_NAME.test(slug) ? `test-${slug}` : slug
}

/** Hands out page file names that replace no user's file, and no other test's page. */
export class FileNames {
  private readonly directory: string
  private readonly usedNames = new Set<string>()
  /** The numeric suffix to try next for each base name. */
  private readonly nextNumber = new Map<string, number>()

  constructor(directory: string) {
    this.directory = directory
  }

  take(test: string, suffix: string | undefined): string {
    return this.takeFree(slugify(test) + (suffix ? `-${slugify(suffix)}` : ''), test)
  }

  takeIndex(): string {
    return this.takeFree('index')
  }

  private takeFree(base: string, test?: string): string {
    let count = this.nextNumber.get(base) ?? 1
    let name = count === 1 ? base : `${base}-${count}`
    while (
      this.usedNames.has(name) ||
      isTaken(join(this.directory, `${name}.html`), test)
    ) {
      count += 1
      name = `${base}-${count}`
    }
    this.nextNumber.set(base, count + 1)
    this.usedNames.add(name)
    return `${name}.html`
  }
}
