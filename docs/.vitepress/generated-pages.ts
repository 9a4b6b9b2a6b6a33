/** Adds the examples' timelines and the chapters' diffs to the built site. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import type { Plugin } from 'vitepress'
import { ASSETS_PATH, listPages, type PageList } from '../../scripts/site/pages.ts'
import { copyRecursively } from '../../tools/src/base/cli/files/operations.ts'
import { slashed } from '../../tools/src/base/cli/platform.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { DOCS_DIR } from './source-pages.ts'

export class GeneratedPages {
  /** Null in the dev server, where previews.ts generates a page as it is opened. */
  private pageList: PageList | null = null
  private buildPromise: Promise<void> | null = null

  /** Whether to link to a page. The dev server can't know yet, so it links to all. */
  has(path: string): boolean {
    if (!this.pageList) return true
    const page = this.pageList.pages.find((page) => page.path === path)
    return page !== undefined && existsSync(join(page.cached, 'index.html'))
  }

  plugin(): Plugin {
    return {
      name: 'generated-pages',
      apply: 'build',
      enforce: 'pre',
      // Only the top-level pages wait, so the rest of the build runs in the meantime.
      transform: async (_code, id) => {
        if (dirname(id) !== slashed(DOCS_DIR) || extname(id) !== '.md') return
        this.pageList ??= listPages()
        this.buildPromise ??= generate()
        await this.buildPromise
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

/** Uses a separate process, which gets a core of its own. */
function generate(): Promise<void> {
  // The same V8 flags as `npm test`, which suit many short runs.
  const flags = ['--no-turbo-inlining', '--single-threaded-gc']
  const args = [...flags, '--import', 'tsx', 'scripts/site/generate.ts']
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, { cwd: ROOT }, (error, _stdout, stderr) => {
      if (!error) return resolve()
      const message = `Some examples in the docs need fixing:\n${stderr || error.message}`
      // The stack would only point here, not at the example.
      reject(Object.assign(new Error(message), { stack: '' }))
    })
  })
}
