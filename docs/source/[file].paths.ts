import { renderSourcePage, sourcePages } from '../.vitepress/source-pages.ts'

export default {
  paths: () =>
    sourcePages().map((page) => ({
      params: { file: page.slug },
      content: renderSourcePage(page),
    })),
}
