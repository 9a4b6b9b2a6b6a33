import { expect, test } from 'vitest'
import { withWriteHooks } from '../../../src/sim/simulator/index.ts'

class BaseFile {
  length = 0

  write(text: string): void {
    this.length += text.length
  }
}

class TrimmedFile extends BaseFile {
  override write(text: string): void {
    super.write(text.trim())
  }
}

class FakeStorage {
  readonly files: TrimmedFile[] = []

  load(): number {
    return this.files.length
  }

  beginFile(): TrimmedFile {
    const file = new TrimmedFile()
    this.files.push(file)
    return file
  }
}

function withRecordedHooks(storage = new FakeStorage()) {
  const calls: string[] = []
  const wrapped = withWriteHooks(
    storage,
    (name, args) => calls.push(`before ${name}(${args})`),
    (name) => calls.push(`after ${name}`),
  )
  return { wrapped, calls }
}

test('hooks run around every write, including writes to a file that the storage begins', () => {
  const { wrapped, calls } = withRecordedHooks()
  const file = wrapped.beginFile()
  file.write(' dear')
  expect(wrapped.load()).toBe(1)
  expect(calls).toEqual([
    'before beginFile()',
    'after beginFile',
    'before write( dear)',
    'after write',
  ])
})

test('the wrapper exposes the current values of other properties', () => {
  const { wrapped } = withRecordedHooks()
  const files = [wrapped.beginFile(), wrapped.beginFile()]
  files[1]?.write('sir')
  expect(files.map(({ length }) => length)).toEqual([0, 3])
  expect(wrapped.files).toHaveLength(2)
})

test('storages of the same class share one wrapper class', () => {
  const prototypes = [withRecordedHooks().wrapped, withRecordedHooks().wrapped].map(
    Object.getPrototypeOf,
  )
  expect(prototypes[0]).toBe(prototypes[1])
})
