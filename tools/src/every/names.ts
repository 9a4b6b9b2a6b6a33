/** Maps long strings to small integer IDs. Distinct strings get distinct IDs. */
export class Names {
  private readonly numbers = new Map<string, number>()

  of(text: string): number {
    const name = this.numbers.get(text) ?? this.numbers.size
    this.numbers.set(text, name)
    return name
  }
}

/** IDs below this fit in one character. The top bit means that another one follows. */
const SMALL = 0x8000

/** Packs a sequence of IDs into a short, unique string for use as a set or map key. */
export function keyOf(names: readonly number[]): string {
  if (names.every((name) => name < SMALL)) return String.fromCharCode(...names)
  const codes: number[] = []
  for (const name of names) {
    if (name >= SMALL) codes.push(SMALL + Math.floor(name / SMALL))
    codes.push(name % SMALL)
  }
  return String.fromCharCode(...codes)
}
