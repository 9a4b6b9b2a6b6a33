/** The text format of commands, results and state: a version, then devalue's JSON. */
import { createHash } from 'node:crypto'
import { parse, stringify } from 'devalue'
import { NotDone } from '../../../part7/src/client.ts'
import { MAX_VALUE_BYTES } from '../../../part7/src/kv.ts'
import type { AnyMachine } from './machine.ts'
import { findUnstorable } from './plain-data.ts'

const VERSION = '1:'

/** @param name what the error calls the value. @throws TypeError */
export function encode(value: unknown, name: string): string {
  const problem = findUnstorable(value, name)
  if (problem) throw new TypeError(`${problem}, which can't be stored; use plain data`)
  return VERSION + stringify(value)
}

export function decode(text: string): unknown {
  if (!text.startsWith(VERSION))
    throw new Error('the data has an unknown format version')
  return parse(text.slice(VERSION.length))
}

/** @throws NotDone */
export function encodeCommand(command: unknown): string {
  let text: string
  try {
    text = encode(command, 'command')
  } catch (error) {
    throw new NotDone((error as Error).message)
  }
  const bytes = Buffer.byteLength(text)
  if (bytes <= MAX_VALUE_BYTES) return text
  throw new NotDone(
    `the command is too large: ${bytes} bytes (limit ${MAX_VALUE_BYTES}); split it, ` +
      'or submit a reference to the data',
  )
}

/** Stored with the data. devalue is pinned, because the hash depends on its exact text. */
export function machineId({ name, initial }: AnyMachine): string {
  const hash = createHash('sha256').update(encode(initial, 'initial')).digest('hex')
  return `${encodeURIComponent(name)}:${hash.slice(0, 12)}`
}
