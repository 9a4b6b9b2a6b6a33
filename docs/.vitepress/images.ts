/** Markdown rules that prepare the chapters' figures and screenshots for the site. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { imageMeta } from 'image-meta'
import { DOCS_DIR } from './source-pages.ts'

export interface Token {
  readonly type: string
  content: string
  readonly children: Token[] | null
  attrGet(name: string): string | null
  attrSet(name: string, value: string): void
}

/** Without its size, an image pushes a linked heading off the screen as it loads. */
export function addImageSizes({ tokens }: { tokens: Token[] }): void {
  const sizeOf = (source: string) => imageMeta(readFileSync(join(DOCS_DIR, source)))
  for (const token of tokens.flatMap((token) => token.children ?? token)) {
    if (token.type.startsWith('html_')) {
      token.content = token.content.replace(
        / src="((?:\.\/)?public\/[^"]+)"/g,
        (attribute, source: string) => {
          const { width, height } = sizeOf(source)
          return `${attribute} width="${width}" height="${height}"`
        },
      )
    }
    const source = token.type === 'image' && token.attrGet('src')
    if (!source || !/^(\.\/)?public\//.test(source)) continue
    const { width, height } = sizeOf(source)
    token.attrSet('width', `${width}`)
    token.attrSet('height', `${height}`)
  }
}

/** A code host finds the images in `public`, but the site serves that at its root. */
export function serveImagesFromRoot({ tokens }: { tokens: Token[] }): void {
  for (const token of tokens.flatMap((token) => token.children ?? token)) {
    if (token.type.startsWith('html_'))
      token.content = token.content.replace(/(src|srcset)="(\.\/)?public\//g, '$1="/')
    const source = token.type === 'image' && token.attrGet('src')
    if (source) token.attrSet('src', source.replace(/^(\.\/)?public\//, '/'))
  }
}

/** Images scroll horizontally on phones. Focus lets keyboard users scroll them too. */
export function makeImagesFocusable({ tokens }: { tokens: Token[] }): void {
  for (const [i, token] of tokens.entries()) {
    if (token.type === 'html_block') {
      token.content = token.content.replace('<picture>', '<picture tabindex="0">')
    }
    const children = tokens[i + 1]?.children ?? []
    const isPicture = children.some(({ type }) => type === 'image')
    if (token.type === 'paragraph_open' && isPicture) token.attrSet('tabindex', '0')
  }
}
