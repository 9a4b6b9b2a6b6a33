import type { Plugin } from 'vite'
import { withEdits } from '../../../base/source/text.ts'

/** The functions that Vitest takes for tests when it reads a file without running it. */
const ALREADY_LISTED = /^(it|describe|suite)$|^test|Test$/

export function isVitestExtension(): boolean {
  return Boolean(process.env.VITEST_VSCODE)
}

/**
 * Lets Vitest's editor extension list the scenarios. In front of each, on the same line,
 * this puts a call of `test` with the same name, which the extension sees but never runs.
 */
export function listScenarios(): Plugin | false {
  if (!isVitestExtension()) return false
  return {
    name: 'list-scenarios',
    enforce: 'pre',
    async transform(text, id) {
      if (!id.endsWith('.test.ts')) return null
      const { callsIn, outline } = await import('./outline.ts')
      const decoys = callsIn(outline(text))
        .filter(({ isTest, callee }) => isTest && !ALREADY_LISTED.test(callee))
        .map(({ name, offset }) => {
          // With `each`, the extension runs every test whose name fits the pattern.
          const test = name.length > 1 ? 'test.each([])' : 'test'
          const decoy = `Boolean(() => ${test}(${JSON.stringify(name.join('%s'))})) && `
          return { start: offset, text: decoy }
        })
      return { code: withEdits(text, decoys), map: null }
    },
  }
}
