/** Encodes, decodes and validates RPC messages, as defined in raft.proto. */
import { fileURLToPath } from 'node:url'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import type { EncodedMessage } from './stream.ts'

export type RpcMethod = 'RequestVote' | 'AppendEntries'

/** An RPC request or reply. The two share the same `id` at both ends. */
export interface Message {
  readonly id: string
  readonly method: RpcMethod
  readonly kind: 'request' | 'reply'
  readonly from: number
  readonly to: number
  readonly args: object
}

const PROTO_FILE = fileURLToPath(new URL('../raft.proto', import.meta.url))
const proto = grpc.loadPackageDefinition(
  loadSync(PROTO_FILE, { longs: Number, defaults: true }),
)
const { Raft, Transport } = proto.raft as grpc.GrpcObject
const { service: RaftService } = Raft as grpc.ServiceClientConstructor
export const TransportService = Transport as grpc.ServiceClientConstructor
const DEFINITIONS = RaftService as Record<
  RpcMethod,
  grpc.MethodDefinition<object, object>
>

/** The limit for terms and indexes. Above 2^53, adding 1 to a number has no effect. */
const MAX_NUMBER = 2 ** 52

export function encodeMessage({ id, method, kind, args }: Message): EncodedMessage {
  const type = kind === 'request' ? 'request' : 'response'
  return { id, method, bytes: DEFINITIONS[method][`${type}Serialize`](args) }
}

/** Decodes and validates a message. @returns it, or a string that says what's wrong. */
export function decodeMessage(
  method: RpcMethod,
  type: 'request' | 'response',
  bytes: Uint8Array,
): object | string {
  const definition = DEFINITIONS[method]
  if (!definition) return `unknown RPC ${method}`
  try {
    const message = definition[`${type}Deserialize`](Buffer.from(bytes))
    return validateNumbers(message) ?? message
  } catch (error) {
    return `cannot decode the ${method} ${type}: ${(error as Error).message}`
  }
}

/** Returns an error message if any number is too large, and null otherwise. */
function validateNumbers(message: object): string | null {
  for (const [name, value] of Object.entries(message)) {
    if (typeof value === 'number' && value > MAX_NUMBER) {
      return `${name} is too large: ${value} (limit ${MAX_NUMBER})`
    }
    const parts: object[] = Array.isArray(value) ? value : []
    for (const part of parts) {
      const problem = validateNumbers(part)
      if (problem) return problem
    }
  }
  return null
}
