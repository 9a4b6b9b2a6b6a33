/**
 * Protobuf silently drops a field that raft.proto doesn't declare. Servers don't take
 * the time to look for one, so the tests do that whenever they run over gRPC.
 */
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import type { Rpc } from '../../base/testlog/event.ts'
import { SetupError } from '../simulator/setup-error.ts'
import { isExercise } from './reference-only.ts'
import { settings } from './run.ts'

/** The parts of @grpc/proto-loader's definitions that we use. */
interface MessageType {
  readonly type: {
    readonly name: string
    readonly field: readonly { readonly name: string; readonly typeName: string }[]
  }
}
type Service = Record<string, { requestType: MessageType; responseType: MessageType }>
type Definitions = Record<string, unknown>

const definitionsByFile = new Map<string, Definitions>()

/** @throws SetupError if part of the message would be lost on the wire. */
export function checkAgainstProto(protoFile: URL, { method, kind, args }: Rpc): void {
  // A learner's own fields need no declaration, until they ask for real sockets.
  if (isExercise() && settings.network !== 'grpc') return
  if (args instanceof Promise) {
    throw new SetupError(
      `the handler of ${method} returned a promise, which src/server.ts would send as ` +
        'an empty reply; return the reply itself',
    )
  }
  const definitions = load(protoFile)
  const rpc = (definitions['raft.Raft'] as Service)[method]
  const type = kind === 'request' ? rpc?.requestType : rpc?.responseType
  const missing = type && findUndeclared(args, type, definitions)
  if (!missing) return
  throw new SetupError(
    `the ${method} ${kind} has the field ${missing.field}, which gRPC would drop; ` +
      `add it to message ${missing.message} in raft.proto`,
  )
}

function findUndeclared(
  value: unknown,
  { type }: MessageType,
  definitions: Definitions,
): { readonly message: string; readonly field: string } | null {
  for (const [name, content] of Object.entries(value ?? {})) {
    if (content === undefined) continue
    const field = type.field.find((each) => each.name === name)
    if (!field) return { message: type.name, field: name }
    const nested = definitions[`raft.${field.typeName}`] as MessageType | undefined
    if (!nested?.type.field) continue
    for (const item of [content].flat()) {
      const missing = findUndeclared(item, nested, definitions)
      if (missing) return missing
    }
  }
  return null
}

/** Uses the part's own copy of the loader, which its server has loaded already. */
function load(protoFile: URL): Definitions {
  const definitions: Definitions =
    definitionsByFile.get(protoFile.href) ??
    createRequire(protoFile)('@grpc/proto-loader').loadSync(fileURLToPath(protoFile))
  definitionsByFile.set(protoFile.href, definitions)
  return definitions
}
