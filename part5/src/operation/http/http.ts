/**
 * The HTTP API of the key/value service, following RFC 9110. It translates a request
 * into an operation, and the service's outcome into a status code.
 *
 *   done      200, 201, or 304, 404, 412, 413: executed, with this result;
 *             409, 410: not executed, because it arrived too late
 *   not done  307 to the leader, or 503 with Retry-After: safe to retry
 *   unknown   504: may have been executed, or may be later
 *
 * The app is a function from a request to its reply; listen.ts binds it to a socket.
 */
import { ImpossibleOperation, isRead, type Read } from '../../kv.ts'
import type { Answer, Consistency, KeyValueService } from '../../service.ts'
import type { Request } from '../../sessions.ts'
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
  stalenessHeaders,
} from './reply.ts'
import {
  HttpError,
  parseClientId,
  parseCondition,
  parseConsistency,
  parseIdempotencyKey,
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
  /** Milliseconds since the last contact with the leader, or null if none is known. */
  leaderHeardMsAgo(): number | null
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
  const execute = (
    call: RequestContext,
    operation: Request | Read,
    consistency: Consistency = 'linearizable',
  ): Promise<Reply> => {
    const stopTimer = metrics.start(operation.op)
    return new Promise((resolve) => {
      const sendResponse = (response: Answer) => {
        stopTimer(response.outcome)
        resolve(outcomeToReply(call, operation, response, node.addresses))
      }
      const cancel = isRead(operation)
        ? service.read(operation, consistency, sendResponse)
        : service.request(operation, sendResponse)
      // 'close' also fires after the reply, when canceling is a no-op.
      call.outgoing.once('close', cancel)
    })
  }
  const read = (
    call: RequestContext,
    operation: Read,
    consistencyName: string | undefined,
  ) => {
    const consistency = parseConsistency(consistencyName)
    if (consistency === 'stale') return readStale(call, operation)
    return execute(call, operation, consistency)
  }
  const readStale = (call: RequestContext, operation: Read): Reply => {
    const { result, lastApplied } = service.readStale(operation)
    const { headers, ...reply } = resultToReply(call, operation, result)
    return {
      ...reply,
      headers: { ...headers, ...stalenessHeaders(lastApplied, node.leaderHeardMsAgo()) },
    }
  }
  const writeHandler = (op: 'put' | 'append') => async (call: RequestContext) => {
    parseQuery(call, [])
    // With `Expect: 100-continue`, redirect the client before it sends the body.
    const rejection = call.incoming.headers.expect
      ? service.readRejection('linearizable')
      : null
    if (rejection)
      return outcomeToReply(
        call,
        { op, key: parseKey(call), value: '' },
        rejection,
        node.addresses,
      )
    const value = await readBody(call)
    const key = parseKey(call)
    const session = parseIdempotencyKey(call)
    return execute(call, { op, key, value, session, ...parseCondition(call) })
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
        const condition = parseCondition(call)
        const key = parseKey(call)
        const session = parseIdempotencyKey(call)
        return execute(call, { op: 'delete', key, session, ...condition })
      },
    },
    '/sessions': { POST: (call) => execute(call, { op: 'register' }) },
    '/sessions/': {
      POST: (call) => execute(call, { op: 'keep', client: parseClientId(call) }),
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
