/** Serves the timelines and diffs under `npm run docs`, from the code as it is now. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify, stripVTControlCharacters } from 'node:util'
import { globSync } from 'tinyglobby'
import type { Plugin } from 'vitepress'
import { explanationPage } from '../../scripts/site/notices.ts'
import { listPages } from '../../scripts/site/pages.ts'
import { onExit, removeIfPossible } from '../../tools/src/base/cli/cleanup.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { git } from '../../tools/src/base/parts/edited.ts'
import { listFolder } from '../../tools/src/base/parts/files.ts'
import { listCheckout } from '../../tools/test/repo/docs/scratch.ts'

const PAGE_URL_PATTERN =
  /\/((?:timelines|diffs)\/[\w-]+)\/([\w-]+\.(?:html|css))?(?:\?|$)/
/** The loop guards stop most endless runs much sooner. */
const TIMEOUT_MS = 180_000

/** A page's files, by name. */
type Files = ReadonlyMap<string, string>

export function previews(): Plugin {
  let version = ''
  const pages = new Map<string, Promise<Files>>()

  async function serve(path: string, name: string): Promise<[number, string]> {
    const current = inputsVersion()
    // A stylesheet belongs to the page that was just served.
    if (current !== version && name.endsWith('.html')) {
      pages.clear()
      version = current
    }
    if (!pages.has(path) && !listPages().pages.some((page) => page.path === path))
      return [
        404,
        explanationPage('No page links here', 'Go back, and reload the chapter.'),
      ]
    const files = pages.get(path) ?? generate(path)
    pages.set(path, files)
    const body = (await files).get(name)
    if (body !== undefined) return [200, body]
    const advice = 'The code has changed. Open the link in the chapter again.'
    return [404, explanationPage('This run no longer has that test', advice)]
  }

  return {
    name: 'previews',
    configureServer({ middlewares }) {
      middlewares.use(async (request, response, next) => {
        const [, path, name = 'index.html'] =
          PAGE_URL_PATTERN.exec(request.url ?? '') ?? []
        if (!path) return next()
        const [status, body] = await serve(path, name).catch((error) => {
          pages.delete(path)
          return [200, describeFailure(error)] as const
        })
        const headers = {
          'content-type': `text/${name.endsWith('.css') ? 'css' : 'html'}; charset=utf-8`,
          // Otherwise Back would show a run from before an edit.
          'cache-control': 'no-store',
        }
        response.writeHead(status, headers).end(body)
      })
    },
  }
}

/** Goes by time, since contents would hide an edit that is undone while a run starts. */
function inputsVersion(): string {
  const changedAt = (file: string) =>
    statSync(resolve(ROOT, file), { throwIfNoEntry: false })?.ctimeMs
  // A timeline runs in a copy of the checkout, and git says which edits are the reader's.
  const files = listCheckout(ROOT).filter(Boolean)
  const gitDir = git(ROOT, ['rev-parse', '--git-common-dir'])?.trim()
  const options = { absolute: true, ignore: 'objects' }
  if (gitDir) files.push(...globSync('**', { ...options, cwd: resolve(ROOT, gitDir) }))
  return files.map((file) => `${file} ${changedAt(file)}`).join('\n')
}

/** Uses a separate process, because the reader's code may do anything. */
async function generate(path: string): Promise<Files> {
  const outDir = mkdtempSync(join(tmpdir(), 'raft-page-'))
  const cancelCleanup = onExit(() => removeIfPossible(outDir))
  try {
    const args = ['--import', 'tsx', 'scripts/site/preview.ts', path, outDir]
    await promisify(execFile)(process.execPath, args, { cwd: ROOT, timeout: TIMEOUT_MS })
    const read = (name: string) => readFileSync(join(outDir, name), 'utf8')
    return new Map(listFolder(outDir).map((name) => [name, read(name)]))
  } finally {
    cancelCleanup()
    removeIfPossible(outDir)
  }
}

function describeFailure(error: Error & { killed?: boolean; stderr?: string }): string {
  const advice =
    'If you have edited the code, `git status` shows where. Fix or undo the edit, and then ' +
    'reload this page.'
  if (error.killed)
    return explanationPage(`This run did not end within ${TIMEOUT_MS / 1000} s`, advice)
  const output = stripVTControlCharacters(error.stderr || error.message)
  const withoutStack = output.replace(/^\s+at .*\n/gm, '').trim()
  return explanationPage('This page could not be generated', advice, withoutStack)
}
