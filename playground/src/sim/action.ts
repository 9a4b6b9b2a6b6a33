/** User actions on the cluster. Together with the seed, they fully determine a run. */
import { FAULT_ACTIONS, type FaultAction } from 'tools/simulator/faults/buttons'
import { z } from 'zod/mini'

export const CLUSTER_SIZES = [3, 4, 5, 7] as const
export const MAX_SEED = 2 ** 31 - 1
/** Ten minutes of simulated time, longer than anyone will watch. */
export const MAX_TIME_MS = 600_000
export const MAX_ACTIONS = 500
export const MAX_COMMAND_LENGTH = 40

/** The cluster size limit, including servers added by membership changes. */
export const MAX_SERVERS = 9

/** An integer from 0 to `max`. */
function intSchema(name: string, max: number) {
  const error = ({ input }: { input?: unknown }) =>
    `${name} must be from 0 to ${max}, got "${input ?? ''}"`
  return z.int({ error }).check(z.gte(0, { error }), z.lte(max, { error }))
}

function textSchema(name: string, min: number) {
  const error = `a ${name} must have ${min} to ${MAX_COMMAND_LENGTH} characters`
  return z
    .string({ error })
    .check(z.minLength(min, { error }), z.maxLength(MAX_COMMAND_LENGTH, { error }))
}

const invalidTimeMessage = ({ input }: { input?: unknown }) =>
  `expected a time in ms, got "${input ?? ''}"`

const timeSchema = z
  .number({ error: invalidTimeMessage })
  .check(
    z.gte(0, { error: invalidTimeMessage }),
    z.lte(MAX_TIME_MS, { error: invalidTimeMessage }),
  )

const serverSchema = intSchema('server', MAX_SERVERS - 1)

/** The fields of a `MessageId`. Clients have IDs from 100 up. */
const messageFields = {
  from: intSchema('sender', 199),
  to: intSchema('receiver', 199),
  message: textSchema('message type', 1),
  nth: intSchema('message number', MAX_SEED),
}

/** Each action's fields, in the order they appear in a link. */
const ACTION_FIELDS = {
  timeout: { server: serverSchema },
  // The simulator faults that the user can inject.
  ...(Object.fromEntries(
    FAULT_ACTIONS.map((word) => [word, { server: serverSchema }]),
  ) as Record<FaultAction, { server: typeof serverSchema }>),
  submit: { server: serverSchema, command: textSchema('command', 1) },
  snapshot: { server: serverSchema },
  /** Membership changes and leadership transfer, in parts that support them. */
  add: {},
  remove: { server: serverSchema },
  lead: { server: serverSchema },
  cut: { server: serverSchema, other: serverSchema },
  mend: { server: serverSchema, other: serverSchema },
  /** These affect one message in flight. */
  drop: messageFields,
  delay: { ...messageFields, ms: intSchema('delay', MAX_TIME_MS) },
  /** A client request, in parts with a service. `what` names one of its operations. */
  ask: {
    what: textSchema('request', 1),
    key: textSchema('key', 1),
    value: textSchema('value', 0),
  },
  /** Holds back the leader's responses to the client until they are released. */
  hold: {},
  release: {},
  /** Makes all election timers fire at once, or staggers them. */
  align: {},
  spread: {},
  /** Turns random message loss, delay and duplication on or off. */
  unreliable: {},
  reliable: {},
}

export type ActionKind = keyof typeof ACTION_FIELDS

type ActionsByKind = {
  readonly [V in ActionKind]: { readonly do: V } & {
    readonly [F in keyof (typeof ACTION_FIELDS)[V]]: (typeof ACTION_FIELDS)[V][F] extends z.ZodMiniType
      ? z.infer<(typeof ACTION_FIELDS)[V][F]>
      : never
  }
}

/** An action without a timestamp. */
export type UntimedAction = ActionsByKind[ActionKind]

export type Action = {
  readonly [V in ActionKind]: ActionsByKind[V] & { readonly at: number }
}[ActionKind]

export function isActionKind(word: string): word is ActionKind {
  return Object.hasOwn(ACTION_FIELDS, word)
}

export function actionFields(kind: ActionKind): readonly string[] {
  return Object.keys(ACTION_FIELDS[kind])
}

const actionSchemas = Object.entries(ACTION_FIELDS).map(([kind, fields]) =>
  z.strictObject({ do: z.literal(kind), at: timeSchema, ...fields }),
)
type NonEmptySchemas = [(typeof actionSchemas)[number], ...typeof actionSchemas]

/** Validates a link. Only input that passes this schema is ever run. */
export const recordingSchema = z.object({
  part: z.int(),
  servers: z.literal(CLUSTER_SIZES, {
    error: ({ input }: { input?: unknown }) =>
      `servers must be one of ${CLUSTER_SIZES.join(', ')}, got "${input}"`,
  }),
  seed: intSchema('seed', MAX_SEED),
  mistake: z.optional(
    z.string().check(z.regex(/^[a-z0-9-]{1,60}$/, { error: 'invalid bug name' })),
  ),
  change: z.optional(
    z.string().check(
      z.regex(/^[\w-]{1,60000}$/, {
        error: 'its code change is truncated or too long',
      }),
    ),
  ),
  lease: z.optional(z.literal('yes', { error: 'lease must be "yes" or omitted' })),
  amnesia: z.optional(z.literal('yes', { error: 'amnesia must be "yes" or omitted' })),
  story: z.optional(z.string()),
  time: timeSchema,
  actions: z.array(z.discriminatedUnion('do', actionSchemas as NonEmptySchemas)).check(
    z.maxLength(MAX_ACTIONS, {
      error: `the link has more than ${MAX_ACTIONS} actions`,
    }),
  ),
})

/** The cluster's initial configuration. */
export interface ClusterSetup {
  readonly part: number
  readonly servers: number
  readonly seed: number
  /** A gallery bug. The buggy part runs side by side with the original. */
  readonly mistake?: string | undefined
  /** The user's own code change, encoded for a link. It also runs side by side. */
  readonly change?: string | undefined
  /** Enables lease reads, in parts that support them. */
  readonly lease?: 'yes' | undefined
  /** Runs on after a server forgets its term and vote, to show the harm. */
  readonly amnesia?: 'yes' | undefined
  /** A model checker trace that schedules the first events. Any action cancels it. */
  readonly story?: string | undefined
}

export function uncheckedInvariants({ amnesia }: ClusterSetup): readonly string[] {
  return amnesia ? ['Monotonic Term', 'One Vote per Term'] : []
}

/** The setup plus every user action, which is enough to replay the run. */
export interface Recording extends ClusterSetup {
  readonly actions: readonly Action[]
}

/** Times in links are rounded to 0.1 ms, to keep them readable. */
const TENTHS_PER_MS = 10
/** Absorbs floating-point error in times that are already rounded. */
const EPSILON = 1e-6

/** Rounds up to 0.1 ms, so that everything that happened by `time` is included. */
export function ceilToTenth(time: number): number {
  return Math.ceil(time * TENTHS_PER_MS - EPSILON) / TENTHS_PER_MS
}
