/** Small pieces of wording that the terminal, the timeline and the playground share. */

/** @param keptLength how much of a longer text precedes the ellipsis. */
export function clip(text: string, maxLength: number, keptLength = maxLength): string {
  return text.length > maxLength ? `${text.slice(0, keptLength)}…` : text
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

/** "4", or "4–7". */
export function formatRange<T>(from: T, to: T): string {
  return from === to ? `${from}` : `${from}–${to}`
}

/** Stringifies a logged value. `String` alone would fail on a field named toString. */
export function stringifyValue(value: unknown): string {
  return typeof value === 'object' ? JSON.stringify(value) : String(value)
}
