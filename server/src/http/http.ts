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
import { Readable } from 'node:stream'
import { ImpossibleOperation, isRead, type Read } from '../../../part7/src/kv.ts'
import type { Answer, Consistency, KeyValueService } from '../../../part7/src/service.ts'
import type { Request } from '../../../part7/src/sessions.ts'
import { parseMemberJson } from '../members.ts'
import type { Membership, MembershipResponse } from '../part7/cluster/membership.ts'
import { forwardingPrefix } from '../part7/embedding.ts'
import { authenticate } from './auth.ts'
import { LogFeed } from './feed.ts'
import type { Metrics } from './metrics.ts'
import { type OriginAllowlist, withOriginCheck } from './origin.ts'
import { type Credentials, proxyForPages } from './proxy.ts'
import {
  errorReply,
  eventStreamReply,
  failureToReply,
  fileReply,
  type HttpAddressLookup,
  type HttpApp,
  jsonReply,
  ndjsonReply,
  outcomeToReply,
  RETRY_AFTER,
  type Reply,
  resultToReply,
  stalenessHeaders,
} from './reply.ts'
import {
  HttpError,
  orBadRequest,
  parseClientId,
  parseCondition,
  parseConsistency,
  parseIdempotencyKey,
  parseKey,
  parseLimit,
  parseQuery,
  parseServerId,
  parseTarget,
  type RequestContext,
  readBody,
  readJsonObject,
} from './request.ts'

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
  /** Streams a snapshot of all applied entries. Null if the server stops first. */
  openSnapshot(): Promise<Readable | null>
}

export interface HttpOptions {
  readonly service: KeyValueService
  readonly membership: Membership
  readonly node: ServerControls
  readonly metrics: Metrics
  readonly allowed: OriginAllowlist
  /** Bearer tokens for clients without a certificate. Omit to disable authentication. */
  readonly tokens?: () => readonly string[]
  /** With TLS, for proxying the requests of web pages to the leader. */
  readonly credentials?: () => Credentials
  /** For an embedded server: its cluster ID. Only that cluster may use the store. */
  readonly reservedFor?: () => string | null
}

type Handler = (call: RequestContext) => Reply | Promise<Reply>

/** Keyed by HTTP method. */
type Handlers = Readonly<Record<string, Handler>>

/** Keyed by path. A path that ends with a slash matches as a prefix. */
type Routes = Readonly<Record<string, Handlers>>

export function createApp(options: HttpOptions): HttpApp {
  const { allowed, tokens, reservedFor, membership } = options
  const routes = new Map(
    Object.entries({
      ...storeRoutes(options),
      ...snapshotRoutes(options),
      ...membershipRoutes(options),
      ...operatorRoutes(options),
    }),
  )
  const app: HttpApp = async (incoming, outgoing) => {
    const call = { incoming, outgoing, ...parseTarget(incoming) }
    try {
      if (reservedFor) call.path = embeddedPath(call.path, reservedFor())
      const { path } = call
      const routePrefix = path.slice(0, path.indexOf('/', 1) + 1)
      return await findHandler(routes.get(path) ?? routes.get(routePrefix), call)(call)
    } catch (error) {
      if (error instanceof HttpError) return errorReply(error.status, error.message)
      if (error instanceof ImpossibleOperation) return errorReply(400, error.message)
      throw error
    }
  }
  const guardedApp = withOriginCheck(allowed, proxyForPages(app, options.credentials))
  const cluster = () => membership.view().cluster
  return tokens ? authenticate(tokens, cluster, allowed, guardedApp) : guardedApp
}

/** Unwraps a forwarded request's path. @throws HttpError for other uses of the store. */
function embeddedPath(path: string, cluster: string | null): string {
  const prefix = cluster && forwardingPrefix(cluster)
  if (prefix && path.startsWith(`${prefix}/`)) return path.slice(prefix.length)
  if (!/^\/(kv|sessions|applied)(\/|$)/.test(path)) return path
  throw new HttpError(
    403,
    "this server runs a program's own state machine, not the key/value store; " +
      'use submit and read in that program',
  )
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
        resolve(outcomeToReply(call, operation, response, node.httpOf))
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
        node.httpOf,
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

function snapshotRoutes({ service, node }: HttpOptions): Routes {
  const backUp = async (call: RequestContext): Promise<Reply> => {
    parseQuery(call, [])
    // Once this read returns, the server has applied every earlier write.
    const response = await new Promise<Answer>((resolve) => {
      const cancel = service.read(
        { op: 'list', prefix: '', limit: 1 },
        'follower',
        resolve,
      )
      call.outgoing.once('close', cancel)
    })
    if (response.outcome !== 'done') return failureToReply(call, response, node.httpOf)
    // The file closes when it's read to the end, which never happens for HEAD.
    const isHead = call.incoming.method === 'HEAD'
    const body = isHead ? Readable.from([]) : await node.openSnapshot()
    return body === null
      ? errorReply(503, 'this server is shutting down')
      : fileReply(body)
  }
  return {
    '/snapshot': {
      GET: backUp,
      async POST() {
        const lastIncludedIndex = await node.takeSnapshot()
        if (lastIncludedIndex === null)
          return errorReply(503, 'this server is shutting down')
        return jsonReply(200, { lastIncludedIndex })
      },
    },
  }
}

/** Requests about the members of the cluster and its leader. */
function membershipRoutes({ membership, node }: HttpOptions): Routes {
  const getMembers = (call: RequestContext) => {
    parseQuery(call, [])
    return jsonReply(200, membership.view())
  }
  const replyWhenDecided = (
    call: RequestContext,
    submit: (sendResponse: (response: MembershipResponse) => void) => () => void,
  ): Promise<Reply> => {
    return new Promise((resolve) => {
      const cancel = submit((response) => {
        resolve(
          response.outcome === 'done'
            ? jsonReply(200, membership.view())
            : failureToReply(call, response, node.httpOf),
        )
      })
      call.outgoing.once('close', cancel)
    })
  }
  return {
    '/members': {
      GET: getMembers,
      async POST(call) {
        const body = await readJsonObject(call)
        const member = orBadRequest(() => parseMemberJson(body))
        const force = isForced(call)
        return replyWhenDecided(call, (sendResponse) =>
          membership.add(member, sendResponse, force),
        )
      },
    },
    '/members/': {
      DELETE(call) {
        const id = parseServerId(call.path.slice('/members/'.length))
        const force = isForced(call)
        return replyWhenDecided(call, (sendResponse) =>
          membership.remove(id, sendResponse, force),
        )
      },
    },
    '/transfer': {
      async POST(call) {
        const { to } = (await readJsonObject(call, {})) as { to?: unknown }
        const target = to === undefined || to === null ? null : parseServerId(to)
        parseQuery(call, [])
        return replyWhenDecided(call, (sendResponse) =>
          membership.transfer(target, sendResponse),
        )
      },
    },
  }
}

/** Whether a membership change skips the checks of the quorum and the new address. */
function isForced(call: RequestContext): boolean {
  const { force = 'false' } = parseQuery(call, ['force'])
  if (force === 'true' || force === 'false') return force === 'true'
  throw new HttpError(400, 'force must be true or false')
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
