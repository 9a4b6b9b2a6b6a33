/** Encodes, decodes and validates RPC messages, as defined in raft.proto. */
import { crc32 } from 'node:zlib'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import type { AppendEntriesArgs, InstallSnapshotArgs, LogEntry } from '../messages.ts'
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

/** The limit for terms and indexes. Above 2^53, adding 1 to a number has no effect. */
const MAX_NUMBER = 2 ** 52

type Definitions = Record<RpcMethod, grpc.MethodDefinition<object, object>>

export class RpcCodec {
  /** The gRPC service that carries the encoded messages, and its client. */
  readonly Transport: grpc.ServiceClientConstructor
  private readonly definitions: Definitions

  constructor(protoFile: string) {
    const { Raft, Transport } = loadProto(protoFile).raft as grpc.GrpcObject
    this.Transport = Transport as grpc.ServiceClientConstructor
    this.definitions = (Raft as grpc.ServiceClientConstructor).service as Definitions
  }

  /** Fails at startup, instead of when a server first sends the RPC. */
  assertDeclared(methods: readonly RpcMethod[]): void {
    for (const method of methods) {
      const definition = this.definitions[method]
      if (!definition)
        throw new Error(`add the RPC ${method} to service Raft in raft.proto`)
    }
  }

  encode({ id, method, kind, args }: Message): EncodedMessage {
    const { requestSerialize, responseSerialize } = this.definitions[method]
    const serialize = kind === 'request' ? requestSerialize : responseSerialize
    const isChunk = method === 'InstallSnapshot' && kind === 'request'
    const message = isChunk ? { ...args, checksum: chunkChecksum(args) } : args
    return { id, method, bytes: serialize(message) }
  }

  /** Decodes and validates a message. @returns it, or a string that says what's wrong. */
  decode(
    method: RpcMethod,
    type: 'request' | 'response',
    bytes: Uint8Array,
  ): object | string {
    const definition = this.definitions[method]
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
}

function loadProto(file: string): grpc.GrpcObject {
  try {
    const definition = loadSync(file, { longs: Number, defaults: true })
    return grpc.loadPackageDefinition(definition)
  } catch (error) {
    throw new Error(`cannot load raft.proto: ${(error as Error).message}`)
  }
}

/** The checksum of a snapshot chunk. */
function chunkChecksum(message: object): number {
  return crc32((message as InstallSnapshotArgs).data)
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
