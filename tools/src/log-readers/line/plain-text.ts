import { stripVTControlCharacters } from 'node:util'

/** Strips color codes, and the non-breaking spaces in text copied from a web page. */
export function plainText(text: string): string {
  const plain = text.includes('\u001b') ? stripVTControlCharacters(text) : text
  return plain.includes('\u00a0') ? plain.replaceAll('\u00a0', ' ') : plain
}

/** The text before a line's first JSON object or Python dictionary. */
export function withoutPayload(line: string): string {
  const start = line.search(/\{ ?\\?["']/)
  return start === -1 ? line : line.slice(0, start)
}
