/**
 * The HTTP API of the key/value service, following RFC 9110. It translates a request
 * into an operation, and the service's outcome into a status code.
 *
 *   done      200, 201, or 304, 404, 412, 413: executed, with this result;
 *             409, 410: not executed, because it arrived too late
 *   not done  307 to the leader, or 503 with Retry-After: safe to retry;
 *             409: retrying won't help
 *   unknown   504: may have been executed, or may be later
 *
 * The app is a function from a request to its reply; listen.ts binds it to a socket.
 */
import type { ServedPart } from '../part.ts'
import { LogFeed } from './feed.ts'
import type { Metrics } from './metrics.ts'
import { type OriginAllowlist, withOriginCheck } from './origin.ts'
import { type Credentials, proxyForPages } from './proxy.ts'
import {
  errorReply,
  eventStreamReply,
  type Handler,
  type Handlers,
  type HttpAddressLookup,
  type HttpApp,
  jsonReply,
  ndjsonReply,
  RETRY_AFTER,
  type Routes,
} from './reply.ts'
import { HttpError, parseTarget, type RequestContext } from './request.ts'
import { storeRoutes } from './store-routes.ts'

/** Each client that streams the log costs memory and CPU time. */
const MAX_LOG_READERS = 32

/** What the HTTP API needs from the server process: status and operator controls. */
export interface ServerControls {
  readonly httpOf: HttpAddressLookup
  status(): object
  /** The changes applied since the server started, in order. */
  applied(): Iterable<object>
  /** Calls `onLine` for each test log line. Returns a function that unsubscribes. */
  follow(onLine: (line: string) => void): () => void
  /** Milliseconds since the last contact with the leader, or null if none is known. */
  leaderHeardMsAgo(): number | null
  /** Why the server shouldn't receive requests now, or null if it's ready. */
  whyNotReady(): string | null
  /** Isolates the server from its peers, or reconnects it. */
  setBlocked(isBlocked: boolean): void
  /** @returns the snapshot's last index, or null if the server stops first. */
  takeSnapshot(): Promise<number | null>
}

export interface HttpOptions<Service> {
  readonly part: ServedPart<Service>
  readonly service: Service
  readonly node: ServerControls
  readonly metrics: Metrics
  readonly allowed: OriginAllowlist
  /** With TLS, for proxying the requests of web pages to the leader. */
  readonly credentials?: () => Credentials
  /** More routes, or more methods for the usual ones. */
  readonly routes?: Routes
  /** Runs before a route is chosen. @throws HttpError */
  readonly rewritePath?: (path: string) => string
}

export function createApp<Service>(options: HttpOptions<Service>): HttpApp {
  const { part, service, node, metrics, rewritePath } = options
  const { kv, HAS: has } = part
  const routes = new Map(
    Object.entries({
      ...storeRoutes({ store: part.storeOf(service), has, node, metrics }),
      ...(has.snapshots && snapshotRoutes(node)),
      ...operatorRoutes(node, metrics),
    }),
  )
  for (const [path, handlers] of Object.entries(options.routes ?? {}))
    routes.set(path, { ...handlers, ...routes.get(path) })
  const app: HttpApp = async (incoming, outgoing) => {
    const call = { incoming, outgoing, kv, ...parseTarget(incoming) }
    try {
      if (rewritePath) call.path = rewritePath(call.path)
      const { path } = call
      const routePrefix = path.slice(0, path.indexOf('/', 1) + 1)
      return await findHandler(routes.get(path) ?? routes.get(routePrefix), call)(call)
    } catch (error) {
      if (error instanceof HttpError) return errorReply(error.status, error.message)
      if (error instanceof kv.ImpossibleOperation) return errorReply(400, error.message)
      throw error
    }
  }
  return withOriginCheck(
    options.allowed,
    proxyForPages(app, kv.MAX_VALUE_BYTES, options.credentials),
  )
}

function snapshotRoutes(node: ServerControls): Routes {
  return {
    '/snapshot': {
      async POST() {
        const lastIncludedIndex = await node.takeSnapshot()
        if (lastIncludedIndex === null)
          return errorReply(503, 'this server is shutting down')
        return jsonReply(200, { lastIncludedIndex })
      },
    },
  }
}

/** Routes for monitoring and controlling the process. */
function operatorRoutes(node: ServerControls, metrics: Metrics): Routes {
  const setBlocked = (isBlocked: boolean) => {
    node.setBlocked(isBlocked)
    return jsonReply(200, { blocked: isBlocked })
  }
  const feed = new LogFeed(node.follow)
  return {
    '/status': { GET: () => jsonReply(200, node.status()) },
    '/ready': {
      GET() {
        const reason = node.whyNotReady()
        return reason === null
          ? jsonReply(200, { ready: true })
          : errorReply(503, reason, RETRY_AFTER)
      },
    },
    '/applied': { GET: () => ndjsonReply(node.applied()) },
    '/log': {
      GET({ incoming }) {
        if (incoming.method === 'HEAD') return eventStreamReply(null)
        if (feed.size < MAX_LOG_READERS) return eventStreamReply(feed.open())
        return errorReply(
          503,
          `too many clients are streaming the log (${feed.size})`,
          RETRY_AFTER,
        )
      },
    },
    '/metrics': { GET: () => metrics.reply() },
    '/block': { POST: () => setBlocked(true) },
    '/unblock': { POST: () => setBlocked(false) },
  }
}

/** HEAD uses the GET handler, and OPTIONS lists the allowed methods. */
function findHandler(
  handlers: Handlers | undefined,
  { incoming, path }: RequestContext,
): Handler {
  if (!handlers) return () => errorReply(404, `no such path: ${path}`)
  const { method = '' } = incoming
  const handler = handlers[method === 'HEAD' ? 'GET' : method]
  if (handler) return handler
  const methods = Object.keys(handlers)
  const Allow = [...methods, ...(handlers.GET ? ['HEAD'] : []), 'OPTIONS'].join(', ')
  const headers = { Allow }
  if (method === 'OPTIONS') return () => ({ status: 204, headers, body: null })
  return () =>
    errorReply(405, `${method} is not allowed for ${path}; use ${Allow}`, headers)
}
