/**
 * The HTTP API of the key/value service, following RFC 9110. It translates a request
 * into an operation, and the service's outcome into a status code.
 *
 *   done      200, or 304, 404, 412, 413: executed, with this result
 *   not done  307 to the leader, or 503 with Retry-After: safe to retry
 *   unknown   504: may have been executed, or may be later
 *
 * The app is a function from a request to its reply; listen.ts binds it to a socket.
 */
import { ImpossibleOperation, type Operation, type Read } from '../../kv.ts'
import type { KeyValueService } from '../../service.ts'
import { LogFeed } from './feed.ts'
import type { Metrics } from './metrics.ts'
import { type OriginAllowlist, withOriginCheck } from './origin.ts'
import { proxyForPages } from './proxy.ts'
import {
  errorReply,
  eventStreamReply,
  type HttpApp,
  jsonReply,
  ndjsonReply,
  outcomeToReply,
  type Reply,
  resultToReply,
} from './reply.ts'
import {
  HttpError,
  parseCondition,
  parseKey,
  parseLimit,
  parseQuery,
  parseTarget,
  type RequestContext,
  readBody,
} from './request.ts'

/** What the HTTP API needs from the server process: status and operator controls. */
export interface ServerControls {
  /** Each server's HTTP address (host:port), keyed by ID. */
  readonly addresses: ReadonlyMap<number, string>
  status(): object
  /** The changes applied since the server started, in order. */
  applied(): Iterable<object>
  /** Calls `onLine` for each test log line. Returns a function that unsubscribes. */
  follow(onLine: (line: string) => void): () => void
  /** Isolates the server from its peers, or reconnects it. */
  setBlocked(isBlocked: boolean): void
}

export interface HttpOptions {
  readonly service: KeyValueService
  readonly node: ServerControls
  readonly metrics: Metrics
  readonly allowed: OriginAllowlist
}

type Handler = (call: RequestContext) => Reply | Promise<Reply>

/** Keyed by HTTP method. */
type Handlers = Readonly<Record<string, Handler>>

/** Keyed by path. A path that ends with a slash matches as a prefix. */
type Routes = Readonly<Record<string, Handlers>>

export function createApp(options: HttpOptions): HttpApp {
  const routes = new Map(
    Object.entries({ ...storeRoutes(options), ...operatorRoutes(options) }),
  )
  const app: HttpApp = async (incoming, outgoing) => {
    const call = { incoming, outgoing, ...parseTarget(incoming) }
    const { path } = call
    const routePrefix = path.slice(0, path.indexOf('/', 1) + 1)
    try {
      return await findHandler(routes.get(path) ?? routes.get(routePrefix), call)(call)
    } catch (error) {
      if (error instanceof HttpError) return errorReply(error.status, error.message)
      if (error instanceof ImpossibleOperation) return errorReply(400, error.message)
      throw error
    }
  }
  return withOriginCheck(options.allowed, proxyForPages(app))
}

function storeRoutes({ service, node, metrics }: HttpOptions): Routes {
  const execute = (call: RequestContext, operation: Operation): Promise<Reply> => {
    const stopTimer = metrics.start(operation.op)
    return new Promise((resolve) => {
      const cancel = service.request(operation, (response) => {
        stopTimer(response.outcome)
        resolve(outcomeToReply(call, operation, response, node.addresses))
      })
      // 'close' also fires after the reply, when canceling is a no-op.
      call.outgoing.once('close', cancel)
    })
  }
  const read = (call: RequestContext, operation: Read, consistency = 'linearizable') => {
    if (consistency === 'linearizable') return execute(call, operation)
    if (consistency !== 'stale') {
      throw new HttpError(400, 'consistency must be linearizable or stale')
    }
    return resultToReply(call, operation, service.readStale(operation))
  }
  const writeHandler = (op: 'put' | 'append') => async (call: RequestContext) => {
    parseQuery(call, [])
    // With `Expect: 100-continue`, redirect the client before it sends the body.
    const rejection = call.incoming.headers.expect ? service.readRejection() : null
    if (rejection)
      return outcomeToReply(
        call,
        { op, key: parseKey(call), value: '' },
        rejection,
        node.addresses,
      )
    const value = await readBody(call)
    return execute(call, { op, key: parseKey(call), value, ...parseCondition(call) })
  }
  return {
    '/kv': {
      GET(call) {
        const query = parseQuery(call, ['prefix', 'limit', 'consistency'])
        const { prefix = '', limit, consistency } = query
        return read(call, { op: 'list', prefix, ...parseLimit(limit) }, consistency)
      },
    },
    '/kv/': {
      GET(call) {
        const { consistency } = parseQuery(call, ['consistency'])
        // Reject a malformed condition regardless of the key's value.
        parseCondition(call)
        return read(call, { op: 'get', key: parseKey(call) }, consistency)
      },
      PUT: writeHandler('put'),
      POST: writeHandler('append'),
      DELETE(call) {
        parseQuery(call, [])
        return execute(call, {
          op: 'delete',
          key: parseKey(call),
          ...parseCondition(call),
        })
      },
    },
  }
}

/** Routes for monitoring and controlling the process. */
function operatorRoutes({ node, metrics }: HttpOptions): Routes {
  const setBlocked = (isBlocked: boolean) => {
    node.setBlocked(isBlocked)
    return jsonReply(200, { blocked: isBlocked })
  }
  const feed = new LogFeed(node.follow)
  return {
    '/status': { GET: () => jsonReply(200, node.status()) },
    '/applied': { GET: () => ndjsonReply(node.applied()) },
    '/log': {
      GET: ({ incoming }) =>
        eventStreamReply(incoming.method === 'HEAD' ? null : feed.open()),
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
