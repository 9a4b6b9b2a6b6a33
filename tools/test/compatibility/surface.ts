/** The format of the files in released/: one line of `owner: name name …` per owner. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Items of the form `owner: name`, such as `part7 serve: --id`. */
export type Surface = readonly string[]

export function itemsOf(owner: string, names: readonly string[]): string[] {
  return names.map((name) => `${owner}: ${name}`)
}

export function releasedFile(kind: string): string {
  return join(import.meta.dirname, 'released', `${kind}.txt`)
}

/** Expands an owner like `part[45]` to `part4` and `part5`. */
export function readReleased(kind: string): Surface {
  const file = releasedFile(kind)
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : []
  return lines.flatMap((line) => {
    const [owner = '', names = ''] = line.split(': ')
    const [, digits, rest] = /^part\[(\d+)\](.*)/.exec(owner) ?? []
    const owners = digits ? [...digits].map((digit) => `part${digit}${rest}`) : [owner]
    return owners.flatMap((expandedOwner) => itemsOf(expandedOwner, names.split(' ')))
  })
}

/** Lists a name only once if several parts share it. */
export function formatSurface(surface: Surface): string {
  const partsByItem = new Map<string, string>()
  for (const item of new Set(surface.toSorted())) {
    const key = item.replace(/^part\d/, 'part#')
    partsByItem.set(key, (partsByItem.get(key) ?? '') + item.charAt('part'.length))
  }
  const lines = new Map<string, string>()
  for (const [key, parts] of partsByItem) {
    const [owner = '', name] = key.replace(/^part#/, `part[${parts}]`).split(': ')
    lines.set(owner, `${lines.get(owner) ?? `${owner}:`} ${name}`)
  }
  return `${[...lines.values()].join('\n')}\n`
}

/** The paths of all fields in a JSON value, such as `members.id`. Arrays are flattened. */
export function fieldsOf(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(fieldsOf)
  if (typeof value !== 'object' || value === null) return []
  // Keys that aren't identifiers are data: server IDs, or descriptions.
  return Object.entries(value)
    .filter(([key]) => /^[a-z]\w*$/i.test(key))
    .flatMap(([key, child]) => [key, ...fieldsOf(child).map((path) => `${key}.${path}`)])
}
