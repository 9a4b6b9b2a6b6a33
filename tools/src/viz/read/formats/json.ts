/** JSON lines from ordinary loggers, such as slog, zap, zerolog, pino and structlog. */
import { FieldMapper } from './field-mapper.ts'
import type { LogFormat } from './format.ts'
import { StructuredReader } from './structured.ts'

export const json: LogFormat = {
  name: 'JSON',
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
  createParser(options) {
    const mapper = new FieldMapper(options)
    const reader = new StructuredReader()
    return {
      parse: (text, fields) =>
        fields ? reader.read(mapper.read(fields), text) : { event: 'other', msg: text },
      notes: () => [...mapper.notes(), ...reader.notes()],
    }
  },
}
