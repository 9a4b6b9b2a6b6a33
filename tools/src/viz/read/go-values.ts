/** Turns `{Term:1 CandidateId:2 Entries:[…]}` into fields, with this project's names. */
export function readGoFields(text: string): Record<string, unknown> {
  const fields: Record<string, unknown> = {}
  let rest = text.startsWith('{') ? text.slice(1, -1) : text
  for (;;) {
    const [match, name = '', firstChar = ''] = /^\s*([A-Za-z]\w*):(.?)/s.exec(rest) ?? []
    if (match === undefined) return fields
    const valueStart = match.length - firstChar.length
    const length = valueLength(rest.slice(valueStart))
    const value = rest.slice(valueStart, valueStart + length)
    fields[name.charAt(0).toLowerCase() + name.slice(1)] = readGoValue(value)
    rest = rest.slice(valueStart + length)
  }
}

/** The length of the first value, which ends at the first space outside brackets. */
function valueLength(text: string): number {
  let depth = 0
  for (let i = 0; i < text.length; i += 1) {
    const character = text.charAt(i)
    if ('{[('.includes(character)) depth += 1
    if ('}])'.includes(character)) depth -= 1
    if (character === ' ' && depth === 0) return i
  }
  return text.length
}

function readGoValue(value: string): unknown {
  if (value === 'true' || value === 'false') return value === 'true'
  if (/^-?\d+$/.test(value)) return Number(value)
  if (value === '[]') return []
  const entries = /^\[(\{.*\})\]$/s.exec(value)
  return entries ? readGoEntries(entries[1] ?? '') : value
}

/** Turns `{Command:42 Term:1} {Command:7 Term:1}` into entries, without indexes. */
function readGoEntries(text: string): unknown[] {
  return splitGoList(text).map((item) => {
    const [, command, term] = /^\{Command:(.*) Term:(\d+)\}$/s.exec(item) ?? []
    return term === undefined ? item : { command, term: Number(term) }
  })
}

/** Splits a Go-formatted list at the spaces outside brackets. */
export function splitGoList(text: string): string[] {
  const items: string[] = []
  let rest = text
  while (rest.length > 0) {
    const length = valueLength(rest)
    items.push(rest.slice(0, length))
    rest = rest.slice(length + 1)
  }
  return items
}
