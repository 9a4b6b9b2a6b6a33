/** A copy of an object's fields, for noticing cheaply that another one prints the same. */
export class Fields {
  private readonly names: readonly string[]
  private readonly values: readonly unknown[]

  constructor(object: object) {
    this.names = Object.keys(object)
    this.values = Object.values(object)
  }

  /**
   * @param depth objects nested any deeper never match. By default, that includes an
   * entry's configuration, whose description depends on the lines before it.
   */
  matches(object: object, depth = 2): boolean {
    let count = 0
    for (const name in object) {
      const value = (object as Record<string, unknown>)[name]
      if (!isSame(value, this.values[count], depth) || name !== this.names[count])
        return false
      count += 1
    }
    return count === this.names.length
  }
}

function isSame(a: unknown, b: unknown, depth: number): boolean {
  if (typeof a !== 'object' || a === null) return a === b
  if (typeof b !== 'object' || b === null || depth === 0) return false
  if (Array.isArray(a) || Array.isArray(b)) {
    if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false
    for (let i = 0; i < a.length; i += 1)
      if (!isSame(a[i], b[i], depth - 1)) return false
    return true
  }
  return new Fields(b).matches(a, depth - 1)
}
