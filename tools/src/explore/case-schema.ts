/**
 * The schema of a saved case. It accepts everything that the explorer writes, and
 * rejects cases that would run forever, or do nothing and pass as "no violation".
 */
import { z } from 'zod'
import { MAX_SEED } from '../cli/numbers.ts'
import type { FaultFields, FieldKind } from '../simulator/faults/fault.ts'
import { FAULTS, faultTargets } from '../simulator/faults/index.ts'
import { MAX_DURATION_S, MAX_SERVERS } from './options.ts'

const MAX_FAULTS = 10_000
const MAX_COMMANDS = 100_000
const MAX_STEPS = 1_000
/** Lower, because each of these steps does much more work. */
const MAX_DIRECTORY_STEPS = 100
const MAX_CLIENTS = 100
const MAX_OPERATIONS = 10_000
/** The maximum total length of all commands, in characters. */
const MAX_TOTAL_COMMAND_LENGTH = 100_000_000
/** The maximum length of an RPC name or a command in a trace. */
const MAX_NAME_LENGTH = 100
const MAX_MS = MAX_DURATION_S * 1000
/** How many times faster or slower than global time a clock can run. */
const MAX_CLOCK_FACTOR = 100

const ms = z.number().min(0).max(MAX_MS)
const count = z.int().min(0).max(MAX_SEED)
const id = z
  .int()
  .min(0)
  .max(MAX_SERVERS - 1)
/** A number of entries or file operations. */
const smallCount = z.int().min(0).max(MAX_STEPS)
const fraction = z.number().min(0).max(1)

const FIELDS: Readonly<Record<FieldKind, z.ZodType>> = {
  server: id,
  groups: z.array(z.array(id).max(MAX_SERVERS)).max(MAX_SERVERS),
  chance: fraction,
  ms: ms.min(1),
  'clock rate': z
    .number()
    .min(1 / MAX_CLOCK_FACTOR)
    .max(MAX_CLOCK_FACTOR),
  speed: z.number().positive().max(Number.MAX_SAFE_INTEGER),
  count,
  'crash moment': z.union([
    z.strictObject({ on: z.enum(['time', 'vote', 'append', 'snapshot']) }),
    z.strictObject({ on: z.literal('write'), count }),
  ]),
}

function toZodShape(fields: FaultFields): z.ZodRawShape {
  const shapes = Object.entries(fields).map(([name, field]) => {
    if (typeof field === 'object') return [name, z.strictObject(toZodShape(field))]
    const schema = FIELDS[field.replace('?', '') as FieldKind]
    return [name, field.endsWith('?') ? schema.optional() : schema]
  })
  return Object.fromEntries(shapes)
}

const timingFields = {
  atMs: ms,
  forMs: ms.optional(),
  fromLeader: z.boolean().optional(),
}

const faults = Object.entries(FAULTS).map(([kind, { fields }]) =>
  z.strictObject({ kind: z.literal(kind), ...timingFields, ...toZodShape(fields) }),
)
type OneOrMore = [(typeof faults)[number], ...typeof faults]
const fault = z.discriminatedUnion('kind', faults as OneOrMore)

const step = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('vote'), term: count, votedFor: count.nullable() }),
  z.strictObject({ kind: z.literal('entry'), index: count.min(1), term: count }),
  z.strictObject({ kind: z.literal('sync') }),
])

const walFault = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['torn', 'damage', 'zeros']), share: fraction }),
  z.strictObject({
    kind: z.literal('sectors'),
    shares: z.array(fraction).max(MAX_STEPS),
  }),
  z.strictObject({ kind: z.enum(['power', 'killed', 'failure', 'second']) }),
])

const directoryStep = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('vote'), votedFor: id.nullable() }),
  z.strictObject({ kind: z.literal('entries'), count: smallCount, back: smallCount }),
  z.strictObject({ kind: z.literal('take'), behind: smallCount, meanwhile: smallCount }),
  z.strictObject({
    kind: z.literal('install'),
    ahead: z.int().min(-MAX_STEPS).max(MAX_STEPS),
    isOther: z.boolean(),
  }),
])

const directoryScenario = z.strictObject({
  steps: z.array(directoryStep).max(MAX_DIRECTORY_STEPS),
  failsAfter: smallCount,
})

/** The operations aren't validated here, because only the part knows their format. */
const client = z.strictObject({
  startsAtMs: ms,
  gapMs: ms,
  operations: z.array(z.looseObject({})).max(MAX_OPERATIONS),
})

const traceEvent = { atMs: ms, server: id }
const crash = z.strictObject({ moment: smallCount, written: fraction })
const trace = z
  .array(
    z.discriminatedUnion('do', [
      z.strictObject({
        ...traceEvent,
        do: z.literal('timer'),
        nth: smallCount,
        crash: crash.optional(),
        timer: z.enum(['election', 'heartbeat', 'turn']),
      }),
      z.strictObject({
        ...traceEvent,
        do: z.literal('receive'),
        from: id,
        nth: smallCount,
        crash: crash.optional(),
        method: z.string().max(MAX_NAME_LENGTH),
        kind: z.enum(['request', 'reply']),
      }),
      z.strictObject({
        ...traceEvent,
        do: z.literal('submit'),
        crash: crash.optional(),
        command: z.string().max(MAX_NAME_LENGTH),
      }),
      z.strictObject({ ...traceEvent, do: z.literal('crash'), crash }),
    ]),
  )
  .max(MAX_STEPS)

const timeoutRange = z
  .tuple([ms.min(1), ms])
  .refine(([min, max]) => min <= max, 'the minimum must not exceed the maximum')
const timeoutRanges = z.array(timeoutRange).min(1).max(MAX_SERVERS)

const schedule = z
  .strictObject({
    seed: count,
    servers: z.int().min(1).max(MAX_SERVERS),
    durationMs: ms,
    timeouts: count,
    electionTimeouts: z
      .strictObject({ first: timeoutRanges, restarted: timeoutRanges })
      .nullish(),
    faults: z.array(fault).max(MAX_FAULTS),
    commandsAtMs: z.array(ms).max(MAX_COMMANDS),
    commandLength: count.optional(),
    clients: z.array(client).max(MAX_CLIENTS).optional(),
    lease: z.boolean().optional(),
    freezes: z.enum(['leader', 'followers']).nullish(),
    forgets: z.boolean().optional(),
    story: trace.optional(),
    file: z
      .strictObject({ steps: z.array(step).max(MAX_STEPS), trouble: walFault })
      .nullable(),
    folder: directoryScenario.nullish(),
  })
  .superRefine(
    ({ servers, faults, commandsAtMs, commandLength = 0, story }, context) => {
      if (commandLength * commandsAtMs.length > MAX_TOTAL_COMMAND_LENGTH) {
        const message = `the commands total more than ${MAX_TOTAL_COMMAND_LENGTH} characters`
        context.addIssue({ code: 'custom', message, path: ['commandLength'] })
      }
      const faultIndex = faults.findIndex((item) =>
        faultTargets(item).some((id) => id >= servers),
      )
      const message = `server IDs must be from 0 to ${servers - 1}`
      if (faultIndex !== -1)
        context.addIssue({ code: 'custom', message, path: ['faults', faultIndex] })
      const eventIndex = story?.findIndex((item) => item.server >= servers) ?? -1
      if (eventIndex !== -1)
        context.addIssue({ code: 'custom', message, path: ['story', eventIndex] })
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
