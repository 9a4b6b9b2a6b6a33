/** Finds our fields in a logger's JSON objects, by synonym or by --field. */
import { UsageError } from '../../../cli/exit.ts'
import type { Fields } from '../ndjson.ts'
import { classify, extractWords, isAboutOthers } from './event-words.ts'
import {
  FIELD_NAMES,
  FIELDS,
  type FieldName,
  type FieldValues,
  normalizeFieldName,
  resolveFieldName,
} from './field-names.ts'
import type { FormatOptions } from './format.ts'

/** Objects that describe the writer. Others, such as `args` or `peer`, may describe anyone. */
const OWN_PREFIX =
  /^(?:(?:fields|attrs|attributes|context|ctx|data|extra|record|span|properties|mdc|labels|meta|metadata|jsonpayload|state|status|self|node|server)\.|raft[._-]?)/i
const MAX_DEPTH = 5
/** Bounds memory when a log uses data as keys. */
const MAX_PATHS = 1000
const MAX_LISTED = 12
const EXPLICIT = -1

interface Meaning {
  readonly name: FieldName
  readonly path: string
  /** The lowest rank wins when a line has several synonyms. */
  readonly rank: number
}
type Matches = Map<FieldName, { readonly meaning: Meaning; readonly value: unknown }>

const SYNONYMS = FIELD_NAMES.map((name) => ({
  name,
  synonyms: FIELDS[name][1].split(' ').map(normalizeFieldName),
}))

function inferMeanings(path: string): Meaning[] {
  let rest = path
  for (let depth = 0; depth < MAX_DEPTH; depth += 1) {
    const key = normalizeFieldName(rest)
    const meanings = SYNONYMS.filter(({ synonyms }) => synonyms.includes(key)).map(
      ({ name, synonyms }) => ({
        name,
        path,
        rank: synonyms.indexOf(key) * MAX_DEPTH + depth,
      }),
    )
    if (meanings.length > 0 || !OWN_PREFIX.test(rest)) return meanings
    rest = rest.replace(OWN_PREFIX, '')
  }
  return []
}

/** @throws UsageError for an invalid --field. */
function explicitFields({ fields = {} }: FormatOptions): Meaning[] {
  return Object.entries(fields).map(([givenName, path]) => {
    const name = resolveFieldName(givenName, '--field')
    if (path === '')
      throw new UsageError(`--field ${name} needs a path, as in --field server=node.id`)
    return { name, path, rank: EXPLICIT }
  })
}

export class FieldMapper {
  private readonly explicit: readonly Meaning[]
  private readonly meanings = new Map<string, readonly Meaning[]>()
  private readonly used = new Set<Meaning>()
  /** Once one field identifies the writer, its synonyms probably identify peers. */
  private serverField: Meaning | undefined

  constructor(options: FormatOptions) {
    this.explicit = explicitFields(options)
  }

  read(fields: Fields): FieldValues {
    const matches: Matches = new Map()
    this.collect(fields, '', 1, matches)
    const values: FieldValues = Object.fromEntries(
      [...matches].map(([name, { value }]) => [name, value]),
    )
    const server = matches.get('server')?.meaning
    if (server && this.identifiesWriter(server, values)) this.serverField = server
    else {
      values.server = undefined
      matches.delete('server')
    }
    for (const { meaning } of matches.values()) {
      if (meaning.rank === EXPLICIT || this.used.size < MAX_PATHS) this.used.add(meaning)
    }
    return values
  }

  notes(): string[] {
    const used = [...this.used]
    const assignment = ({ name, path }: Meaning): string => `${name}=${path}`
    const inferred = used.filter(
      ({ name, path, rank }) => rank !== EXPLICIT && name !== path,
    )
    const ignored = [...this.meanings.keys()].filter(
      (key) =>
        !used.some(
          ({ path }) => `${key}.`.startsWith(`${path}.`) || path.startsWith(`${key}.`),
        ),
    )
    const missing = ['time', 'server', 'term'].filter(
      (wanted) =>
        !used.some(
          ({ name }) => name === wanted || (wanted === 'term' && name === 'currentTerm'),
        ),
    )
    return [
      ...listNote('inferred fields', inferred.map(assignment)),
      ...listNote('ignored fields', ignored),
      ...listNote(
        'no line has a usable value for --field',
        this.explicit.filter((field) => !this.used.has(field)).map(assignment),
      ),
      ...missing.map(
        (name) => `found no ${name} field; name it with --field ${name}=PATH`,
      ),
    ]
  }

  private identifiesWriter(field: Meaning, values: FieldValues): boolean {
    if (field.rank === EXPLICIT || field.path === this.serverField?.path) return true
    if (this.serverField && this.serverField.rank < field.rank) return false
    const event = classify(values)
    // A bare `id` is just as often a request's.
    if (/^(?:fields\.|data\.)?id$/i.test(field.path))
      return ['start', 'role', 'timer'].includes(event)
    if (
      event === 'role' ||
      (values.peer ?? values.to ?? values.from ?? values.votedFor ?? values.candidate)
    )
      return true
    return !['send', 'vote'].includes(event) && !isAboutOthers(extractWords(values))
  }

  private collect(
    fields: object,
    prefix: string,
    depth: number,
    matches: Matches,
  ): void {
    for (const [key, raw] of Object.entries(fields)) {
      const path = prefix + key
      for (const meaning of this.meaningsOf(path)) {
        const value = FIELDS[meaning.name][0](raw)
        const current = matches.get(meaning.name)?.meaning
        if (
          value === undefined ||
          (current && this.rankOf(current) <= this.rankOf(meaning))
        )
          continue
        matches.set(meaning.name, { meaning, value })
      }
      if (typeof raw !== 'object' || raw === null) continue
      const inner = `${path}.`
      const isNamed = this.explicit.some((field) => field.path.startsWith(inner))
      if (isNamed || (depth < MAX_DEPTH && !Array.isArray(raw)))
        this.collect(raw, inner, depth + 1, matches)
    }
  }

  private rankOf(meaning: Meaning): number {
    return meaning === this.serverField ? EXPLICIT : meaning.rank
  }

  private meaningsOf(path: string): readonly Meaning[] {
    const cached = this.meanings.get(path)
    if (cached) return cached
    const overrides = this.explicit.filter((field) => field.path === path)
    const isUnmapped = ({ name }: Meaning): boolean =>
      this.explicit.every(
        (field) =>
          field.name !== name && !(field.name === 'term' && name === 'currentTerm'),
      )
    const meanings =
      overrides.length > 0 ? overrides : inferMeanings(path).filter(isUnmapped)
    if (this.meanings.size < MAX_PATHS) this.meanings.set(path, meanings)
    return meanings
  }
}

function listNote(title: string, items: readonly string[]): string[] {
  if (items.length === 0) return []
  const shown = [...items]
    .sort()
    .slice(0, MAX_LISTED)
    .map((item) => JSON.stringify(item.slice(0, 60)).slice(1, -1))
  const more = items.length > MAX_LISTED ? ` and ${items.length - MAX_LISTED} more` : ''
  return [`${title}: ${shown.join(', ')}${more}`]
}
