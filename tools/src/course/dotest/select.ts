import { dotestCommand } from '../../base/cli/platform.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { basePartName } from '../../base/parts/find.ts'
import { GO_TESTS, type GoTest, goTestsOf } from './go-tests.ts'

/** A pattern of these characters alone is plain text. */
const PLAIN_TEXT = /^[\w ]*$/

/**
 * Selects the tests that match a pattern. An exact name wins. Next come case-insensitive
 * substring or regex matches, and finally names that contain the pattern's words in
 * order. An empty pattern matches everything.
 */
export async function selectTests(
  names: readonly string[],
  pattern: string,
): Promise<string[]> {
  if (names.includes(pattern)) return [pattern]
  const text = pattern.toLowerCase()
  const matches = PLAIN_TEXT.test(pattern) ? null : await matcherOrNull(pattern)
  const directMatches = names.filter(
    (name) => name.toLowerCase().includes(text) || matches?.(name),
  )
  if (directMatches.length > 0) return directMatches
  return names.filter((name) => hasInOrder(name.toLowerCase(), text.split(' ')))
}

/** The Go original's tests that match a pattern, with their names among `names`. */
export async function selectGoTests(
  names: readonly string[],
  pattern: string,
  part: string,
): Promise<GoTest[]> {
  if (pattern.includes(' ')) return []
  const tests = goTestsOf(part)
  return (await selectTests([...tests.keys()], pattern)).flatMap((goName) => {
    const test = tests.get(goName) as GoTest
    return names.includes(test.name) ? [test] : []
  })
}

export function hasInOrder(name: string, words: readonly string[]): boolean {
  let end = 0
  return words.every((word) => {
    const start = name.indexOf(word, end)
    end = start + word.length
    return start !== -1
  })
}

async function matcherOrNull(
  pattern: string,
): Promise<((text: string) => boolean) | null> {
  // Loaded lazily: it takes about 25 ms, and most patterns are plain words.
  const { compileSafeRegex } = await import('../../base/cli/pattern.ts')
  try {
    return compileSafeRegex(pattern, { ignoreCase: true })
  } catch {
    return null // Not a valid regex, so treat it as text.
  }
}

const MAX_SUGGESTIONS = 5
/** With two typos, a word this short resembles anything. */
const SHORT_PATTERN_LENGTH = 6

/** The names that a mistyped pattern most likely meant, best first. */
async function nearestTests(
  names: readonly string[],
  pattern: string,
): Promise<string[]> {
  const { default: Fuse } = await import('fuse.js')
  // A match anywhere in the name counts, with typos in this share of its letters.
  const index = new Fuse(names, {
    ignoreLocation: true,
    ignoreFieldNorm: true,
    threshold: pattern.length > SHORT_PATTERN_LENGTH ? 0.4 : 0.3,
  })
  return index.search(pattern, { limit: MAX_SUGGESTIONS }).map(({ item }) => item)
}

/** The error for a pattern that selects nothing, with what to try instead. */
export async function describeNoMatch(
  names: readonly string[],
  pattern: string,
  part: string,
): Promise<string> {
  const error = `error: no test of ${part} matches "${pattern}"`
  const goTest = GO_TESTS.find(({ goName }) => goName === pattern)
  if (goTest) {
    const command = dotestCommand(`${goTest.part} ${pattern}`)
    return `${error}; ${unbroken(`try ${command}`)}`
  }
  const choices = /^Test\S+$/.test(pattern)
    ? [...goTestsOf(basePartName(part)).keys()]
    : names
  const nearest = await nearestTests(choices, pattern)
  const heading = nearest.length > 0 ? 'the nearest matches are' : 'its tests are'
  return [`${error}; ${heading}`, ...(nearest.length > 0 ? nearest : names)].join('\n  ')
}
