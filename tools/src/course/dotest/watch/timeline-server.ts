/** Serves the live timeline for `--watch`. */
import { readFile } from 'node:fs/promises'
import { dirname, extname, join, relative, sep } from 'node:path'
import { Hono } from 'hono'
import { streamSSE } from 'hono/streaming'
import { writableFolder } from '../../../base/cli/files/writable.ts'
import { slashed } from '../../../base/cli/platform.ts'
import { PrivateWebServer } from '../../../base/cli/private-web-server.ts'
import { withLiveReload } from '../../../visualizer/write/page.ts'

/** The pages, and the chapters that they link to. */
const SERVED_PATH = /^(?:timelines|docs)\/(?:[^/]+\/)*[^/]+\.(?:html|md)$/

export interface TimelineServer {
  /** Makes open pages show the new run. */
  notifyNewRun(): void
  /** A file's URL. Relative links work the same way as on disk. */
  urlFor(file: string): string
  close(): void
}

/** @param root the repository's folder. */
export async function startTimelineServer(root: string): Promise<TimelineServer> {
  const outputRoot = dirname(writableFolder('timelines', root))
  let runCount = 0
  /** Pages that wait for the next run. */
  const waiters = new Set<() => void>()
  const app = new Hono()
  app.get('/:token/after/:run{[0-9]+}', (c) =>
    streamSSE(c, async (stream) => {
      const isLatest = runCount <= Number(c.req.param('run'))
      if (isLatest) await new Promise<void>((resolve) => waiters.add(resolve))
      await stream.writeSSE({ data: `${runCount}` })
    }),
  )
  app.get('/:token/:path{.+}', (c) => {
    const { token, path } = c.req.param()
    return serveFile(
      path.startsWith('docs/') ? root : outputRoot,
      slashed(path),
      `/${token}/after/${runCount}`,
    )
  })
  const web = await PrivateWebServer.start(app)
  return {
    notifyNewRun() {
      runCount += 1
      for (const notify of waiters) notify()
      waiters.clear()
    },
    urlFor: (file) => {
      const names = relative(outputRoot, file).split(sep)
      return web.address + names.map(encodeURIComponent).join('/')
    },
    close: () => web.close(),
  }
}

async function serveFile(
  root: string,
  path: string,
  updatesUrl: string,
): Promise<Response> {
  const isServed = SERVED_PATH.test(path) && !path.split('/').includes('..')
  const text = isServed
    ? await readFile(join(root, path), 'utf8').catch(() => null)
    : null
  if (text === null) return new Response('There is no such file.', { status: 404 })
  const isPage = extname(path) === '.html'
  const type = isPage ? 'text/html' : 'text/plain'
  const headers = { 'Content-Type': `${type}; charset=utf-8` }
  return new Response(isPage ? withLiveReload(text, updatesUrl) : text, { headers })
}
