/** Renders a file with the diffs' highlighter, which is far faster than VitePress's own. */
import { highlightLines } from '../../tools/src/course/diff/highlight.ts'

/**
 * The Markdown for a whole file, with line numbers and an anchor on each line. The HTML
 * is passed as a string, since compiling it as a Vue template would dominate the build.
 */
export function renderListing(code: string, language: string): string {
  const contents = highlightLines(language, code.trimEnd())
  const lines = contents.map(
    (html, i) => `<span class="line" id="L${i + 1}">${html || '<wbr>'}</span>`,
  )
  const numbers = lines.map((_, i) => i + 1).join('<br>')
  const html =
    `<div class="language-${language} line-numbers-mode">` +
    `<button title="Copy Code" class="copy"></button><span class="lang">${language}</span>` +
    `<pre class="syntax" tabindex="0"><code>${lines.join('\n')}</code></pre>` +
    `<div class="line-numbers-wrapper" aria-hidden="true">${numbers}</div></div>`
  // Markdown would end the script at a literal </pre>.
  const literal = JSON.stringify(html).replace('</pre>', '<\\/pre>')
  // VitePress strips static nodes from the script that hydrates a prerendered page.
  return [
    '<script setup>',
    "import { createStaticVNode } from 'vue'",
    `const Listing = () => createStaticVNode(${literal}, 1)`,
    '</script>',
    '',
    '<Listing />',
    '',
  ].join('\n')
}
