/** A copy of an object's fields, for noticing cheaply that another one prints the same. */
export class Fields {
  private readonly names: readonly string[]
  private readonly values: readonly unknown[]

  constructor(object: object) {
    this.names = Object.keys(object)
    this.values = Object.values(object)
  }

  /** Nested objects and arrays match only if they are empty. */
  matches(object: object): boolean {
    let count = 0
    for (const name in object) {
      const value = (object as Record<string, unknown>)[name]
      if (!isSameLeaf(value, this.values[count]) || name !== this.names[count])
        return false
      count += 1
    }
    return count === this.names.length
  }
}

function isSameLeaf(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || a === null) return a === b
  if (typeof b !== 'object' || b === null) return false
  if (Array.isArray(a)) return Array.isArray(b) && a.length + b.length === 0
  return !Array.isArray(b) && isEmpty(a) && isEmpty(b)
}

function isEmpty(object: object): boolean {
  for (const _ in object) return false
  return true
}
