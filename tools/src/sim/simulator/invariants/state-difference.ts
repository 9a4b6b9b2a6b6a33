/** Finds the first key or session in which two serialized state machines differ. */

const MAX_VALUE_LENGTH = 40

type Fields = Record<string, unknown>
/** The items of a state by name, such as `key "x"` or `session 2`. */
type Items = Map<string, { readonly rank: number; readonly fields: Fields }>

/** A session's counters and the clock often differ only because something else does. */
const RANK = { key: 0, response: 1, session: 2, clock: 3 }

interface ServerState {
  readonly id: number
  /** JSON, or one JSON value per line. */
  readonly state: string
}

/** The states must not be equal. */
export function describeDifference(a: ServerState, b: ServerState): string {
  const [itemsA, itemsB] = [itemsOf(a.state), itemsOf(b.state)]
  const names = [...new Set([...itemsA.keys(), ...itemsB.keys()])]
  const rankOf = (name: string) => (itemsA.get(name) ?? itemsB.get(name))?.rank ?? 0
  const other = a.id === b.id ? 'its earlier incarnation' : `server ${b.id}`
  for (const name of names.sort((x, y) => rankOf(x) - rankOf(y))) {
    const [itemA, itemB] = [itemsA.get(name)?.fields, itemsB.get(name)?.fields]
    if (!itemA) return `server ${a.id} lacks ${name}, which ${other} had`
    if (!itemB) return `server ${a.id} has ${name}, which ${other} lacked`
    const fields = Object.keys({ ...itemA, ...itemB }).filter(
      (each) => JSON.stringify(itemA[each]) !== JSON.stringify(itemB[each]),
    )
    if (fields.length === 0) continue
    const [textA, textB] = [itemA, itemB].map((item) =>
      fields.map((field) => `${field} ${format(item[field])}`).join(', '),
    )
    return `${name} has ${textA} on server ${a.id}, but ${other} had ${textB}`
  }
  if (names.length > 0)
    return `server ${a.id} orders its keys or sessions differently than ${other} did`
  // The states are in a format of their own.
  const [linesA, linesB] = [a.state.split('\n'), b.state.split('\n')]
  let line = 0
  while (linesA[line] === linesB[line]) line += 1
  const [textA, textB] = [linesA, linesB].map((lines) =>
    keepEnd(lines[line] || 'nothing more'),
  )
  return `server ${a.id} has ${textA} where ${other} had ${textB}`
}

function itemsOf(state: string): Items {
  const items: Items = new Map()
  for (const line of state.split('\n')) {
    try {
      collect(JSON.parse(line), items)
    } catch {
      // Not one of the formats below.
    }
  }
  return items
}

/** Knows part 4's pairs, part 5's digest, and the lines of a snapshot from part 6 on. */
function collect(value: unknown, items: Items): void {
  if (!(value instanceof Object)) return
  const { key, client, responseCache, acknowledged, time, pair, answer } =
    value as Fields
  const add = (rank: number, name: string, fields: unknown) =>
    items.set(name, { rank, fields: Object(fields) })
  const addResponse = (session: unknown, serial: unknown, result: unknown) =>
    add(RANK.response, `the cached response ${serial} of session ${session}`, result)
  if (time !== undefined)
    add(
      RANK.clock,
      'the state machine’s clock',
      time instanceof Object ? time : { time },
    )
  if (typeof key === 'string') add(RANK.key, `key ${format(key)}`, value)
  else if (client !== undefined) {
    const { responseCache: _cache, ...session } = value as Fields
    const responses = Array.isArray(responseCache) ? responseCache : []
    for (const [i, cached] of responses.entries())
      if (cached) addResponse(client, Number(acknowledged) + 1 + i, cached.result)
    add(RANK.session, `session ${client}`, session)
  } else if (Array.isArray(answer)) addResponse(answer[0], answer[1], answer[2])
  else if (Array.isArray(pair)) {
    const [version, length, text] = pair
    collect(
      { key: text.slice(0, length), value: text.slice(length + 1), version },
      items,
    )
  } else for (const inner of Object.values(value)) collect(inner, items)
}

function format(value: unknown): string {
  return keepEnd(JSON.stringify(value) ?? 'none')
}

/** Appends make a long value differ at its end. */
function keepEnd(text: string): string {
  return text.length > MAX_VALUE_LENGTH ? `…${text.slice(-MAX_VALUE_LENGTH)}` : text
}
