/** A browser breaks a line after any hyphen, which would split `--seeds` in two. */
import type { MarkdownRenderer } from 'vitepress'

/** A longer word may not fit on a phone. */
const MAX_WORD_LENGTH = 30

/** @param html escaped text. Any tags in it must have no hyphens. */
export function keepWordsWhole(html: string): string {
  return html.replace(/[\w-]+/g, (word) =>
    word.includes('-') && word.length <= MAX_WORD_LENGTH
      ? `<span class="${word.startsWith('-') ? 'option' : 'word'}">${word}</span>`
      : word,
  )
}

export function keepInlineCodeWhole({ renderer, utils }: MarkdownRenderer): void {
  renderer.rules.code_inline = (tokens, i) =>
    `<code>${keepWordsWhole(utils.escapeHtml(tokens[i]?.content ?? ''))}</code>`
}
