/** The text format of commands, results and state: a version, then devalue's JSON. */
import { createHash } from 'node:crypto'
import { defaultStringifyOperations, parse, stringify } from 'devalue'
import { NotDone } from '../../../../../part7/src/client.ts'
import { MAX_VALUE_BYTES } from '../../../../../part7/src/kv.ts'
import type { AnyMachine } from '../machine.ts'
import { findUnstorable } from './plain-data.ts'
import { placeViews } from './visible-bytes.ts'

const VERSION = '1:'

/**
 * Everyone sees only the decoded copy of a command or a result, so its buffers can shrink.
 * A state's can't: `apply` may use a view's `byteOffset` or the spare room in its buffer,
 * and must find the same on a replica that has restored a snapshot.
 */
const TRIMMED = new Set(['command', 'result'])

/** @param name what the value is, which an error also calls it. @throws TypeError */
export function encode(value: unknown, name: string): string {
  const objects = storableObjects(value, name)
  const placements = placeViews(objects, TRIMMED.has(name) ? 'trim' : 'zero')
  if (placements.size === 0) return VERSION + stringify(value)
  const viewInfo = (view: Uint8Array) => {
    const info = {
      ...defaultStringifyOperations.viewInfo(view),
      ...placements.get(view),
    }
    return { ...info, bufferByteLength: info.buffer.byteLength }
  }
  return VERSION + stringify(value, undefined, { operations: { viewInfo } })
}

/** @throws TypeError */
function storableObjects(value: unknown, name: string): Set<object> {
  const objects = new Set<object>()
  const problem = findUnstorable(value, name, objects)
  if (problem) throw new TypeError(problem)
  return objects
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
  storableObjects(initial, 'initial')
  // Existing IDs cover the bytes that `encode` hides.
  const text = VERSION + stringify(initial)
  const hash = createHash('sha256').update(text).digest('hex')
  return `${encodeURIComponent(name)}:${hash.slice(0, 12)}`
}
