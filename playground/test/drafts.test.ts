import { expect, test } from 'vitest'
import { Drafts } from '../src/own/drafts.ts'

function fakeStorage(): Storage {
  const items = new Map<string, string>()
  return {
    getItem: (key: string) => items.get(key) ?? null,
    setItem: (key: string, value: string) => items.set(key, value),
    removeItem: (key: string) => items.delete(key),
  } as unknown as Storage
}

const draft = (text: string) => ({ text, running: null })

test('a tab reloads its own draft, and a new tab gets the latest', () => {
  const [first, second, browser] = [fakeStorage(), fakeStorage(), fakeStorage()]
  expect(new Drafts(first, browser).save(1, draft('a'))).toBe(true)
  new Drafts(second, browser).save(1, draft('b'))
  expect(new Drafts(first, browser).read(1)).toEqual(draft('a'))
  expect(new Drafts(fakeStorage(), browser).read(1)).toEqual(draft('b'))
  expect(new Drafts(first, browser).read(2)).toBeNull()
  new Drafts(second, browser).save(1, null)
  expect(new Drafts(second, browser).read(1)).toBeNull()
})

test('without storage, a draft lasts as long as the page, and save says so', () => {
  const full = {
    getItem: () => '{"text":',
    setItem: () => {
      throw new Error('quota exceeded')
    },
  } as unknown as Storage
  const drafts = new Drafts(null, full)
  expect(drafts.read(1)).toBeNull()
  expect(drafts.save(1, draft('a'))).toBe(false)
  expect(drafts.read(1)).toEqual(draft('a'))
})
