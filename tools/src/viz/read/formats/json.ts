/** JSON lines from ordinary loggers, such as slog, zap, zerolog, pino and structlog. */

import type { Fields } from '../ndjson.ts'
import { FieldMapper } from './field-mapper.ts'
import type { FormatOptions, LogFormat } from './format.ts'
import { StructuredReader } from './structured.ts'

export interface JsonOptions extends FormatOptions {
  /** The Raft group to check, if the log mixes several. */
  readonly group?: string | undefined
}

/**
 * Picks the first Raft group in the sample, or one that is in `chosen`: the servers' logs
 * may begin with different groups, and must agree on one.
 */
function chooseGroup(
  sample: readonly Fields[],
  options: FormatOptions,
  chosen: Set<string>,
): string | undefined {
  const mapper = new FieldMapper(options)
  const groups = sample.flatMap((fields) => {
    const { cluster, term, currentTerm } = mapper.read(fields)
    return (term ?? currentTerm) === undefined ? [] : (cluster ?? [])
  })
  const group = groups.find((id) => chosen.has(id)) ?? groups[0]
  if (group !== undefined) chosen.add(group)
  return group
}

export const json: LogFormat = {
  name: 'JSON',
  splitBrainHint:
    'if these logs mix several Raft groups, name the field that tells them apart ' +
    'with --field cluster=NAME',
  chooseGroup,
  isRequested: (fields, options) =>
    Object.values(options.fields ?? {}).some((name) => fields?.[name] !== undefined),
  recognizes(_text, fields, options) {
    // Created first, so that an invalid --field is reported for text input too.
    const mapper = new FieldMapper(options)
    if (!fields) return false
    const { time, server, role, term, currentTerm, msg, event } = mapper.read(fields)
    const hasState = (term ?? currentTerm ?? role) !== undefined
    if (hasState) return (server ?? time) !== undefined
    return (
      options.fields?.server !== undefined &&
      server !== undefined &&
      (msg ?? event) !== undefined
    )
  },
  createParser(options: JsonOptions) {
    const mapper = new FieldMapper(options)
    const reader = new StructuredReader(options.group)
    return {
      parse: (text, fields) =>
        fields ? reader.read(mapper.read(fields), text) : { event: 'other', msg: text },
      notes: () => [...mapper.notes(), ...reader.notes()],
    }
  },
}
