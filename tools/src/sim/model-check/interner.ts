/** Maps long strings to small integer IDs. Distinct strings get distinct IDs. */
export class Interner {
  private readonly ids = new Map<string, number>()

  of(text: string): number {
    const id = this.ids.get(text) ?? this.ids.size
    this.ids.set(text, id)
    return id
  }
}

/** IDs below this fit in one character. The top bit means that another one follows. */
const CONTINUATION_BIT = 0x8000

/** Packs a sequence of IDs into a short, unique string for use as a set or map key. */
export function stateKey(ids: readonly number[]): string {
  if (ids.every((id) => id < CONTINUATION_BIT)) return String.fromCharCode(...ids)
  const codes: number[] = []
  for (const id of ids) {
    if (id >= CONTINUATION_BIT)
      codes.push(CONTINUATION_BIT + Math.floor(id / CONTINUATION_BIT))
    codes.push(id % CONTINUATION_BIT)
  }
  return String.fromCharCode(...codes)
}
