import type { Plugin } from 'vite'

/** Identifiers that end in a digit. The backslash rules out escapes such as `\u2028`. */
const NUMBERED_NAME = /(?<![\w$\\])[a-z_$][\w$]*\d(?![\w$])/gi

/**
 * esbuild renames a variable that shadows another, from `index` to `index2`, so a debugger
 * that evaluates `index` would show the outer one. This plugin restores the source names.
 */
export function sourceNamesPlugin(): Plugin {
  return {
    name: 'source-names',
    transform(code, id) {
      if (!id.endsWith('.ts')) return null
      const { names, sourcesContent } = this.getCombinedSourcemap()
      const source = sourcesContent?.[0]
      if (!source) return null
      const inSource = new Set(source.match(NUMBERED_NAME))
      const restore = (word: string): string => {
        if (inSource.has(word)) return word
        const original = names
          .filter(
            (name) => word.startsWith(name) && /^\d+$/.test(word.slice(name.length)),
          )
          .sort((a, b) => b.length - a.length)[0]
        // The padding keeps every column in place, so the source map stays valid.
        return original?.padEnd(word.length) ?? word
      }
      return { code: code.replace(NUMBERED_NAME, restore), map: null }
    },
  }
}
