/** The largest unsigned 32-bit integer. */
export const MAX_SEED = 2 ** 32 - 1

/** @returns null unless the text is an integer between `min` and MAX_SEED. */
export function parseInteger(text: string, min: number): number | null {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN
  return value >= min && value <= MAX_SEED ? value : null
}

export function describeIntegerRange(min: number): string {
  return `a whole number from ${min} to ${MAX_SEED}`
}
