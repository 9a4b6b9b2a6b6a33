/** Part 7's additions to the HTTP API: membership, backups and authentication. */
import { Readable } from 'node:stream'
import * as part from '../../../../part7/src/api.ts'
import type { Answer, KeyValueService } from '../../../../part7/src/service.ts'
import { authenticate } from '../../http/auth.ts'
import { createApp, type HttpOptions, type ServerControls } from '../../http/http.ts'
import {
  errorReply,
  failureToReply,
  fileReply,
  type HttpApp,
  jsonReply,
  type Reply,
  type Routes,
} from '../../http/reply.ts'
import {
  HttpError,
  orBadRequest,
  parseQuery,
  parseServerId,
  type RequestContext,
  readJsonObject,
} from '../../http/request.ts'
import { parseMemberJson } from '../../members.ts'
import type { Membership, MembershipResponse } from '../cluster/membership.ts'
import { forwardingPrefix } from '../embedding.ts'

export interface ClusterHttpOptions
  extends Omit<HttpOptions<KeyValueService>, 'part' | 'routes' | 'rewritePath'> {
  readonly membership: Membership
  readonly node: ServerControls & {
    /** Streams a snapshot of all applied entries. Null if the server stops first. */
    openSnapshot(): Promise<Readable | null>
  }
  /** Bearer tokens for clients without a certificate. Omit to disable authentication. */
  readonly tokens?: () => readonly string[]
  /** For an embedded server: its cluster ID. Only that cluster may use the store. */
  readonly reservedFor?: () => string | null
}

export function createClusterApp(options: ClusterHttpOptions): HttpApp {
  const { allowed, tokens, reservedFor, membership } = options
  const app = createApp({
    ...options,
    part,
    routes: { ...backupRoutes(options), ...membershipRoutes(options) },
    ...(reservedFor && { rewritePath: (path) => embeddedPath(path, reservedFor()) }),
  })
  const cluster = () => membership.view().cluster
  return tokens ? authenticate(tokens, cluster, allowed, app) : app
}

/** Unwraps a forwarded request's path. @throws HttpError for other uses of the store. */
function embeddedPath(path: string, cluster: string | null): string {
  const prefix = cluster && forwardingPrefix(cluster)
  if (prefix && path.startsWith(`${prefix}/`)) return path.slice(prefix.length)
  if (!/^\/(kv|sessions|operations|applied)(\/|$)/.test(path)) return path
  throw new HttpError(
    403,
    "this server runs a program's own state machine, not the key/value store; " +
      'use submit and read in that program',
  )
}

function backupRoutes({ service, node }: ClusterHttpOptions): Routes {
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
  return { '/snapshot': { GET: backUp } }
}

/** Requests about the members of the cluster and its leader. */
function membershipRoutes({ membership, node }: ClusterHttpOptions): Routes {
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
