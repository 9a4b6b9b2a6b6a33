/**
 * Checks the body of `POST /operations` against `ADDED` in the part's kv.ts. An entry that
 * made `apply` throw would crash every server, and again at every restart. So only the
 * declared fields of declared operations pass.
 */
import type { AnyRequest } from '../protocol.ts'
import { HttpError } from './request.ts'

/** The fields of a log entry that only a server may set. */
const RESERVED_FIELDS = ['session', 'elapsed']

/** @param shapes as the part's kv/shapes.ts defines them. @throws HttpError */
export function parseAdded(body: object, shapes: object): AnyRequest {
  // The leader applies this object and the followers its JSON, in which -0 is 0.
  const { op, ...fields } = JSON.parse(JSON.stringify(body, assertFinite))
  if (typeof op !== 'string')
    throw new HttpError(400, 'op must be the name of an operation')
  const shape = ownField(shapes, op)
  if (shape === undefined) {
    const advice = 'this route takes only those declared in ADDED, in src/kv.ts'
    throw new HttpError(400, `unknown operation ${JSON.stringify(op)}; ${advice}`)
  }
  const reserved = RESERVED_FIELDS.find((name) => Object.hasOwn(fields, name))
  if (reserved) throw new HttpError(400, `only a server may set ${reserved}`)
  check(fields, shape, op)
  return { op, ...fields }
}

/** JSON.parse reads 1e999 as Infinity, which JSON.stringify writes as null. */
function assertFinite(_: string, value: unknown): unknown {
  if (typeof value !== 'number' || Number.isFinite(value)) return value
  throw new HttpError(400, 'a number in the body is too large')
}

function check(value: unknown, shape: unknown, path: string): void {
  const invalid = (problem: string) => new HttpError(400, `${path} ${problem}`)
  if (typeof shape === 'function') {
    if (!shape(value)) throw invalid(value === undefined ? 'is missing' : 'is not valid')
  } else if (typeof shape === 'string') {
    if (!hasType(value, shape)) throw invalid(`must be a ${shape.replace('?', '')}`)
  } else if (Array.isArray(shape)) {
    if (!Array.isArray(value)) throw invalid('must be a list')
    for (const [i, item] of value.entries()) check(item, shape[0], `${path}[${i}]`)
  } else {
    if (!isRecord(value) || !isRecord(shape)) throw invalid('must be an object')
    const extra = Object.keys(value).find((name) => !Object.hasOwn(shape, name))
    if (extra !== undefined) throw invalid(`has no field ${JSON.stringify(extra)}`)
    for (const [name, each] of Object.entries(shape))
      check(ownField(value, name), each, `${path}.${name}`)
  }
}

/** @param name like `number`, `string or null` or `condition?`. */
function hasType(value: unknown, name: string): boolean {
  if (value === undefined) return name.endsWith('?')
  if (value === null) return name.includes(' or null')
  const [type] = name.split(/[ ?]/)
  return type === 'condition' ? isCondition(value) : typeof value === type
}

function isCondition(value: unknown): boolean {
  if (!isRecord(value) || Object.keys(value).length !== 1) return false
  const { version, absent, not, anyOf } = value
  if (Array.isArray(anyOf)) return anyOf.every(isCondition)
  return typeof version === 'number' || absent === true || isCondition(not)
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Not one that every object inherits, such as `constructor`. */
function ownField(object: object, name: string): unknown {
  return Object.hasOwn(object, name) ? object[name as keyof object] : undefined
}
