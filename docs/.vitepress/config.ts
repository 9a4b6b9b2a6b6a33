import { mistakes } from 'playground/mistakes'
import { defineConfig } from 'vitepress'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { headingAnchor } from '../../tools/src/base/markdown/anchor.ts'
import { guardThemeScript } from './blocked-storage.ts'
import { renderFence } from './fences.ts'
import { linkGalleryRuns, listGalleryBugs } from './gallery-list.ts'
import { addGeneratedLinks, type State } from './generated-links.ts'
import { GeneratedPages } from './generated-pages.ts'
import { addImageSizes, makeImagesFocusable, serveImagesFromRoot } from './images.ts'
import { alsoListenOnIpv4 } from './ipv4.ts'
import { appendFontLicenses, LICENSES_FILE, workerLicenses } from './licenses.ts'
import { liveSourcePages } from './live-source-pages.ts'
import { OriginalParts } from './original-parts.ts'
import { previews } from './previews.ts'
import { findRepository, showCloneCommands } from './repository.ts'
import { anchorGlossaryEntries, miniSearch, SYNONYMS } from './search.ts'
import { sharedFiles } from './shared-files.ts'
import { CHAPTERS, GUIDES } from './sidebar.ts'
import { onlySiteFiles } from './site-files.ts'
import { linkToSource, rebaseLinks } from './source-links.ts'
import { keepInlineCodeWhole } from './whole-words.ts'
import { withoutNode } from './without-node.ts'

const TITLE = 'Raft in TypeScript'

/** The path that the site is served under, such as `/raft-tutorial` on GitHub Pages. */
const BASE = `/${process.env.DOCS_BASE ?? ''}/`.replace(/\/+/g, '/')

const generatedPages = new GeneratedPages()
const originalParts = new OriginalParts()
const licenses = workerLicenses()
const repository = findRepository(ROOT, process.env)

export default defineConfig({
  title: TITLE,
  description: 'Learn Raft by reading it, running it and breaking it',
  lang: 'en',
  base: BASE,
  head: [['link', { rel: 'icon', type: 'image/svg+xml', href: `${BASE}ring.svg` }]],
  cleanUrls: false,
  // Otherwise every page would inline the list of all pages.
  metaChunk: true,
  // Any other directory in docs is a reader's own.
  srcExclude: ['!(source)/**/*'],
  buildEnd: ({ outDir }) => {
    generatedPages.copyTo(outDir)
    appendFontLicenses(outDir)
  },
  markdown: {
    // Generate the same heading anchors as a code host does.
    anchor: { slugify: headingAnchor },
    highlight: renderFence,
    config: (md) => {
      anchorGlossaryEntries(md)
      listGalleryBugs(md)
      keepInlineCodeWhole(md)
      if (repository) showCloneCommands(md, repository)
      md.core.ruler.push('rebased-links', rebaseLinks)
      md.core.ruler.push('source-links', linkToSource)
      md.core.ruler.push('gallery-runs', linkGalleryRuns)
      md.core.ruler.push('image-sizes', addImageSizes)
      md.core.ruler.push('public-images', serveImagesFromRoot)
      md.core.ruler.push('pictures', makeImagesFocusable)
      md.core.ruler.push('generated-links', (state) => {
        addGeneratedLinks(state as unknown as State, generatedPages)
      })
    },
  },
  themeConfig: {
    nav: [
      { text: 'Tutorial', link: '/part0' },
      {
        text: 'Guides',
        items: GUIDES.map(({ text, items }) => ({ text, link: items[0].link })),
      },
      { text: 'Puzzles', link: '/puzzles' },
      { text: 'Playground', link: '/playground' },
      ...(repository ? [{ text: 'Code', link: repository.page }] : []),
    ],
    sidebar: [{ text: 'Tutorial', items: CHAPTERS }, ...GUIDES],
    search: { provider: 'local', options: { miniSearch } },
    ...{ synonyms: SYNONYMS },
    outline: { level: [2, 3] },
    docFooter: { prev: 'Previous', next: 'Next' },
    // The dev server bundles nothing, so it has no such file.
    ...(process.argv.includes('build') && {
      footer: { message: `<a href="${BASE}${LICENSES_FILE}">Third-party licenses</a>` },
    }),
  },
  vite: {
    plugins: [
      onlySiteFiles(),
      guardThemeScript(),
      withoutNode(),
      sharedFiles(),
      originalParts.plugin(),
      mistakes(originalParts.read),
      generatedPages.plugin(),
      previews(),
      liveSourcePages(),
      alsoListenOnIpv4(),
      licenses.inPage,
    ],
    worker: { plugins: licenses.inWorker },
    // The dev server reloads the page whenever it meets a new dependency, so it looks for
    // them all at startup. Its scan follows imports, but not `new Worker()`.
    optimizeDeps: {
      entries: ['.vitepress/theme/index.ts', '../playground/src/**/*worker.ts'],
    },
    // The parts' code is built as is: minified code would be a different program.
    build: {
      license: { fileName: LICENSES_FILE },
      // The largest chunk is the search index, which loads on demand.
      chunkSizeWarningLimit: 2700,
      rollupOptions: {
        // Ignore warnings about annotation comments in dependencies.
        onwarn: (warning, warn) => {
          if (warning.code !== 'INVALID_ANNOTATION') warn(warning)
        },
      },
    },
  },
})
