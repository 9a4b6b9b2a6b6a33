/** The routes that reach the store: keys, sessions, and the operations that you add. */

import type { Features } from '../part.ts'
import {
  ADDED_PATH,
  type Answer,
  type AnyRequest,
  type Consistency,
  type Request,
  type Store,
} from '../protocol.ts'
import { parseAdded } from './added.ts'
import type { Metrics } from './metrics.ts'
import {
  failureToReply,
  type HttpAddressLookup,
  type Reply,
  type Routes,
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
  type RequestContext,
  readBody,
  readJsonObject,
} from './request.ts'

interface StoreOptions {
  readonly store: Store
  readonly has: Features
  readonly node: {
    readonly httpOf: HttpAddressLookup
    leaderHeardMsAgo(): number | null
  }
  readonly metrics: Metrics
}

export function storeRoutes(options: StoreOptions): Routes {
  const { has } = options
  const send = (call: RequestContext, request: Request, consistency?: string) =>
    execute(options, call, request, parseConsistency(has, consistency))
  const sessionOf = (call: RequestContext) =>
    has.sessions ? parseIdempotencyKey(call) : undefined
  const writeHandler = (op: 'put' | 'append') => async (call: RequestContext) => {
    parseQuery(call, [])
    const rejection = rejectBeforeBody(options, call)
    if (rejection) return rejection
    const value = await readBody(call)
    const key = parseKey(call)
    const session = sessionOf(call)
    return send(call, { op, key, value, session, ...parseCondition(call) })
  }
  const addedHandler = async (call: RequestContext) => {
    const consistency = parseConsistency(
      has,
      parseQuery(call, ['consistency']).consistency,
    )
    // Ignoring it would make a conditional write unconditional.
    if (parseCondition(call).if)
      throw new HttpError(400, 'put the condition in the body, not in a header')
    const rejection = consistency === 'linearizable' && rejectBeforeBody(options, call)
    if (rejection) return rejection
    const operation = parseAdded(await readJsonObject(call), call.kv.ADDED)
    if (call.kv.isRead(operation)) return execute(options, call, operation, consistency)
    const write = { ...operation, session: sessionOf(call) }
    return execute(options, call, write, 'linearizable')
  }
  const sessionRoutes: Routes = {
    '/sessions': { POST: (call) => send(call, { op: 'register' }) },
    '/sessions/': {
      POST: (call) => send(call, { op: 'keep', client: parseClientId(call) }),
    },
  }
  return {
    '/kv': {
      GET(call) {
        const query = parseQuery(call, ['prefix', 'limit', 'consistency'])
        const { prefix = '', limit, consistency } = query
        return send(call, { op: 'list', prefix, ...parseLimit(limit) }, consistency)
      },
    },
    '/kv/': {
      GET(call) {
        const { consistency } = parseQuery(call, ['consistency'])
        // Reject a malformed condition regardless of the key's value.
        parseCondition(call)
        return send(call, { op: 'get', key: parseKey(call) }, consistency)
      },
      PUT: writeHandler('put'),
      POST: writeHandler('append'),
      DELETE(call) {
        parseQuery(call, [])
        const condition = parseCondition(call)
        const key = parseKey(call)
        const session = sessionOf(call)
        return send(call, { op: 'delete', key, session, ...condition })
      },
    },
    [ADDED_PATH]: { POST: addedHandler },
    ...(has.sessions && sessionRoutes),
  }
}

/** With `Expect: 100-continue`, redirects the client before it sends the body. */
function rejectBeforeBody(
  { store, node }: StoreOptions,
  call: RequestContext,
): Reply | null {
  const rejection = call.incoming.headers.expect ? store.rejection() : null
  return rejection && failureToReply(call, rejection, node.httpOf)
}

/** @param consistency 'stale' only for a read. */
function execute(
  { store, node, metrics }: StoreOptions,
  call: RequestContext,
  request: AnyRequest,
  consistency: Consistency,
): Reply | Promise<Reply> {
  if (consistency === 'stale') {
    const { result, lastApplied } = store.readStale(request)
    const reply = resultToReply(call, request, result)
    if (lastApplied === undefined) return reply
    const staleness = stalenessHeaders(lastApplied, node.leaderHeardMsAgo())
    return { ...reply, headers: { ...reply.headers, ...staleness } }
  }
  const stopTimer = metrics.start(request.op)
  return new Promise((resolve, reject) => {
    const sendResponse = (response: Answer) => {
      stopTimer(response.outcome)
      if (response.outcome !== 'done')
        return resolve(failureToReply(call, response, node.httpOf))
      try {
        resolve(resultToReply(call, request, response.result))
      } catch (error) {
        // Raft is calling, and would stop the server over a result that can't be sent.
        reject(error)
      }
    }
    // 'close' also fires after the reply, when canceling is a no-op.
    call.outgoing.once('close', store.submit(request, sendResponse, consistency))
  })
}
