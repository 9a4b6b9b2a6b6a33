/** What the dev server tells a reader about a generated page, or in place of one. */
import { escapeCode } from '../../tools/src/course/diff/highlight.ts'

const NOTICE_STYLE = `
#edit-notice { margin: 0; padding: 8px 16px; background: #fdf0cf; color: #3d2c00; font-size: 14px; overflow-wrap: anywhere }
#edit-notice code { font-size: 13px; background: none; color: inherit }
@media (prefers-color-scheme: dark) { #edit-notice { background: #443410; color: #fbeccb } }
@media screen {
  body:has(> #app) { display: flex; flex-direction: column }
  body > #edit-notice ~ #app { height: auto; min-height: 0; flex: 1 }
}`

const PAGE_STYLE = `
:root { color-scheme: light dark }
body { max-width: 760px; margin: 0 auto; padding: 16px; font: 16px / 1.5 system-ui, sans-serif; overflow-wrap: anywhere }
h1 { font-size: 24px }
pre { padding: 12px; overflow-x: auto; background: #8882; font-size: 13px }`

/** A stylesheet beside the page, because a timeline's policy forbids other inline styles. */
export const NOTICE_FILE = { name: 'notice.css', text: NOTICE_STYLE }

/** Puts a notice at the top of a page. Backticks mark code. */
export function withNotice(html: string, text: string): string {
  const notice = `<p id="edit-notice" role="note">${renderText(text)}</p>`
  return html
    .replace(/(?<="Content-Security-Policy" content="[^"]*style-src )/, "'self' ")
    .replace('</head>', `<link rel="stylesheet" href="${NOTICE_FILE.name}">\n</head>`)
    .replace(/<body[^>]*>/, (tag) => `${tag}\n${notice}`)
}

/** Says why there is no page, and what to do. Backticks mark code. */
export function explanationPage(title: string, text: string, output = ''): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeCode(title)}</title>
<style>${PAGE_STYLE}</style>
</head>
<body>
<main>
<h1>${escapeCode(title)}</h1>
<p>${renderText(text)}</p>
${output && `<pre tabindex="0">${escapeCode(output)}</pre>`}
</main>
</body>
</html>
`
}

function renderText(text: string): string {
  return escapeCode(text).replace(/`(.+?)`/g, '<code>$1</code>')
}
