import { canModelCheck } from 'tools/model-check/presets'
import { FIRST_CLIENT_ID } from 'tools/testlog/rpc'
import {
  type Action,
  actionFields,
  type ClusterSetup,
  ceilToTenth,
  isActionKind,
  MAX_SERVERS,
  type Recording,
  recordingSchema,
} from './action.ts'
import { PART_NUMBERS } from './part.ts'
import { decodeTrace } from './trace-codec.ts'

/** What a link opens: a built-in scene or a recorded run. */
export type LinkTarget =
  | { readonly scene: string; readonly step?: number }
  | { readonly recording: Recording; readonly time: number }

/** An invalid link. The message says what is wrong with it. */
export class LinkError extends Error {
  override readonly name = 'LinkError'
}

/** The length limit for a link, with room for 500 actions. */
const MAX_LINK_LENGTH = 100_000

/** Action fields that hold strings. All others are numbers. */
const STRING_FIELDS: readonly string[] = ['command', 'what', 'key', 'value', 'message']

/**
 * Encodes a run as a URL fragment. Examples:
 *
 *     part=3&servers=5&seed=7&t=1200&do=400.5,submit,0,x%3D1;900,crash,0
 *     part=3&servers=3&seed=7&t=140&do=100,timeout,0;135,drop,1,0,RequestVoteReply,1
 *     part=1&servers=4&seed=7&mistake=half-is-enough&t=0
 *     part=1&servers=4&seed=7&t=0&do=100,timeout,1&change=q1YqS8wpTgUA
 *     part=5&servers=3&seed=7&mistake=lease-without-promise&lease=yes&t=0
 */
export function toHash(recording: Recording, time: number): string {
  const { part, servers, seed, mistake, change, lease, amnesia, story } = recording
  const setup = { part, servers, seed, mistake, lease, amnesia, story }
  const actions = recording.actions.map(encodeAction).join(';') || undefined
  return Object.entries({ ...setup, t: ceilToTenth(time), do: actions, change })
    .flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
    .join('&')
}

/** As in `scene=figure-8&step=3`. A link counts steps from 1, as the page does. */
export function sceneHash(id: string, step: number): string {
  return step === 0 ? `scene=${id}` : `scene=${id}&step=${step + 1}`
}

/** @returns null if the fragment names no scene or run. @throws LinkError */
export function fromHash(hash: string): LinkTarget | null {
  if (hash.length > MAX_LINK_LENGTH) throw new LinkError('the link is too long')
  const fields = new Map(
    hash
      .replace(/^#/, '')
      .split('&')
      .filter((field) => field.includes('='))
      .map((field) => [field.slice(0, field.indexOf('=')), afterEquals(field)]),
  )
  const scene = fields.get('scene')
  const step = Math.floor(Number(fields.get('step'))) - 1
  if (scene !== undefined) return { scene, ...(step > 0 && { step }) }
  if (!fields.has('part')) return null
  const encodedActions = (fields.get('do') ?? '')
    .split(';')
    .filter((encoded) => encoded !== '')
  const { data, error } = recordingSchema.safeParse({
    part: parsePart(fields.get('part')),
    servers: parseNumber(fields.get('servers') ?? '5'),
    seed: parseNumber(fields.get('seed') ?? '1'),
    mistake: fields.get('mistake'),
    change: fields.get('change'),
    lease: fields.get('lease'),
    amnesia: fields.get('amnesia'),
    story: fields.get('story'),
    time: parseNumber(fields.get('t') ?? '0'),
    actions: encodedActions.map(parseAction),
  })
  if (!data) throw new LinkError(error.issues[0]?.message ?? 'it is malformed')
  const { time, ...recording } = data
  validateServerIds(recording as Recording)
  validateTrace(recording)
  return { recording: recording as Recording, time }
}

function afterEquals(field: string): string {
  return field.slice(field.indexOf('=') + 1)
}

/** `encodeURIComponent` also escapes the separators: commas and semicolons. */
function encodeAction(action: Action): string {
  const values = action as unknown as Record<string, string | number>
  const rest = actionFields(action.do).map((name) =>
    encodeURIComponent(values[name] ?? ''),
  )
  return [action.at, action.do, ...rest].join(',')
}

function parseAction(text: string): object {
  const [at = '', kind = '', ...rest] = text.split(',')
  if (!isActionKind(kind)) {
    throw new LinkError(`unknown action "${kind}"`)
  }
  const values = actionFields(kind).map((name, i) => {
    const text = rest[i] ?? ''
    return [name, STRING_FIELDS.includes(name) ? decode(text) : parseNumber(text)]
  })
  return { do: kind, at: parseNumber(at), ...Object.fromEntries(values) }
}

/** Parses a number in link format. Anything else is left for the schema to reject. */
function parseNumber(text: string): number | string {
  return /^\d{1,10}(\.\d)?$/.test(text) ? Number(text) : text
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    throw new LinkError(`cannot decode the command ${text}`)
  }
}

function parsePart(text = ''): number {
  const part = PART_NUMBERS.find((number) => `${number}` === text)
  if (part !== undefined) return part
  throw new LinkError(`part must be one of ${PART_NUMBERS.join(', ')}, got "${text}"`)
}

function validateServerIds({ servers, actions }: Recording): void {
  const addedCount = actions.filter((action) => action.do === 'add').length
  const serverCount = Math.min(servers + addedCount, MAX_SERVERS)
  for (const action of actions) {
    const { server = 0, other = 0 } = action as { server?: number; other?: number }
    const ends = 'from' in action ? [action.from, action.to] : []
    const invalidId = [server, other, ...ends].find(
      (id) => id >= serverCount && id < FIRST_CLIENT_ID,
    )
    if (invalidId === undefined) continue
    throw new LinkError(
      `server must be from 0 to ${serverCount - 1}, got "${invalidId}"`,
    )
  }
}

function validateTrace({ part, servers, story: trace }: ClusterSetup): void {
  if (trace === undefined) return
  if (!canModelCheck(`part${part}`))
    throw new LinkError(`part ${part} cannot replay traces`)
  if (!decodeTrace(trace, servers))
    throw new LinkError('its trace is truncated or corrupt')
}
