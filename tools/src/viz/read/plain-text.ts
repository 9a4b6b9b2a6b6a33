import { stripVTControlCharacters } from 'node:util'

/** Strips color codes, and the non-breaking spaces in text copied from a web page. */
export function plainText(text: string): string {
  const plain = text.includes('\u001b') ? stripVTControlCharacters(text) : text
  return plain.includes('\u00a0') ? plain.replaceAll('\u00a0', ' ') : plain
}
