import { expect, test } from 'vitest'
import { withWrites } from '../../src/lab/index.ts'

class Sheet {
  length = 0

  write(text: string): void {
    this.length += text.length
  }
}

class Paper extends Sheet {
  override write(text: string): void {
    super.write(text.trim())
  }
}

class Desk {
  readonly papers: Paper[] = []

  load(): number {
    return this.papers.length
  }

  beginFile(): Paper {
    const paper = new Paper()
    this.papers.push(paper)
    return paper
  }
}

function watched(desk = new Desk()) {
  const seen: string[] = []
  const wrapped = withWrites(
    desk,
    (name, args) => seen.push(`before ${name}(${args})`),
    (name) => seen.push(`after ${name}`),
  )
  return { wrapped, seen }
}

test('hooks run around every write, including writes to a file that the storage begins', () => {
  const { wrapped, seen } = watched()
  const paper = wrapped.beginFile()
  paper.write(' dear')
  expect(wrapped.load()).toBe(1)
  expect(seen).toEqual([
    'before beginFile()',
    'after beginFile',
    'before write( dear)',
    'after write',
  ])
})

test('the wrapper exposes the current values of other properties', () => {
  const { wrapped } = watched()
  const papers = [wrapped.beginFile(), wrapped.beginFile()]
  papers[1]?.write('sir')
  expect(papers.map(({ length }) => length)).toEqual([0, 3])
  expect(wrapped.papers).toHaveLength(2)
})

test('storages of the same class share one wrapper class', () => {
  const kinds = [watched().wrapped, watched().wrapped].map(Object.getPrototypeOf)
  expect(kinds[0]).toBe(kinds[1])
})
