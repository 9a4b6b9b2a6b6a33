/** Encodes, decodes and validates RPC messages, as defined in raft.proto. */
import { fileURLToPath } from 'node:url'
import { crc32 } from 'node:zlib'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import type { AppendEntriesArgs, InstallSnapshotArgs, LogEntry } from './messages.ts'
import type { EncodedMessage } from './stream.ts'

export type RpcMethod = 'RequestVote' | 'AppendEntries' | 'InstallSnapshot' | 'ReadIndex'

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
const proto = loadProto()
const { Raft, Transport } = proto.raft as grpc.GrpcObject
const { service: RaftService } = Raft as grpc.ServiceClientConstructor
export const TransportService = Transport as grpc.ServiceClientConstructor
const RPC_DEFINITIONS = RaftService as Record<
  RpcMethod,
  grpc.MethodDefinition<object, object>
>

/** The limit for terms and indexes. Above 2^53, adding 1 to a number has no effect. */
const MAX_NUMBER = 2 ** 52

function loadProto(): grpc.GrpcObject {
  try {
    const definition = loadSync(PROTO_FILE, { longs: Number, defaults: true })
    return grpc.loadPackageDefinition(definition)
  } catch (error) {
    throw new Error(`cannot load raft.proto: ${(error as Error).message}`)
  }
}

/** Fails at startup, instead of when a server first sends the RPC. */
export function assertDeclared(methods: readonly RpcMethod[]): void {
  for (const method of methods) {
    const definition = RPC_DEFINITIONS[method]
    if (!definition)
      throw new Error(`add the RPC ${method} to service Raft in raft.proto`)
  }
}

export function encodeMessage({ id, method, kind, args }: Message): EncodedMessage {
  const { requestSerialize, responseSerialize } = RPC_DEFINITIONS[method]
  const serialize = kind === 'request' ? requestSerialize : responseSerialize
  const isChunk = method === 'InstallSnapshot' && kind === 'request'
  const message = isChunk ? { ...args, checksum: chunkChecksum(args) } : args
  return { id, method, bytes: serialize(message) }
}

/** The checksum of a snapshot chunk. */
function chunkChecksum(message: object): number {
  return crc32((message as InstallSnapshotArgs).data)
}

/** Decodes and validates a message. @returns it, or a string that says what's wrong. */
export function decodeMessage(
  method: RpcMethod,
  type: 'request' | 'response',
  bytes: Uint8Array,
): object | string {
  const definition = RPC_DEFINITIONS[method]
  if (!definition) return `unknown RPC ${method}`
  const { requestDeserialize, responseDeserialize } = definition
  const deserialize = type === 'request' ? requestDeserialize : responseDeserialize
  try {
    const message = deserialize(Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes))
    const isChunk = method === 'InstallSnapshot' && 'checksum' in message
    if (isChunk && message.checksum !== chunkChecksum(message)) {
      return 'its data does not match its checksum'
    }
    return validateNumbers(message) ?? restoreNullCommands(message)
  } catch (error) {
    return `cannot decode the ${method} ${type}: ${(error as Error).message}`
  }
}

/** Protobuf has no null, so restore `command: null` in entries without a command. */
function restoreNullCommands(message: object): object {
  const { entries } = message as Partial<AppendEntriesArgs>
  if (!Array.isArray(entries) || !entries.some(lacksCommand)) return message
  const restored = entries.map((entry) => ({ ...entry, command: entry.command ?? null }))
  return { ...message, entries: restored }
}

function lacksCommand({ term, command }: Partial<LogEntry>): boolean {
  return term !== undefined && command === undefined
}

/** Returns an error message if any number is too large, and null otherwise. */
function validateNumbers(message: object): string | null {
  for (const name in message) {
    const value: unknown = message[name as keyof object]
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
