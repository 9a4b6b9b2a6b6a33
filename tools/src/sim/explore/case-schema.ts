/**
 * The schema of a saved case. It accepts everything that the explorer writes, and
 * rejects cases that would run forever, or do nothing and pass as "no violation".
 */
import { z } from 'zod'
import { MAX_SEED } from '../../base/cli/numbers.ts'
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

const msSchema = z.number().min(0).max(MAX_MS)
const countSchema = z.int().min(0).max(MAX_SEED)
const idSchema = z
  .int()
  .min(0)
  .max(MAX_SERVERS - 1)
/** A number of entries or file operations. */
const smallCountSchema = z.int().min(0).max(MAX_STEPS)
const fractionSchema = z.number().min(0).max(1)

const FIELD_SCHEMAS: Readonly<Record<FieldKind, z.ZodType>> = {
  server: idSchema,
  groups: z.array(z.array(idSchema).max(MAX_SERVERS)).max(MAX_SERVERS),
  chance: fractionSchema,
  ms: msSchema.min(1),
  'clock rate': z
    .number()
    .min(1 / MAX_CLOCK_FACTOR)
    .max(MAX_CLOCK_FACTOR),
  speed: z.number().positive().max(Number.MAX_SAFE_INTEGER),
  count: countSchema,
  'crash moment': z.union([
    z.strictObject({ on: z.enum(['time', 'vote', 'append', 'snapshot']) }),
    z.strictObject({ on: z.literal('write'), count: countSchema }),
  ]),
}

function toZodShape(fields: FaultFields): z.ZodRawShape {
  const shapes = Object.entries(fields).map(([name, field]) => {
    if (typeof field === 'object') return [name, z.strictObject(toZodShape(field))]
    const schema = FIELD_SCHEMAS[field.replace('?', '') as FieldKind]
    return [name, field.endsWith('?') ? schema.optional() : schema]
  })
  return Object.fromEntries(shapes)
}

const timingFields = {
  atMs: msSchema,
  forMs: msSchema.optional(),
  fromLeader: z.boolean().optional(),
}

const faultSchemas = Object.entries(FAULTS).map(([kind, { fields }]) =>
  z.strictObject({ kind: z.literal(kind), ...timingFields, ...toZodShape(fields) }),
)
type OneOrMore = [(typeof faultSchemas)[number], ...typeof faultSchemas]
const faultSchema = z.discriminatedUnion('kind', faultSchemas as OneOrMore)

const walStepSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('vote'),
    term: countSchema,
    votedFor: countSchema.nullable(),
  }),
  z.strictObject({
    kind: z.literal('entry'),
    index: countSchema.min(1),
    term: countSchema,
  }),
  z.strictObject({ kind: z.literal('sync') }),
])

const walFault = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.enum(['torn', 'damage', 'zeros']), share: fractionSchema }),
  z.strictObject({
    kind: z.literal('sectors'),
    shares: z.array(fractionSchema).max(MAX_STEPS),
  }),
  z.strictObject({ kind: z.enum(['power', 'killed', 'failure', 'second']) }),
])

const directoryStep = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('vote'), votedFor: idSchema.nullable() }),
  z.strictObject({
    kind: z.literal('entries'),
    count: smallCountSchema,
    back: smallCountSchema,
  }),
  z.strictObject({
    kind: z.literal('take'),
    behind: smallCountSchema,
    meanwhile: smallCountSchema,
  }),
  z.strictObject({
    kind: z.literal('install'),
    ahead: z.int().min(-MAX_STEPS).max(MAX_STEPS),
    isOther: z.boolean(),
  }),
])

const directoryScenario = z.strictObject({
  steps: z.array(directoryStep).max(MAX_DIRECTORY_STEPS),
  failsAfter: smallCountSchema,
})

/** The operations aren't validated here, because only the part knows their format. */
const clientSchema = z.strictObject({
  startsAtMs: msSchema,
  gapMs: msSchema,
  operations: z.array(z.looseObject({})).max(MAX_OPERATIONS),
})

const eventFields = { atMs: msSchema, server: idSchema }
const crashSchema = z.strictObject({ moment: smallCountSchema, written: fractionSchema })
const traceSchema = z
  .array(
    z.discriminatedUnion('do', [
      z.strictObject({
        ...eventFields,
        do: z.literal('timer'),
        nth: smallCountSchema,
        crash: crashSchema.optional(),
        timer: z.enum(['election', 'heartbeat', 'turn']),
      }),
      z.strictObject({
        ...eventFields,
        do: z.literal('receive'),
        from: idSchema,
        nth: smallCountSchema,
        crash: crashSchema.optional(),
        method: z.string().max(MAX_NAME_LENGTH),
        kind: z.enum(['request', 'reply']),
      }),
      z.strictObject({
        ...eventFields,
        do: z.literal('submit'),
        crash: crashSchema.optional(),
        command: z.string().max(MAX_NAME_LENGTH),
      }),
      z.strictObject({ ...eventFields, do: z.literal('crash'), crash: crashSchema }),
    ]),
  )
  .max(MAX_STEPS)

const timeoutRange = z
  .tuple([msSchema.min(1), msSchema])
  .refine(([min, max]) => min <= max, 'the minimum must not exceed the maximum')
const timeoutRanges = z.array(timeoutRange).min(1).max(MAX_SERVERS)

const scheduleSchema = z
  .strictObject({
    seed: countSchema,
    servers: z.int().min(1).max(MAX_SERVERS),
    durationMs: msSchema,
    timeouts: countSchema,
    electionTimeouts: z
      .strictObject({ first: timeoutRanges, restarted: timeoutRanges })
      .nullish(),
    faults: z.array(faultSchema).max(MAX_FAULTS),
    commandsAtMs: z.array(msSchema).max(MAX_COMMANDS),
    commandLength: countSchema.optional(),
    clients: z.array(clientSchema).max(MAX_CLIENTS).optional(),
    lease: z.boolean().optional(),
    freezes: z.enum(['leader', 'followers']).nullish(),
    forgets: z.boolean().optional(),
    story: traceSchema.optional(),
    file: z
      .strictObject({ steps: z.array(walStepSchema).max(MAX_STEPS), trouble: walFault })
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

const textSchema = z.string().max(10_000)

export const caseSchema = z.strictObject({
  part: z
    .string()
    .regex(/^((exercises|puzzles)\/.*)?part\d+$/, 'expected a part name such as part3'),
  mistake: textSchema.optional(),
  foundWithSeed: countSchema,
  violation: z.strictObject({
    invariant: textSchema,
    message: textSchema,
    atMs: z.number(),
  }),
  schedule: scheduleSchema,
})
