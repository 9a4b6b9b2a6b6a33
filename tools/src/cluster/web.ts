/** Serves the cluster page and its API. */
import { readFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { HttpBindings } from '@hono/node-server'
import Handlebars from 'handlebars'
import { type Context, Hono } from 'hono'
import { HTTPException } from 'hono/http-exception'
import { streamSSE } from 'hono/streaming'
import { z } from 'zod'
import { isSystemError, UsageError } from '../cli/exit.ts'
import { PrivateWeb } from '../cli/web.ts'
import type { Cluster } from '../processes/cluster.ts'
import { loadAssets, type PageKind } from '../viz/write/assets.ts'
import { digestsOf } from '../viz/write/page.ts'
import type { Watch } from './watch.ts'

const PAGE: PageKind = {
  name: 'cluster',
  folder: join(import.meta.dirname, 'page'),
  entries: ['main.ts', 'style.css'],
}

/** How often to send the cluster's state to the page. */
const TELL_MS = 250
/** Enough for any value that the page sends. */
const MOST_BODY_BYTES = 1024 * 1024
/** Applies to keys and values. The service enforces lower limits of its own. */
const MOST_CHARACTERS = 512 * 1024

const server = z.number().int().min(0)
const act = z.discriminatedUnion('act', [
  z.object({ act: z.enum(['kill', 'restart', 'stop', 'continue']), server }),
  z.object({ act: z.enum(['block', 'unblock']), server }),
  z.object({ act: z.literal('add') }),
  z.object({ act: z.enum(['remove', 'lead']), server }),
  z.object({ act: z.enum(['cut', 'mend', 'slow', 'fast']), from: server, to: server }),
  z.object({ act: z.literal('heal') }),
  z.object({ act: z.literal('chaos'), on: z.boolean() }),
])
type Act = z.infer<typeof act>

const question = z.object({
  op: z.enum(['get', 'put', 'append', 'delete']),
  key: z.string().max(MOST_CHARACTERS),
  value: z.string().max(MOST_CHARACTERS).optional(),
  server: server.nullable(),
})

const SLOW_MS = 200

/** @param saveDir the directory in which the monitor saves runs. */
export function startWeb(
  watch: Watch,
  savedIn: string,
  port?: number,
): Promise<PrivateWeb> {
  const app = new Hono()
  app.onError((error, c) => {
    if (error instanceof HTTPException)
      return c.json({ error: error.message }, error.status)
    if (!(error instanceof UsageError) && !isSystemError(error)) throw error
    return c.json({ error: error.message }, 409)
  })
  app.get('/:token/', () => pageFor(watch))
  app.get('/:token/seen', (c) =>
    streamSSE(c, async (stream) => {
      while (!stream.aborted) {
        await stream.writeSSE({ data: JSON.stringify(watch.seen) })
        await stream.sleep(TELL_MS)
      }
    }),
  )
  app.get('/:token/timeline', () => timelineOf(watch))
  app.post('/:token/act', async (c) => {
    const asked = act.safeParse(await bodyOf(c))
    if (!asked.success) return c.json({ error: 'unknown action' }, 400)
    const problem = await carryOut(watch, asked.data)
    return problem === null ? c.json({}) : c.json({ error: problem }, 409)
  })
  app.post('/:token/ask', async (c) => {
    const asked = question.safeParse(await bodyOf(c))
    if (!asked.success) return c.json({ error: 'invalid operation' }, 400)
    const { server: startsAt, op, key, value } = asked.data
    const isRead = op === 'get' || op === 'delete'
    const operation = { op, key, ...(!isRead && { value: value ?? '' }) }
    return c.json(await watch.ask(operation, startsAt))
  })
  app.post('/:token/save', async (c) => c.json(await watch.save()))
  app.get('/:token/:folder{saved-[0-9]+}/:file{[A-Za-z0-9._-]+}', async (c) => {
    const { folder, file } = c.req.param()
    return savedFile(join(savedIn, folder, file))
  })
  return PrivateWeb.start(app, port)
}

async function pageFor(watch: Watch): Promise<Response> {
  const assets = await loadAssets(PAGE)
  const { script, style } = digestsOf(assets)
  const policy = [
    "default-src 'none'",
    `script-src ${script}`,
    `style-src ${style}`,
    "connect-src 'self'",
    'img-src data:',
    'font-src data:',
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ')
  const file = join(import.meta.dirname, 'page.hbs')
  const template = Handlebars.compile(readFileSync(file, 'utf8'))
  return new Response(template({ ...assets, part: watch.seen.part }), {
    headers: {
      'Content-Type': 'text/html; charset=utf-8',
      'Content-Security-Policy': policy,
    },
  })
}

/** @returns null if truncated or not JSON. @throws HTTPException if too long. */
async function bodyOf(c: Context): Promise<unknown> {
  const { incoming }: HttpBindings = c.env
  const pieces: Buffer[] = []
  let length = 0
  try {
    // Destroying the request would close the connection before we can respond.
    for await (const piece of incoming.iterator({ destroyOnReturn: false })) {
      length += piece.length
      if (length > MOST_BODY_BYTES) break
      pieces.push(piece)
    }
    if (length <= MOST_BODY_BYTES) return JSON.parse(Buffer.concat(pieces).toString())
  } catch {
    return null
  }
  const message = `request too long (limit ${MOST_BODY_BYTES} bytes)`
  throw new HTTPException(413, { message })
}

/** The body is a 4-byte length, the timeline data, and then the raw log lines. */
function timelineOf({ window }: Watch): Response {
  const { data, lines } = window.data()
  const length = Buffer.alloc(4)
  length.writeUInt32LE(data.length)
  return new Response(Buffer.concat([length, data, lines]), {
    headers: { 'Content-Type': 'application/octet-stream' },
  })
}

/** @returns an error message, or null on success. */
async function carryOut(watch: Watch, asked: Act): Promise<string | null> {
  const { cluster } = watch
  if (asked.act === 'chaos') {
    watch.setChaos(asked.on)
    return null
  }
  if (asked.act === 'heal') {
    await cluster.faults.heal()
    return null
  }
  const isChange = asked.act === 'add' || asked.act === 'remove' || asked.act === 'lead'
  if (isChange && !watch.hasMembers)
    return `${cluster.part} does not support membership changes`
  if (asked.act === 'add') return watch.add()
  const places = 'server' in asked ? [asked.server] : [asked.from, asked.to]
  if (!places.every((id) => cluster.ids.includes(id))) return 'unknown server'
  if ('server' in asked) return actOnServer(cluster, asked)
  const { from, to } = asked
  if (from === to) return 'a server has no link to itself'
  if (asked.act === 'cut') cluster.faults.cut({ from, to })
  if (asked.act === 'mend') cluster.faults.restore({ from, to })
  if (asked.act === 'slow') cluster.faults.delay({ from, to }, SLOW_MS)
  if (asked.act === 'fast') cluster.faults.delay({ from, to }, 0)
  return null
}

async function actOnServer(
  cluster: Cluster,
  { act, server }: Extract<Act, { server: number }>,
): Promise<string | null> {
  const silent = `server ${server} is not responding`
  switch (act) {
    case 'kill':
      await cluster.kill(server)
      return null
    case 'restart':
      cluster.launch(server)
      return null
    case 'stop':
      cluster.standStill(server)
      return null
    case 'continue':
      cluster.resume(server)
      return null
    case 'block':
      return (await cluster.faults.block(server)) ? null : silent
    case 'unblock':
      return (await cluster.faults.unblock(server)) ? null : silent
    case 'remove':
      return cluster.admin.remove(server)
    case 'lead':
      return cluster.admin.transferLeadership(server)
  }
}

async function savedFile(file: string): Promise<Response> {
  try {
    const type = file.endsWith('.html') ? 'text/html' : 'text/plain'
    const headers = { 'Content-Type': `${type}; charset=utf-8` }
    return new Response(await readFile(file), { headers })
  } catch {
    return new Response('File not found.', { status: 404 })
  }
}
