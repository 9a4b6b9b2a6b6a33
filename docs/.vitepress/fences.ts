/** Renders the chapters' code blocks: what Copy takes from each, and how output wraps. */

import { PROMPT, parseConsole } from '../../tools/src/base/markdown/console.ts'
import { escapeCode, highlightLines } from '../../tools/src/course/diff/highlight.ts'
import { keepWordsWhole } from './whole-words.ts'

interface Line {
  readonly html: string
  readonly isCopied: boolean
}

/** A test log's time, server, role and term, or their headings, or blanks as wide. */
const EVENT_COLUMNS = /^(?= *(?:\d+\.\d{3}|…|time) {2}| {37}).{35} {2}(?=\S)/
/** A test's statement has no role or term, so its text starts further left. */
const STATEMENT_COLUMNS = /^ *\d+\.\d{3} {2}TEST +line \S+ +(?=\S)/
/** A label, or all but the last column of a table. */
const OTHER_COLUMNS = /^.*\S {2,}(?=\S)/

/** A fenced code block. VitePress adds the frame around it, and the Copy button. */
export function renderFence(code: string, language: string): string {
  const lines = renderLines(code.trimEnd(), language)
  const firstCopied = lines.findIndex(({ isCopied }) => isCopied)
  // The copy has no leading or trailing newline, so a pasted command waits for Enter.
  const pieces = lines.map(({ html, isCopied }, i) => {
    const lineBreak = i === 0 ? '' : '\n'
    if (!isCopied) return notCopied(lineBreak + html)
    return (i === firstCopied ? notCopied(lineBreak) : lineBreak) + html
  })
  return `<pre class="syntax" tabindex="0" v-pre><code>${pieces.join('')}</code></pre>`
}

function renderLines(code: string, language: string): Line[] {
  const texts = code.split('\n')
  if (language === 'console') return renderConsole(texts)
  if (language === 'text')
    return texts.map((text) => ({ html: renderOutput(text), isCopied: true }))
  return highlightLines(language, code).map((html, i) =>
    language === 'diff'
      ? renderDiffLine(html, texts[i] ?? '')
      : { html: `<span class="line">${html}</span>`, isCopied: true },
  )
}

/** Copy takes the commands alone. */
function renderConsole(texts: readonly string[]): Line[] {
  const prompt = notCopied(`<span class="com">${PROMPT}</span>`)
  return parseConsole(texts).flatMap(({ command, output }) => [
    ...highlightLines('sh', command).map((html, i) => ({
      html: `<span class="line command">${i === 0 ? prompt : ''}${keepWordsWhole(html)}</span>`,
      isCopied: true,
    })),
    ...output.map((text) => ({ html: renderOutput(text), isCopied: false })),
  ])
}

/** Copy takes the code that replaces the lines in the diff's caption. */
function renderDiffLine(html: string, text: string): Line {
  const unsigned = html.replace(/(?<=^(?:<[^>]+>)?)[ +]/, notCopied)
  return { html: `<span class="line">${unsigned}</span>`, isCopied: !/^[-@]/.test(text) }
}

/** As in a terminal, a long line continues under its last column. site.css does that. */
function renderOutput(text: string): string {
  const event = (EVENT_COLUMNS.exec(text) ?? STATEMENT_COLUMNS.exec(text))?.[0]
  const columns = event ?? OTHER_COLUMNS.exec(text)?.[0] ?? ''
  const rest = keepWordsWhole(escapeCode(text.slice(columns.length)))
  const kind = event ? ' event' : columns ? ' row' : ''
  const indent = columns.length || text.search(/\S|$/) + 2
  const html = columns ? `${escapeCode(columns)}<span>${rest}</span>` : rest
  return `<span class="line output${kind}" style="--indent:${indent}ch">${html}</span>`
}

/** VitePress's Copy button leaves out whatever has this class. */
function notCopied(html: string): string {
  return html && `<span class="vp-copy-ignore">${html}</span>`
}
