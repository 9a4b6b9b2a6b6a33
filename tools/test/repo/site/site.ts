import { join } from 'node:path'
import { execa } from 'execa'
import { preview } from 'vite'
import { ROOT } from '../../../src/base/cli/root.ts'

const VITEPRESS = join(ROOT, 'docs/node_modules/.bin/vitepress')

/** The tests run under a base path, as the site does on GitHub Pages. */
export const BASE = '/tutorial/'

/** Builds the site into a directory and serves it on localhost. */
export async function serveSite(
  folder: string,
): Promise<{ address: string; close: () => Promise<void> }> {
  await execa(VITEPRESS, ['build', 'docs', '--outDir', folder], {
    cwd: ROOT,
    env: {
      // A larger young generation saves the bundler much garbage collection.
      NODE_OPTIONS: '--max-semi-space-size=64',
      DOCS_BASE: BASE,
      GITHUB_SERVER_URL: 'https://example.org',
      GITHUB_REPOSITORY: 'class/raft',
    },
  })
  const server = await preview({
    configFile: false,
    root: folder,
    base: BASE,
    appType: 'mpa',
    build: { outDir: folder },
    preview: { host: '127.0.0.1', port: 0 },
    logLevel: 'silent',
  })
  const [address = ''] = server.resolvedUrls?.local ?? []
  return { address: address.replace(/\/$/, ''), close: () => server.close() }
}
