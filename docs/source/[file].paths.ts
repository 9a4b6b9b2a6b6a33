import { renderSourcePage, sourcePages } from '../.vitepress/source-pages.ts'

export default {
  paths: () =>
    sourcePages().map((page) => ({
      params: { file: page.slug },
      // The dev server renders a page when it's opened; see live-source-pages.ts.
      content: process.argv.includes('build') ? renderSourcePage(page) : '',
    })),
}
