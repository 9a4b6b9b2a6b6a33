/**
 * Recognizes the classes whose state can be restored by copying their fields. JavaScript
 * cannot inspect closures or private fields, so only reviewed code qualifies.
 */
import type { Part } from '../simulator/part.ts'
import { EffectRecorder } from './effects.ts'
import { Incarnation } from './incarnation.ts'
import { Interner } from './interner.ts'

/** When one is out of date, `npm run check` prints the checklist for a new review. */
export const REVIEWED = {
  part1: 'c1887bb11265c661',
  part2: 'c0a464a5de31596f',
  part3: '6b326c8bdc507c89',
  disk: '4215bea88e0a962a',
} as const

export function isCopySafe(part: Part): boolean {
  const disk = part.storage?.newDisk()
  return isReviewed(buildServer(part)) && (!disk || isDiskCopySafe(disk))
}

export function isDiskCopySafe(disk: object): boolean {
  return diskFingerprint(disk) === REVIEWED.disk
}

export function diskFingerprint(disk: object): string {
  const helpers = Object.values(disk).filter((field) => !Array.isArray(field))
  return fingerprint([disk, ...helpers].map((value) => value?.constructor).join('\n'))
}

function isReviewed(server: object): boolean {
  return Object.values<string>(REVIEWED).includes(fingerprint(`${server.constructor}`))
}

/** A server for inspection. It is never started. */
export function buildServer(part: Part): object {
  const disk = part.storage?.newDisk() ?? null
  const context = {
    part,
    id: 0,
    ids: [0, 1, 2],
    disk,
    interner: new Interner(),
    currentRecorder: () => new EffectRecorder('', null),
  }
  return new Incarnation(context, 0).server
}

const COMMENT_OR_STRING = /\/\/.*|\/\*[\s\S]*?\*\/|(["'`])(?:\\.|(?!\1)[^\\])*\1/g
/** tsx adds this block to every class. */
const NAME_BLOCK = /static\s*\{\s*__name\(this,\s*"\);?\s*\}/g
const OBJECT_KEY = /(?<=[{,])\s*\w+\s*:/g
const RESERVED_WORDS = new Set(
  `async await break const continue delete else extends false for function if in let new
  null of return static this throw true var void while Map Math Set`.split(/\s+/),
)

/** Splits compiled JavaScript into tokens, without comments, keys or string contents. */
export function tokenize(source: string): string[] {
  const code = source
    .replace(COMMENT_OR_STRING, (_, quote) => (quote ? '"' : ' '))
    .replace(NAME_BLOCK, '')
    .replace(OBJECT_KEY, '')
  return code.match(/[\w$]+|\.{3}|\S/g) ?? []
}

/** Hashes a class's structure. Comments, formatting, strings and renames don't count. */
export function fingerprint(source: string): string {
  const tokens = tokenize(source)
  let members = new Interner()
  let locals = new Interner()
  const properties = new Interner()
  let depth = 0
  const canonical = tokens.map((token, i) => {
    if ('({['.includes(token)) depth += 1
    if (')}]'.includes(token)) depth -= 1
    if (token === '}' && depth === 1) locals = new Interner()
    if (token === '}' && depth === 0) members = new Interner()
    if ('();'.includes(token)) return ''
    if (RESERVED_WORDS.has(token) || !/^[a-z_$]/i.test(token)) return token
    if (depth === 0) return ''
    const owner = tokens[i - 1] === '.' ? tokens[i - 2] : null
    if (depth === 1 || owner === 'this') return `m${members.of(token)}`
    return owner ? `p${properties.of(token)}` : `v${locals.of(token)}`
  })
  return fnv1a(canonical.filter(Boolean).join(' '))
}

/** Browsers have no synchronous hash function. */
function fnv1a(text: string): string {
  let hash = 0xcbf29ce484222325n
  for (const byte of new TextEncoder().encode(text)) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  }
  return hash.toString(16)
}
