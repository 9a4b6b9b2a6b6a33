/** Lists what a checkout exports, without running it. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseSync } from 'oxc-parser'
import { listFilesRecursively, listFolder } from '../../src/parts/files.ts'
import { listParts } from '../../src/parts/find.ts'
import { itemsOf, type Surface } from './surface.ts'

type Module = readonly [specifier: string, file: string]

export function exportSurface(root: string): Surface {
  const partFiles = listParts(root).flatMap((part) => [
    ...listFilesRecursively(join(root, part, 'src')).map(
      (path) => `${part}/src/${path}`,
    ),
    `${part}/test/harness.ts`,
    `${part}/test/lab.ts`,
  ])
  const modules: Module[] = [
    ...partFiles.map((file): Module => [file, file]),
    ...toolModules(root),
    ['raft-tutorial', 'tools/src/package/api.ts'],
    ['raft-tutorial/replica', 'tools/src/replica/index.ts'],
    ['raft-tutorial/simulate', 'tools/src/simulate/index.ts'],
  ]
  return modules.flatMap(([name, file]) =>
    itemsOf(name, exportedNames(join(root, file))),
  )
}

/** A new export is public only if the package has it, or the docs name it. */
export function documentedExports(root: string): Surface {
  const docs = join(root, 'docs')
  const pages = listFolder(docs).filter((name) => name.endsWith('.md'))
  const text = pages.map((page) => readFileSync(join(docs, page), 'utf8')).join('\n')
  const documented = new Set(text.match(/(?<=`)\w+(?=[`(<.])/g))
  return exportSurface(root).filter(
    (item) =>
      item.startsWith('raft-tutorial') || documented.has(item.split(': ')[1] ?? ''),
  )
}

function toolModules(root: string): Module[] {
  const manifest = JSON.parse(readFileSync(join(root, 'tools/package.json'), 'utf8'))
  return Object.entries<string | null>(manifest.exports).flatMap(
    ([key, target]): Module[] => {
      if (target === null) return []
      const [specifier, file] = [join('tools', key), join('tools', target)]
      if (!key.endsWith('*')) return [[specifier, file]]
      return listFilesRecursively(join(root, dirname(file)))
        .filter((path) => path.endsWith('.ts'))
        .map((path) => path.replace(/\.ts$/, ''))
        .filter(
          (name) => manifest.exports[key.replace('*', `${dirname(name)}/*`)] !== null,
        )
        .map((name) => [specifier.replace('*', name), file.replace('*', name)])
    },
  )
}

/** Includes types, and follows `export *`. */
function exportedNames(file: string): string[] {
  if (!existsSync(file)) return []
  return parseSync(file, readFileSync(file, 'utf8'))
    .module.staticExports.flatMap(({ entries }) => entries)
    .flatMap(({ exportName, moduleRequest }) =>
      exportName.kind === 'None' && moduleRequest
        ? exportedNames(join(dirname(file), moduleRequest.value))
        : [exportName.name ?? 'default'],
    )
}
