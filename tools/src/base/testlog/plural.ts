/** "1 entry", "2,000 entries". */
export function pluralize(count: number, noun: string, nouns = `${noun}s`): string {
  return `${groupThousands(String(count))} ${count === 1 ? noun : nouns}`
}

/** Avoids `toLocaleString`, whose first call adds 30 ms to a page's load. */
export function groupThousands(number: string): string {
  return number.replace(/\d(?=(\d{3})+(\.|$))/g, '$&,')
}
