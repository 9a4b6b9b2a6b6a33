/** VitePress reads the source pages once, at startup. This keeps them up to date. */
import { join } from 'node:path'
import type { Plugin } from 'vitepress'
import { editedFiles, undoAdvice } from '../../scripts/site/reader-edits.ts'
import { slashed } from '../../tools/src/base/cli/platform.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { renderSourcePage, sourcePageAt } from './source-pages.ts'

export function liveSourcePages(): Plugin {
  /** The module of each page that has been opened, by the path of the file that it shows. */
  const modules = new Map<string, string>()
  let watch = (_path: string) => {}
  return {
    name: 'live-source-pages',
    apply: 'serve',
    enforce: 'pre',
    configureServer(server) {
      watch = (path) => server.watcher.add(path)
      server.watcher.on('all', (_event, path) => {
        const module = server.moduleGraph.getModuleById(modules.get(slashed(path)) ?? '')
        if (module) void server.reloadModule(module)
      })
    },
    load(id) {
      const page = sourcePageAt(id)
      if (!page) return null
      const path = slashed(join(ROOT, page.file))
      modules.set(path, id)
      watch(path)
      return renderSourcePage(page, editNote(page.file))
    },
  }
}

function editNote(file: string): string {
  const part = /^part\d+(?=\/)/.exec(file)?.[0]
  if (!part || !editedFiles(ROOT, part).includes(file)) return ''
  return (
    '::: warning This file has your edits\n' +
    `The chapters’ line numbers may be off. To see the original, ${undoAdvice(ROOT, part)}.\n:::`
  )
}
