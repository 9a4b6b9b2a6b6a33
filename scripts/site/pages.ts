/** Lists the site's generated pages, and says where each one is cached. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '../../tools/src/base/cli/files/writable.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { listFilesRecursively, listFolder } from '../../tools/src/base/parts/files.ts'
import { listSourceFiles } from '../../tools/src/course/diff/files.ts'
import { allExamples, type Example } from './examples.ts'

interface PageLocation {
  /** The page's folder on the site. It has an index.html. */
  readonly path: string
  /** Where the docs ask for this page, for error messages. */
  readonly origin: string
  /** Exists once the page is generated. It is empty if a test has no timeline. */
  readonly cached: string
}

export type GeneratedPage = PageLocation &
  ({ readonly example: Example } | { readonly diff: PartDiff })

export interface PartDiff {
  readonly path: string
  readonly from: string
  readonly to: string
}

export interface PageList {
  readonly pages: readonly GeneratedPage[]
  /** The cache for the current version of the code. */
  readonly cache: string
  /** The cached script and stylesheet that all timelines share. */
  readonly assets: string
}

/** The site's folder for the timelines' shared script and stylesheet. */
export const ASSETS_PATH = 'timelines/assets'

/** The diff that a page such as `part2.md` links to; null for any other page. */
export function chapterDiff(file: string): PartDiff | null {
  const partNumber = Number(/^part(\d+)\.md$/.exec(file)?.[1] ?? 0)
  if (partNumber < 2) return null
  return {
    path: `diffs/part${partNumber}`,
    from: `part${partNumber - 1}`,
    to: `part${partNumber}`,
  }
}

export function listPages(): PageList {
  const cache = join(cacheFolder('site'), codeFingerprint())
  const pages = listFolder(join(ROOT, 'docs'))
    .filter((file) => file.endsWith('.md'))
    .flatMap((file) => pagesFor(file, cache))
  const unique = new Map(pages.map((page) => [page.path, page]))
  return { pages: [...unique.values()], cache, assets: join(cache, ASSETS_PATH) }
}

function pagesFor(file: string, cache: string): GeneratedPage[] {
  const origin = `docs/${file}`
  const timelines = examplesIn(origin).map((example) => ({
    path: example.path,
    origin: `${origin}:${example.line}`,
    cached: join(cache, example.path),
    example,
  }))
  const diff = chapterDiff(file)
  if (!diff) return timelines
  // A diff also shows the files outside src and test, and links to the chapter's headings.
  const others = [diff.from, diff.to].flatMap((part) =>
    listSourceFiles(join(ROOT, part))
      .paths.filter((path) => !/^(src|test)\//.test(path))
      .map((path) => `${part}/${path}`),
  )
  const version = fingerprint([origin, ...others])
  const cached = join(cache, `${diff.path}-${version}`)
  return [...timelines, { path: diff.path, origin, cached, diff }]
}

function examplesIn(file: string): Example[] {
  try {
    return allExamples(readFileSync(join(ROOT, file), 'utf8'))
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`)
  }
}

function codeFingerprint(): string {
  const folders = listFolder(ROOT)
    .filter((name) => /^part\d+$/.test(name))
    .flatMap((part) => [`${part}/src`, `${part}/test`])
  const files = [...folders, 'tools/src', 'scripts/site'].flatMap((folder) =>
    listFilesRecursively(join(ROOT, folder)).map((file) => `${folder}/${file}`),
  )
  return fingerprint(['pnpm-lock.yaml', ...files.sort()])
}

function fingerprint(files: readonly string[]): string {
  const hash = createHash('sha256')
  for (const file of files) {
    hash.update(`\n${file}\n`).update(readFileSync(join(ROOT, file)))
  }
  return hash.digest('hex').slice(0, 16)
}
