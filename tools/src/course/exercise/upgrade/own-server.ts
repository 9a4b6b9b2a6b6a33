/**
 * Folders of parts 4 to 7 once had their own copy of the server program. An untouched copy
 * is removed. If the learner has edited or imported any of it, all of it stays, as we last
 * released it, and the launcher runs it instead of `server/`.
 */
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Files } from '../../../base/parts/files.ts'
import { basePartName } from '../../../base/parts/find.ts'
import { importedFiles, isScript } from '../../../base/parts/imports.ts'
import { type Original, releasedOriginals } from './archive.ts'
import type { UpgradeInput } from './merge-folder.ts'
import { normalize } from './merge-lines.ts'
import { findMoved, findOrigins } from './origins.ts'

export const OWN_SERVER = 'src/operation'
/** The program and its tests, unless the part still has the file. */
const SERVER_FILE = /^(src\/operation\/|test\/(operation\/|support\/|operator-mistakes))/
/** A part still has this file, but a copy needs the version that imports the copy. */
const SOCKETS = 'test/support/sockets.ts'

/** The last released folder that had a copy. @param originals latest first. */
function lastWithServer(originals: readonly Original[]): Files {
  return (
    originals.find(({ given }) => given.has(`${OWN_SERVER}/main.ts`))?.given ?? new Map()
  )
}

/** What to merge: the learner's files without the copy, or today's with it. */
export function settleServer(
  own: Files,
  today: Original,
  originals: readonly Original[],
): Pick<UpgradeInput, 'own' | 'origins' | 'today'> {
  const origins = findOrigins(own, originals)
  const server = new Map(
    [...lastWithServer(originals)].filter(
      ([file]) => file === SOCKETS || (SERVER_FILE.test(file) && !today.given.has(file)),
    ),
  )
  const copy = [...origins]
    .filter(
      ([, { file }]) =>
        findMoved(file, server.keys()) && !findMoved(file, today.given.keys()),
    )
    .map(([path]) => path)
  const needsCopy = ([path, text]: [string, string]): boolean => {
    const { file = '', original } = origins.get(path) ?? {}
    const released = new Set(originals.map(({ given }) => given.get(file)))
    if (released.has(text)) return false
    if ([...released].some((each) => each && normalize(each) === normalize(text)))
      return false
    if (copy.includes(path) || file === SOCKETS || path.startsWith(`${OWN_SERVER}/`))
      return true
    if (!isScript(path)) return false
    // In a file that we still have, the merge replaces our own imports of the copy.
    const base = findMoved(file, today.given.keys()) && original?.given.get(file)
    const ours = importedFiles(copy, path, base ?? '')
    return importedFiles(copy, path, text).some((each) => !ours.includes(each))
  }
  if (copy.length === 0 || ![...own].some(needsCopy)) {
    const without = <T>(files: ReadonlyMap<string, T>) =>
      new Map([...files].filter(([path]) => !copy.includes(path)))
    return { own: without(own), origins: without(origins), today }
  }
  const withCopy = ({ given, solved }: Original): Original => ({
    given: new Map([...given, ...server]),
    solved: new Map([...solved, ...server]),
  })
  // If an earlier upgrade kept the copy, it says nothing about the age of the other files.
  const isLater = ({ given }: Original) =>
    origins.has('src/api.ts') && given.has('src/api.ts')
  const candidates = originals.map((each) => (isLater(each) ? withCopy(each) : each))
  return { own, origins: findOrigins(own, candidates), today: withCopy(today) }
}

/** Names a folder's copy once, in place of its sources and tests. */
export function withServerFolded(files: readonly string[], folder: string): string[] {
  const released = lastWithServer(releasedOriginals(basePartName(folder)))
  const names = new Set([...released.keys()].map((file) => basename(file)))
  const isInCopy = (file: string) =>
    file.startsWith(`${OWN_SERVER}/`) ||
    (file.startsWith('test/') && names.has(basename(file)))
  const others = files.filter((file) => !isInCopy(file))
  return existsSync(join(folder, OWN_SERVER, 'main.ts'))
    ? [OWN_SERVER, ...others]
    : others
}
