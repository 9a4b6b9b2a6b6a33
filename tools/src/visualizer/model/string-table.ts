import type { IntArray } from '../format/page-format.ts'

/** One optional string per row. */
export class TextColumn {
  private readonly indexes: IntArray
  private readonly texts: PackedStrings

  constructor(indexes: IntArray, texts: PackedStrings) {
    this.indexes = indexes
    this.texts = texts
  }

  at(row: number): string {
    return this.texts.get(this.indexes[row] ?? 0)
  }

  /** The row's string as `searchable` would return it, but far faster. */
  searchableAt(row: number): string {
    return this.texts.getSearchable(this.indexes[row] ?? 0)
  }

  /** The index of a row's string. Equal indexes mean equal strings, and 0 means none. */
  numberAt(row: number): number {
    return this.indexes[row] ?? 0
  }

  /** Sets a 1 in `found` for each row whose text contains `text`. */
  find(text: string, found: Uint8Array): void {
    const hits = this.texts.find(text)
    for (let row = 0; row < this.indexes.length; row += 1) {
      if (hits[this.indexes[row] ?? 0] === 1) found[row] = 1
    }
  }
}

/** Many strings in one buffer, to avoid allocating a million objects. */
export class PackedStrings {
  private readonly bytes: Uint8Array
  private readonly lengths: ArrayLike<number>
  private readonly starts: Uint32Array
  private searchText: string | null = null

  /** @param lengths each string's length in UTF-8 bytes. */
  constructor(bytes: Uint8Array, lengths: ArrayLike<number>) {
    this.bytes = bytes
    this.lengths = lengths
    this.starts = new Uint32Array(lengths.length + 1)
    for (let i = 0; i < lengths.length; i += 1) {
      this.starts[i + 1] = (this.starts[i] ?? 0) + (lengths[i] ?? 0)
    }
  }

  get(index: number): string {
    return utf8.decode(this.bytes.subarray(this.starts[index], this.starts[index + 1]))
  }

  getSearchable(index: number): string {
    this.searchText ??= toSearchable(this.bytes)
    return this.searchText.slice(this.starts[index], this.starts[index + 1])
  }

  /** A 1 for each string that contains `text`, in any case. */
  find(text: string): Uint8Array {
    const found = new Uint8Array(this.lengths.length)
    this.searchText ??= toSearchable(this.bytes)
    markMatches(this.searchText, this.lengths, text, found)
    return found
  }
}

/** Preserves a leading byte-order mark, which is part of the logged text. */
export const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

/** Decodes each byte as one character. */
const latin1 = new TextDecoder('latin1')

/** The UTF-8 of a character from the Latin, Greek, Cyrillic or Armenian blocks. */
const LETTER = /[\xc3-\xd5].|\xe1../g

/** Lowercases with one character per byte, so string offsets equal byte offsets. */
export function toSearchable(bytes: Uint8Array): string {
  const lowercased: Record<string, string> = {}
  const lower = (letter: string, at: number): string => {
    if (lowercased[letter]) return lowercased[letter]
    const text = utf8.decode(bytes.subarray(at, at + letter.length)).toLowerCase()
    const encoded = latin1.decode(new TextEncoder().encode(text))
    lowercased[letter] = encoded.length === letter.length ? encoded : letter
    return lowercased[letter]
  }
  return latin1.decode(bytes).replace(LETTER, lower).toLowerCase()
}

export function searchable(text: string): string {
  return toSearchable(new TextEncoder().encode(text))
}

/**
 * Sets a 1 in `found` for each string that contains `text`.
 * @param haystack the concatenated strings, from `toSearchable`.
 * @param lengths each string's length in bytes, read starting at index `first`.
 * @param accepts a further condition on such a string.
 */
export function markMatches(
  haystack: string,
  lengths: ArrayLike<number>,
  text: string,
  found: Uint8Array,
  first = 0,
  accepts?: (text: string) => boolean,
): void {
  const needle = searchable(text)
  let index = first
  let end = lengths[index] ?? 0
  let at = haystack.indexOf(needle)
  while (at !== -1) {
    while (end <= at) {
      index += 1
      end += lengths[index] ?? 0
    }
    // A match that spans two strings doesn't count. Resume from the next character.
    const isHit = at + needle.length <= end
    if (isHit && (accepts?.(haystack.slice(end - (lengths[index] ?? 0), end)) ?? true))
      found[index] = 1
    at = haystack.indexOf(needle, isHit ? end : at + 1)
  }
}
