/**
 * The schema of a saved case. It accepts everything that the explorer writes, and
 * rejects cases that would run forever, or do nothing and pass as "no violation".
 */
import { z } from 'zod'
import { MAX_SEED } from '../cli/numbers.ts'
import type { FieldKind, Fields } from '../lab/faults/fault.ts'
import { FAULTS, serversOf } from '../lab/faults/index.ts'
import { MAX_DURATION_S, MAX_SERVERS } from './options.ts'

const MOST_FAULTS = 10_000
const MOST_COMMANDS = 100_000
const MOST_STEPS = 1_000
/** Lower, because each of these steps does much more work. */
const MOST_FOLDER_STEPS = 100
const MOST_CLIENTS = 100
const MOST_OPERATIONS = 10_000
/** The maximum total length of all commands, in characters. */
const MOST_TEXT = 100_000_000
/** The maximum length of an RPC name or a command in a trace. */
const MOST_NAME = 100
const MOST_MS = MAX_DURATION_S * 1000
/** How many times faster or slower than global time a clock can run. */
const FASTEST_CLOCK = 100

const ms = z.number().min(0).max(MOST_MS)
const count = z.int().min(0).max(MAX_SEED)
const id = z
  .int()
  .min(0)
  .max(MAX_SERVERS - 1)
/** A number of entries or file operations. */
const few = z.int().min(0).max(MOST_STEPS)
const share = z.number().min(0).max(1)

const FIELDS: Readonly<Record<FieldKind, z.ZodType>> = {
  server: id,
  groups: z.array(z.array(id).max(MAX_SERVERS)).max(MAX_SERVERS),
  chance: share,
  ms: ms.min(1),
  'clock rate': z
    .number()
    .min(1 / FASTEST_CLOCK)
    .max(FASTEST_CLOCK),
  speed: z.number().positive().max(Number.MAX_SAFE_INTEGER),
  count,
  'crash moment': z.union([
    z.strictObject({ on: z.enum(['time', 'vote', 'append', 'snapshot']) }),
    z.strictObject({ on: z.literal('write'), count }),
  ]),
}

function shapeOf(fields: Fields): z.ZodRawShape {
  const shapes = Object.entries(fields).map(([name, field]) => {
    if (typeof field === 'object') return [name, z.strictObject(shapeOf(field))]
    const schema = FIELDS[field.replace('?', '') as FieldKind]
    return [name, field.endsWith('?') ? schema.optional() : schema]
  })
  return Object.fromEntries(shapes)
}

const timed = { atMs: ms, forMs: ms.optional(), fromLeader: z.boolean().optional() }

const faults = Object.entries(FAULTS).map(([kind, { fields }]) =>
  z.strictObject({ kind: z.literal(kind), ...timed, ...shapeOf(fields) }),
)
type OneOrMore = [(typeof faults)[number], ...typeof faults]
const fault = z.discriminatedUnion('kind', faults as OneOrMore)

const step = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('vote'), term: count, votedFor: count.nullable() }),
  z.strictObject({ kind: z.literal('entry'), index: count.min(1), term: count }),
  z.strictObject({ kind: z.literal('sync') }),
])

const trouble = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['torn', 'damage', 'zeros']), share }),
  z.strictObject({ kind: z.literal('sectors'), shares: z.array(share).max(MOST_STEPS) }),
  z.strictObject({ kind: z.enum(['power', 'killed', 'failure', 'second']) }),
])

const folderStep = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('vote'), votedFor: id.nullable() }),
  z.strictObject({ kind: z.literal('entries'), count: few, back: few }),
  z.strictObject({ kind: z.literal('take'), behind: few, meanwhile: few }),
  z.strictObject({
    kind: z.literal('install'),
    ahead: z.int().min(-MOST_STEPS).max(MOST_STEPS),
    isOther: z.boolean(),
  }),
])

const folder = z.strictObject({
  steps: z.array(folderStep).max(MOST_FOLDER_STEPS),
  failsAfter: few,
})

/** The operations aren't validated here, because only the part knows their format. */
const client = z.strictObject({
  startsAtMs: ms,
  gapMs: ms,
  operations: z.array(z.looseObject({})).max(MOST_OPERATIONS),
})

const scene = { atMs: ms, server: id }
const crash = z.strictObject({ moment: few, written: share })
const story = z
  .array(
    z.discriminatedUnion('do', [
      z.strictObject({
        ...{ ...scene, do: z.literal('timer'), nth: few, crash: crash.optional() },
        timer: z.enum(['election', 'heartbeat', 'turn']),
      }),
      z.strictObject({
        ...{
          ...scene,
          do: z.literal('receive'),
          from: id,
          nth: few,
          crash: crash.optional(),
        },
        method: z.string().max(MOST_NAME),
        kind: z.enum(['request', 'reply']),
      }),
      z.strictObject({
        ...{ ...scene, do: z.literal('submit'), crash: crash.optional() },
        command: z.string().max(MOST_NAME),
      }),
      z.strictObject({ ...scene, do: z.literal('crash'), crash }),
    ]),
  )
  .max(MOST_STEPS)

const schedule = z
  .strictObject({
    seed: count,
    servers: z.int().min(1).max(MAX_SERVERS),
    durationMs: ms,
    timeouts: count,
    faults: z.array(fault).max(MOST_FAULTS),
    commandsAtMs: z.array(ms).max(MOST_COMMANDS),
    commandLength: count.optional(),
    clients: z.array(client).max(MOST_CLIENTS).optional(),
    lease: z.boolean().optional(),
    forgets: z.boolean().optional(),
    story: story.optional(),
    file: z.strictObject({ steps: z.array(step).max(MOST_STEPS), trouble }).nullable(),
    folder: folder.nullish(),
  })
  .superRefine(
    ({ servers, faults, commandsAtMs, commandLength = 0, story }, context) => {
      if (commandLength * commandsAtMs.length > MOST_TEXT) {
        const message = `the commands total more than ${MOST_TEXT} characters`
        context.addIssue({ code: 'custom', message, path: ['commandLength'] })
      }
      const at = faults.findIndex((one) => serversOf(one).some((id) => id >= servers))
      const message = `server IDs must be from 0 to ${servers - 1}`
      if (at !== -1) context.addIssue({ code: 'custom', message, path: ['faults', at] })
      const scene = story?.findIndex((one) => one.server >= servers) ?? -1
      if (scene !== -1)
        context.addIssue({ code: 'custom', message, path: ['story', scene] })
    },
  )

const text = z.string().max(10_000)

export const caseSchema = z.strictObject({
  part: z
    .string()
    .regex(/^((exercises|puzzles)\/.*)?part\d+$/, 'expected a part name such as part3'),
  mistake: text.optional(),
  foundWithSeed: count,
  violation: z.strictObject({ invariant: text, message: text, atMs: z.number() }),
  schedule,
})
