/** The terminal styles that our code may use. Any other code in text is escaped. */

/**
 * The codes that turn each style on and off. The colors are mid-tones of the 256-color
 * palette, because basic yellow and green fade on white, and basic blue does on black.
 */
const STYLES = {
  bold: ['1', '22'],
  dim: ['2', '22'],
  red: ['38;5;196', '39'],
  green: ['38;5;28', '39'],
  yellow: ['38;5;130', '39'],
  blue: ['38;5;32', '39'],
  magenta: ['38;5;164', '39'],
  cyan: ['38;5;30', '39'],
  gray: ['38;5;243', '39'],
} as const

type StyleName = keyof typeof STYLES

/** An empty list leaves the text plain. */
export type Style = StyleName | readonly StyleName[]

/** The source of a regular expression that matches any of those codes. */
export const STYLE_CODE = `(?:\u001b\\[(?:${Object.values(STYLES).flat().join('|')})m)`

export function applyStyle(style: Style, text: string): string {
  return [style].flat().reduce((styled, name) => {
    const [on, off] = STYLES[name]
    return `\u001b[${on}m${styled}\u001b[${off}m`
  }, text)
}
