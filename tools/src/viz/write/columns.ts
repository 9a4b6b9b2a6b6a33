import {
  type ColumnSpec,
  lengthsColumnName,
  NUMBER_TYPES,
  type NumberType,
  type TableSpec,
} from '../shared/page-format.ts'

/** Small, because a run has twenty columns and a log can have ten thousand runs. */
const INITIAL_CAPACITY = 16
const OTHER = 'other'

/** A growable array of 32-bit integers. Zeros at its end take no memory. */
export class Column {
  length = 0
  private values = new Int32Array(INITIAL_CAPACITY)

  push(value: number): void {
    if (value !== 0) this.set(this.length, value)
    this.length += 1
  }

  at(position: number): number {
    return this.values[position] ?? 0
  }

  set(position: number, value: number): void {
    if (position >= this.values.length) this.grow(2 ** (32 - Math.clz32(position)))
    this.values[position] = value
  }

  toArray(): Int32Array {
    if (this.length > this.values.length) this.grow(this.length)
    return this.values.subarray(0, this.length)
  }

  private grow(capacity: number): void {
    const grown = new Int32Array(capacity)
    grown.set(this.values)
    this.values = grown
  }
}

/** Interns strings, identifying each by its index. */
export class StringTable {
  private readonly numbers = new Map<string, number>()
  readonly strings: string[] = []
  private readonly maxSize: number

  /** Once the table has `maxSize` strings, any new one is mapped to `other`. */
  constructor(initial: readonly string[] = [], maxSize = Number.POSITIVE_INFINITY) {
    this.maxSize = maxSize
    for (const text of initial) this.add(text)
  }

  add(text: string): number {
    const known = this.numbers.get(text)
    if (known !== undefined) return known
    if (this.strings.length >= this.maxSize && text !== OTHER) return this.add(OTHER)
    const number = this.strings.length
    this.numbers.set(text, number)
    this.strings.push(text)
    return number
  }
}

/** One optional string per row. */
export class TextColumn {
  readonly numbers = new Column()
  readonly texts = new StringTable([''])

  push(text: string): void {
    this.numbers.push(text === '' ? 0 : this.texts.add(text))
  }

  at(position: number): string {
    return this.texts.strings[this.numbers.at(position)] ?? ''
  }
}

export interface PackedColumns {
  readonly columns: ColumnSpec[]
  readonly tables: TableSpec[]
  readonly parts: Buffer[]
}

/** Serializes the columns in the given order, followed by their string tables. */
export function packColumns(
  numbers: Readonly<Record<string, Int32Array>>,
  texts: Readonly<Record<string, TextColumn>>,
): PackedColumns {
  const packed: PackedColumns = { columns: [], tables: [], parts: [] }
  for (const [name, values] of Object.entries(numbers)) addColumn(packed, name, values)
  const tables: Buffer[] = []
  for (const [name, column] of Object.entries(texts)) {
    const { lengths, bytes } = encodeStrings(column.texts.strings)
    addColumn(packed, name, column.numbers.toArray())
    addColumn(packed, lengthsColumnName(name), lengths)
    packed.tables.push({ name, bytes: bytes.length })
    tables.push(bytes)
  }
  packed.parts.push(...tables)
  return packed
}

function encodeStrings(strings: readonly string[]): {
  lengths: Int32Array
  bytes: Buffer
} {
  const lengths = new Int32Array(strings.length)
  let size = 0
  for (let i = 0; i < strings.length; i += 1) {
    const length = Buffer.byteLength(strings[i] ?? '')
    lengths[i] = length
    size += length
  }
  const bytes = Buffer.allocUnsafe(size)
  let offset = 0
  // One at a time, so that lone surrogates can't combine into one character.
  for (const text of strings) offset += bytes.write(text, offset)
  return { lengths, bytes }
}

function addColumn(packed: PackedColumns, name: string, values: Int32Array): void {
  const type = narrowestType(values)
  packed.columns.push({ name, type, length: values.length })
  packed.parts.push(splitBytePlanes(values, NUMBER_TYPES[type].bytes))
}

function narrowestType(values: Int32Array): NumberType {
  let lowest = 0
  let highest = 0
  for (let i = 0; i < values.length; i += 1) {
    const value = values[i] ?? 0
    if (value < lowest) lowest = value
    if (value > highest) highest = value
  }
  const types = Object.keys(NUMBER_TYPES) as NumberType[]
  const fitsAll = (type: NumberType) =>
    NUMBER_TYPES[type].least <= lowest && highest <= NUMBER_TYPES[type].most
  return types.find(fitsAll) ?? 'i32'
}

/**
 * Writes every value's low byte, then every second byte, and so on, to compress better.
 */
function splitBytePlanes(values: Int32Array, width: number): Buffer {
  const { length } = values
  const bytes = Buffer.allocUnsafe(length * width)
  for (let plane = 0; plane < width; plane += 1) {
    const start = plane * length
    const shift = 8 * plane
    for (let i = 0; i < length; i += 1) bytes[start + i] = (values[i] ?? 0) >> shift
  }
  return bytes
}
