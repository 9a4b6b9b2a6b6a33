/**
 * The search states visited so far, each a set of linearized operations plus a model
 * state. There can be tens of millions, so this is a flat open-addressing table.
 *
 * A set of operations is identified by a 64-bit Zobrist hash. A collision would prune
 * the search wrongly, in about one of 10^6 histories that take ten million steps.
 */
export class VisitedSet {
  private table = new Uint32Array(3 * MIN_SLOTS)
  private slots = MIN_SLOTS
  private count = 0
  private readonly maxEntries: number

  /** @param limit the maximum number of entries. */
  constructor(limit: number) {
    this.maxEntries = limit
  }

  get isFull(): boolean {
    return this.count >= this.maxEntries
  }

  /** Returns false if the entry was already present. `state` starts at 0. */
  add(hashLow: number, hashHigh: number, state: number): boolean {
    if (2 * this.count >= this.slots) this.grow()
    const isNew = this.put(hashLow >>> 0, hashHigh >>> 0, state + 1)
    if (isNew) this.count += 1
    return isNew
  }

  has(hashLow: number, hashHigh: number, state: number): boolean {
    return this.table[this.offsetOf(hashLow >>> 0, hashHigh >>> 0, state + 1) + 2] !== 0
  }

  private put(hashLow: number, hashHigh: number, stateTag: number): boolean {
    const { table } = this
    const offset = this.offsetOf(hashLow, hashHigh, stateTag)
    if (table[offset + 2] !== 0) return false
    table[offset] = hashLow
    table[offset + 1] = hashHigh
    table[offset + 2] = stateTag
    return true
  }

  /** Where the entry is, or else the empty slot where it belongs. */
  private offsetOf(hashLow: number, hashHigh: number, stateTag: number): number {
    const { table, slots } = this
    const hash = Math.imul(
      hashLow ^ Math.imul(stateTag, HASH_MULTIPLIER),
      HASH_MULTIPLIER,
    )
    for (let slot = (hash >>> 0) % slots; ; slot = (slot + 1) % slots) {
      const offset = 3 * slot
      const tag = table[offset + 2]
      if (tag === 0) return offset
      if (
        tag === stateTag &&
        table[offset] === hashLow &&
        table[offset + 1] === hashHigh
      )
        return offset
    }
  }

  private grow(): void {
    const old = this.table
    this.slots *= 2
    this.table = new Uint32Array(3 * this.slots)
    for (let offset = 0; offset < old.length; offset += 3) {
      const stateTag = old[offset + 2] as number
      if (stateTag !== 0)
        this.put(old[offset] as number, old[offset + 1] as number, stateTag)
    }
  }
}

const MIN_SLOTS = 1024
/** 2^32 divided by the golden ratio, for Fibonacci hashing. */
const HASH_MULTIPLIER = 0x9e3779b1
