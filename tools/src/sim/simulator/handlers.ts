/** Finds the method that handles an RPC, or says what test/lab.ts is missing. */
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
  // An operation that a reader has added goes where the first one does.
  const clientRpcs = part.clients?.rpcs ?? {}
  const name =
    part.rpcs[method] ?? clientRpcs[method] ?? `${Object.values(clientRpcs)[0]}`
  const owner = ownerOf(part, server, name)
  if (owner) return (owner[name] as Handler)(args, onReply)
  const [list, place] =
    method in part.rpcs ? ['rpcs', ' in src/raft.ts'] : ['clients.rpcs', '']
  throw new SetupError(
    `${list} in test/lab.ts says that the method ${name} handles the RPC ${method}, ` +
      `but the server has no such method; write it${place}, or correct the name`,
  )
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
