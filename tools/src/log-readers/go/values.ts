/** Turns `{Term:1 CandidateId:2 Entries:[…]}` into fields, with this project's names. */
export function readGoFields(text: string): Record<string, unknown> {
  const fields: Record<string, unknown> = {}
  for (const item of splitGoList(text.startsWith('{') ? text.slice(1, -1) : text)) {
    if (item.trim() === '') continue
    const [, name, value = ''] = /^\s*([A-Za-z]\w*):(.*)$/s.exec(item) ?? []
    if (name === undefined) break
    fields[name.charAt(0).toLowerCase() + name.slice(1)] = readGoValue(value)
  }
  return fields
}

function readGoValue(value: string): unknown {
  if (value === 'true' || value === 'false') return value === 'true'
  if (/^-?\d+$/.test(value)) return Number(value)
  if (value === '[]') return []
  const [, entries] = /^\[(\{.*\})\]$/s.exec(value) ?? []
  return entries ? splitGoList(entries).map(readGoEntry) : value
}

/** Turns `{Command:42 Term:1}` into an entry, without an index. */
function readGoEntry(text: string): unknown {
  const [, command, term] = /^\{Command:(.*) Term:(\d+)\}$/s.exec(text) ?? []
  return term === undefined ? text : { command, term: Number(term) }
}

/** Splits a Go-formatted list at the spaces outside brackets. */
export function splitGoList(text: string): string[] {
  const items: string[] = []
  let start = 0
  let depth = 0
  for (let i = 0; i < text.length; i += 1) {
    const character = text[i]
    if (character === '{' || character === '[' || character === '(') depth += 1
    else if (character === '}' || character === ']' || character === ')') depth -= 1
    else if (character === ' ' && depth === 0) {
      items.push(text.slice(start, i))
      start = i + 1
    }
  }
  if (start < text.length) items.push(text.slice(start))
  return items
}
