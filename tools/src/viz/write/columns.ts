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

/** A growable array of 32-bit integers. */
export class Column {
  length = 0
  private values = new Int32Array(INITIAL_CAPACITY)

  push(value: number): void {
    if (this.length === this.values.length) {
      const grown = new Int32Array(this.values.length * 2)
      grown.set(this.values)
      this.values = grown
    }
    this.values[this.length] = value
    this.length += 1
  }

  at(position: number): number {
    return this.values[position] ?? 0
  }

  set(position: number, value: number): void {
    this.values[position] = value
  }

  toArray(): Int32Array {
    return this.values.subarray(0, this.length)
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
    this.numbers.push(this.texts.add(text))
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
    // Lone surrogates in adjacent strings must not combine into one character.
    const strings = column.texts.strings.map((text) => text.toWellFormed())
    const lengths = Int32Array.from(strings, (text) => Buffer.byteLength(text))
    addColumn(packed, name, column.numbers.toArray())
    addColumn(packed, lengthsColumnName(name), lengths)
    const bytes = Buffer.allocUnsafe(lengths.reduce((sum, length) => sum + length, 0))
    let offset = 0
    for (const text of strings) offset += bytes.write(text, offset)
    packed.tables.push({ name, bytes: bytes.length })
    tables.push(bytes)
  }
  packed.parts.push(...tables)
  return packed
}

function addColumn(packed: PackedColumns, name: string, values: Int32Array): void {
  const type = narrowestType(values)
  packed.columns.push({ name, type, length: values.length })
  packed.parts.push(splitBytePlanes(values, NUMBER_TYPES[type].bytes))
}

function narrowestType(values: Int32Array): NumberType {
  let [lowest, highest] = [0, 0]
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
    const [start, shift] = [plane * length, 8 * plane]
    for (let i = 0; i < length; i += 1) bytes[start + i] = (values[i] ?? 0) >> shift
  }
  return bytes
}
