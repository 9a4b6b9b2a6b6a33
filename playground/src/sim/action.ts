/** The actions of a person on the cluster. With the seed, they decide everything. */
import { FAULT_WORDS, type FaultWord } from 'tools/lab/faults/buttons'
import { z } from 'zod/mini'

export const SIZES = [3, 4, 5, 7] as const
export const MAX_SEED = 2 ** 31 - 1
/** Ten minutes of simulated time: longer than anybody watches. */
export const MAX_TIME_MS = 600_000
export const MAX_ACTIONS = 500
export const MAX_COMMAND_LENGTH = 40

/** The most servers, including those added in parts whose clusters can change. */
export const MOST_SERVERS = 9

/** A whole number, with the error for anything else. */
function whole(name: string, max: number) {
  const error = ({ input }: { input?: unknown }) =>
    `the link’s ${name} is "${input ?? ''}", and not from 0 to ${max}`
  return z.int({ error }).check(z.gte(0, { error }), z.lte(max, { error }))
}

function text(name: string, min: number) {
  const error = `a ${name} has ${min} to ${MAX_COMMAND_LENGTH} characters`
  return z
    .string({ error })
    .check(z.minLength(min, { error }), z.maxLength(MAX_COMMAND_LENGTH, { error }))
}

const badTime = ({ input }: { input?: unknown }) =>
  `the link says "${input ?? ''}" where a time in ms should be`

const time = z
  .number({ error: badTime })
  .check(z.gte(0, { error: badTime }), z.lte(MAX_TIME_MS, { error: badTime }))

const server = whole('server', MOST_SERVERS - 1)

/** All actions with their fields, in the order in which a link has them. */
const FIELDS = {
  timeout: { server },
  // The laboratory's faults that a person can cause.
  ...(Object.fromEntries(FAULT_WORDS.map((word) => [word, { server }])) as Record<
    FaultWord,
    { server: typeof server }
  >),
  submit: { server, command: text('command', 1) },
  snapshot: { server },
  /** In parts whose clusters can change: a server joins, leaves, or is to lead. */
  add: {},
  remove: { server },
  lead: { server },
  cut: { server, other: server },
  mend: { server, other: server },
  /** In parts that serve clients: a request, by a name that the part knows. */
  ask: { what: text('request', 1), key: text('key', 1), value: text('value', 0) },
  /** The leader's answers to that client do not arrive, until they are let through. */
  hold: {},
  release: {},
  /** All election timers fire at the same moment, or well apart. */
  align: {},
  spread: {},
  /** Messages are lost, delayed or duplicated by chance; or no longer. */
  unreliable: {},
  reliable: {},
}

export type Verb = keyof typeof FIELDS

type Fields = {
  readonly [V in Verb]: { readonly do: V } & {
    readonly [F in keyof (typeof FIELDS)[V]]: (typeof FIELDS)[V][F] extends z.ZodMiniType
      ? z.infer<(typeof FIELDS)[V][F]>
      : never
  }
}

/** An action without its time. */
export type Deed = Fields[Verb]

export type Action = { readonly [V in Verb]: Fields[V] & { readonly at: number } }[Verb]

export function isVerb(word: string): word is Verb {
  return Object.hasOwn(FIELDS, word)
}

export function fieldsOf(verb: Verb): readonly string[] {
  return Object.keys(FIELDS[verb])
}

const actions = Object.entries(FIELDS).map(([verb, fields]) =>
  z.strictObject({ do: z.literal(verb), at: time, ...fields }),
)
type OneOrMore = [(typeof actions)[number], ...typeof actions]

/** Checks what a link contains: nothing else is ever run. */
export const recordingSchema = z.object({
  part: z.int(),
  servers: z.literal(SIZES, {
    error: ({ input }: { input?: unknown }) =>
      `there can be ${SIZES.join(', ')} servers, not "${input}"`,
  }),
  seed: whole('seed', MAX_SEED),
  mistake: z.optional(
    z.string().check(z.regex(/^[a-z0-9-]{1,60}$/, { error: 'no mistake is called so' })),
  ),
  change: z.optional(
    z.string().check(
      z.regex(/^[\w-]{1,60000}$/, {
        error: 'the change to the code that it carries was cut, or is too long',
      }),
    ),
  ),
  lease: z.optional(
    z.literal('yes', { error: 'lease can be yes, or must be left out' }),
  ),
  story: z.optional(z.string()),
  time,
  actions: z.array(z.discriminatedUnion('do', actions as OneOrMore)).check(
    z.maxLength(MAX_ACTIONS, {
      error: `the link has more than ${MAX_ACTIONS} actions`,
    }),
  ),
})

/** The cluster before anything happens to it. */
export interface Setup {
  readonly part: number
  readonly servers: number
  readonly seed: number
  /** A mistake of the gallery: the part with it runs next to the original. */
  readonly mistake?: string | undefined
  /** A person's own change, as a link carries it. It runs in the same way. */
  readonly change?: string | undefined
  /** Reads are answered in a lease, where the part has leases. */
  readonly lease?: 'yes' | undefined
  /** The order of the first events, as a search has found it. Any action ends it. */
  readonly story?: string | undefined
}

/** All that was done to a cluster: enough to repeat the run. */
export interface Recording extends Setup {
  readonly actions: readonly Action[]
}

/** Times in links are whole tenths of a ms, which read well. */
const TENTHS = 10
/** A time that is closer than this to a whole tenth is meant to be one. */
const ROUNDING = 1e-6

/** Rounds up to a tenth, so that whatever has happened by `time` is included. */
export function inTenths(time: number): number {
  return Math.ceil(time * TENTHS - ROUNDING) / TENTHS
}
