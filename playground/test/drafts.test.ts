import { expect, test } from 'vitest'
import { Drafts } from '../src/own/drafts.ts'

/** As in a browser, the items are its own properties. */
function fakeStorage(items: Record<string, string> = {}): Storage {
  return Object.setPrototypeOf(items, {
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => Reflect.set(items, key, value),
    removeItem: (key: string) => Reflect.deleteProperty(items, key),
  })
}

const draft = (text: string) => ({ text, running: null })

/** A browser with two tabs. Each call of a tab's function reloads it. */
function openBrowser(shared = fakeStorage()) {
  const openTab = (storage = fakeStorage()) => {
    return () => new Drafts(storage, shared)
  }
  const texts = (part = 1) => new Drafts(null, shared).list(part).map(({ text }) => text)
  return { first: openTab(), second: openTab(), openTab, texts }
}

test('a tab reloads its own draft, and a new tab gets the latest and lists all', () => {
  const { first, second, openTab, texts } = openBrowser()
  expect(first().save(1, draft('a'), null)).toBe(true)
  first().save(1, draft('ab'), 'a')
  second().save(1, draft('x'), null)
  second().save(12, draft('y'), null)
  expect(first().read(1)).toMatchObject(draft('ab'))
  expect(openTab()().read(1)).toMatchObject(draft('x'))
  expect(texts()).toEqual(['x', 'ab'])
  expect(first().read(2)).toBeNull()
})

test('a reset survives a reload, and deletes only that draft', () => {
  const { first, second, texts } = openBrowser()
  first().save(1, draft('a'), null)
  second().save(1, draft('b'), null)
  second().save(1, null, 'b')
  second().restore()
  expect(second().read(1)).toBeNull()
  expect(texts()).toEqual(['a'])
})

test.each([
  [null, ['a']],
  [draft('ab'), ['ab', 'a']],
])('an open tab puts back a draft that another replaces with %j', (next, expected) => {
  const { first, second, texts } = openBrowser()
  first().save(1, draft('a'), null)
  second().save(1, next, 'a')
  expect(texts()).not.toContain('a')
  first().restore()
  expect(texts()).toEqual(expected)
})

test('retyping a closed tab’s draft on the way to another keeps both', () => {
  const { first, second, texts } = openBrowser()
  first().save(1, draft('a'), null)
  second().save(1, draft('a'), null)
  expect(texts()).toEqual(['a'])
  second().save(1, draft('ab'), 'a')
  expect(texts()).toEqual(['ab', 'a'])
})

test('drafts from release 0939de4c open, and can be reset', () => {
  const stored = (text: string) =>
    fakeStorage({ 'raft-draft-part1': JSON.stringify({ text, running: 'r' }) })
  const { first, openTab, texts } = openBrowser(stored('a'))
  expect(first().read(1)).toEqual({ text: 'a', running: 'r' })
  for (const text of ['b', 'c']) openTab(stored(text))().restore()
  first().save(1, null, 'a')
  expect(texts()).toEqual(['b', 'c'])
})

test('with full storage, a draft lasts as long as the page, and save says so', () => {
  const full = fakeStorage({
    'raft-draft-part1': JSON.stringify(draft('a')),
    'raft-draft-part2': '{"text":',
  })
  full.setItem = () => {
    throw new Error('quota exceeded')
  }
  const drafts = new Drafts(null, full)
  expect(drafts.read(2)).toBeNull()
  expect(drafts.save(1, draft('ab'), 'a')).toBe(false)
  expect(drafts.read(1)).toMatchObject(draft('ab'))
  expect(drafts.list(1)).toEqual([draft('a')])
})

test('an old draft gets today’s names for our files’ code, and keeps its own', () => {
  const code = (transfer: string, tick: string) => `import {
  ${transfer},
} from './handover.ts'
const FACTOR = this.ports.inUse()
class Ports { inUse() {} onHeartbeatTick() {} }
this.changes.${tick}()
this.trace('note', 'Sending')`
  const old = code('Handover', 'goOn')
  const current = code('LeadershipTransfer', 'onHeartbeatTick')
  const { first, texts } = openBrowser(
    fakeStorage({ 'raft-draft-part7': JSON.stringify({ text: old, running: old }) }),
  )
  expect(first().read(7)).toEqual({ text: current, running: current })
  // Even if the user types an old name, each edit replaces the last.
  first().save(7, draft(old), current)
  first().save(7, draft('a'), old)
  expect(texts(7)).toEqual(['a'])
})
