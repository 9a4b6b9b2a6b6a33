import { expect, test } from 'vitest'
import { Drafts } from '../src/own/drafts.ts'

function fakeStorage() {
  const items = new Map()
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
  }
}

const draft = (text) => ({ text, running: null })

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
  }
  const drafts = new Drafts(null, full)
  expect(drafts.read(1)).toBeNull()
  expect(drafts.save(1, draft('a'))).toBe(false)
  expect(drafts.read(1)).toEqual(draft('a'))
})
