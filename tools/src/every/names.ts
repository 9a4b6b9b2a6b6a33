/** Numbers for long texts: two texts have the same number only if they are equal. */
export class Names {
  private readonly numbers = new Map<string, number>()

  of(text: string): number {
    const name = this.numbers.get(text) ?? this.numbers.size
    this.numbers.set(text, name)
    return name
  }
}

/** The numbers below this fit into one character; the top bit says that more follow. */
const SMALL = 0x8000

/** A row of names as a short text, for a set or a map. No other row has the same text. */
export function keyOf(names: readonly number[]): string {
  if (names.every((name) => name < SMALL)) return String.fromCharCode(...names)
  const codes: number[] = []
  for (const name of names) {
    if (name >= SMALL) codes.push(SMALL + Math.floor(name / SMALL))
    codes.push(name % SMALL)
  }
  return String.fromCharCode(...codes)
}
