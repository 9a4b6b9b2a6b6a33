/** Finds the method that handles an RPC, or says what test/lab.ts is missing. */
import { operationIn } from '../../base/testlog/command.ts'
import type { Rpc } from '../../base/testlog/event.ts'
import { capitalize } from '../../base/testlog/text.ts'
import type { Part, Server } from './part.ts'
import { missingPeerMethod } from './peer.ts'
import { framesOf, SetupError } from './setup-error.ts'

/** An RPC handler. It returns the reply or a promise of it, or calls `onReply`. */
type Handler = (args: unknown, onReply: (reply: unknown) => void) => unknown

/**
 * Passes a request to a server's handler. @returns what the handler returns.
 *
 * @throws SetupError if there is none.
 */
export function handleRequest<S extends Server>(
  part: Part<S>,
  server: S,
  method: string,
  args: unknown,
  onReply: (reply: unknown) => void,
): unknown {
  const name =
    part.rpcs[method] ?? part.clients?.rpcs[method] ?? addedHandler(part, args)
  // A peer has no stub for an unlisted RPC, so only a client can send one.
  if (name === undefined) {
    throw new SetupError(
      `a client sent the RPC ${method}, which is missing from clients.rpcs in ` +
        `test/lab.ts; add ${method}: 'serve' there`,
    )
  }
  const owner = ownerOf(part, server, name)
  if (owner) return (owner[name] as Handler)(args, onReply)
  const [list, place] =
    method in part.rpcs ? ['rpcs', ' in src/raft.ts'] : ['clients.rpcs', '']
  throw new SetupError(
    `${list} in test/lab.ts says that the method ${name} handles the RPC ${method}, ` +
      `but the server has no such method; write it${place}, or correct the name`,
  )
}

/** An operation that a reader has added goes where the first of ours does. */
function addedHandler<S extends Server>(
  part: Part<S>,
  args: unknown,
): string | undefined {
  const isOperation = operationIn(args as Rpc['args'])
  return isOperation ? Object.values(part.clients?.rpcs ?? {})[0] : undefined
}

/** Null unless this error comes from sending an RPC that has a handler, but isn't listed. */
export function asUnlistedRpc<S extends Server>(
  part: Part<S>,
  server: S,
  error: unknown,
): SetupError | null {
  const name = missingPeerMethod(error)
  if (name === null || !ownerOf(part, server, name)) return null
  return new SetupError(
    `a server called ${name} on a peer, but rpcs in test/lab.ts doesn't list that RPC; ` +
      `add ${capitalize(name)}: '${name}' there`,
    framesOf(error).slice(0, 1),
  )
}

type Methods = Readonly<Record<string, unknown>>

function ownerOf<S extends Server>(
  part: Part<S>,
  server: S,
  name: string,
): Methods | null {
  const own = server as unknown as Methods
  if (typeof own[name] === 'function') return own
  const consensus = part.consensus?.(server) as Methods | undefined
  return typeof consensus?.[name] === 'function' ? consensus : null
}
