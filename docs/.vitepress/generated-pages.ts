/** Adds the examples' timelines and the chapters' diffs to the site. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import type { Plugin } from 'vitepress'
import { ASSETS_PATH, listPages, type PageList } from '../../scripts/site/pages.ts'
import { copyRecursively } from '../../tools/src/cli/files.ts'
import { slashed } from '../../tools/src/cli/platform.ts'
import { ROOT } from '../../tools/src/cli/root.ts'
import { DOCS_DIR } from './source-pages.ts'

const CONTENT_TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.txt': 'text/plain',
}
const PAGE_URL_PATTERN =
  /\/((?:timelines|diffs)\/[\w-]+)\/([\w-]+\.(?:html|js|css))(?:\?|$)/
const NO_TIMELINE = 'This test does not start a cluster, so it has no timeline.'

export class GeneratedPages {
  /** Null in the dev server, which generates each page when it is first opened. */
  private pageList: PageList | null = null
  private buildPromise: Promise<void> | null = null

  /** Whether to link to a page. The dev server can't know yet, so it links to all. */
  has(path: string): boolean {
    if (!this.pageList) return true
    const page = this.pageList.pages.find((page) => page.path === path)
    return page !== undefined && existsSync(join(page.cached, 'index.html'))
  }

  plugin(): Plugin {
    let isBuild = false
    return {
      name: 'generated-pages',
      enforce: 'pre',
      configResolved: ({ command }) => {
        isBuild = command === 'build'
      },
      // Only the top-level pages wait, so the rest of the build runs in the meantime.
      transform: async (_code, id) => {
        if (!isBuild || dirname(id) !== slashed(DOCS_DIR) || extname(id) !== '.md')
          return
        this.pageList ??= listPages()
        this.buildPromise ??= generate([])
        await this.buildPromise
      },
      configureServer: ({ middlewares }) => {
        middlewares.use(async (request, response, next) => {
          const [, path, name] = PAGE_URL_PATTERN.exec(request.url ?? '') ?? []
          if (!path || !name) return next()
          const { status, type, body } = await serve(path, name)
          const contentType = `${CONTENT_TYPES[type]}; charset=utf-8`
          response.writeHead(status, { 'content-type': contentType }).end(body)
        })
      },
    }
  }

  copyTo(outDir: string): void {
    if (!this.pageList) return
    const { pages, assets } = this.pageList
    const linked = pages.filter(({ path }) => this.has(path))
    for (const { path, cached } of [...linked, { path: ASSETS_PATH, cached: assets }]) {
      // Created here, because a copy would inherit the cache's private permissions.
      mkdirSync(join(outDir, path), { recursive: true })
      copyRecursively(cached, join(outDir, path))
    }
  }
}

interface Reply {
  readonly status: number
  readonly type: string
  readonly body: string
}

async function serve(path: string, name: string): Promise<Reply> {
  try {
    const { pages, assets } = listPages()
    const folder =
      path === ASSETS_PATH ? assets : pages.find((page) => page.path === path)?.cached
    if (!folder) return { status: 404, type: '.txt', body: 'No page links here.' }
    if (!existsSync(folder)) await generate([path])
    const file = join(folder, name)
    if (!existsSync(file)) return { status: 404, type: '.txt', body: NO_TIMELINE }
    return { status: 200, type: extname(file), body: readFileSync(file, 'utf8') }
  } catch (error) {
    return { status: 500, type: '.txt', body: (error as Error).message }
  }
}

/** Uses a separate process, which gets a core of its own. */
function generate(paths: readonly string[]): Promise<void> {
  const args = ['--import', 'tsx', 'scripts/site/generate.ts', ...paths]
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, { cwd: ROOT }, (error, _stdout, stderr) => {
      if (!error) return resolve()
      const message = `Some examples in the docs need fixing:\n${stderr || error.message}`
      // The stack would only point here, not at the example.
      reject(Object.assign(new Error(message), { stack: '' }))
    })
  })
}
