/** Adds the folders of each release in `RELEASES` to the archive, unless it has them. */
import { execFileSync } from 'node:child_process'
import { existsSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync, constants } from 'node:zlib'
import { createTempDir } from '../../../src/base/cli/cleanup.ts'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { printLine } from '../../../src/base/cli/terminal/print.ts'
import { listPartFiles } from '../../../src/base/parts/files.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { RELEASES } from '../../../src/base/parts/releases.ts'
import {
  ARCHIVE_FILE,
  type Archive,
  type ArchivedRelease,
  type Listing,
  readArchive,
} from '../../../src/course/exercise/upgrade/archive.ts'
import { solutionForBug } from '../../../src/course/puzzle/solution.ts'

const archive: Archive = existsSync(ARCHIVE_FILE)
  ? readArchive()
  : { texts: [], releases: {} }
const indexes = new Map(archive.texts.map((text, i) => [text, i]))

for (const commit of RELEASES.toReversed()) {
  if (commit in archive.releases) continue
  printLine(`Recording ${commit} …`)
  archive.releases[commit] = recordFolders(checkOut(commit))
}
// The texts are so alike that the largest window makes the file several times smaller.
const params = { [constants.BROTLI_PARAM_LGWIN]: constants.BROTLI_MAX_WINDOW_BITS }
writeFileSync(ARCHIVE_FILE, brotliCompressSync(JSON.stringify(archive), { params }))

/** Returns a copy of the release that borrows our packages. */
function checkOut(commit: string): string {
  const root = createTempDir('raft-release-')
  const tarFile = join(root, 'release.tar')
  execFileSync('git', ['archive', '--output', tarFile, commit], { cwd: ROOT })
  execFileSync('tar', ['-xf', tarFile], { cwd: root })
  for (const name of ['.', 'tools', ...listParts(root)])
    symlinkSync(join(ROOT, name, 'node_modules'), join(root, name, 'node_modules'))
  return root
}

function recordFolders(root: string): ArchivedRelease {
  const release: ArchivedRelease = { parts: {}, exercises: {}, puzzles: {} }
  // From the last part, so that no exercise finds an earlier one to carry over.
  for (const part of listParts(root).toReversed()) {
    const args = ['--import', 'tsx', 'tools/src/course/exercise/cli.ts', part]
    execFileSync(process.execPath, args, { cwd: root })
    release.parts[part] = listingOf(join(root, part))
    release.exercises[part] = listingOf(join(root, 'exercises', part))
  }
  const seeds = JSON.parse(readText(join(root, 'tools/src/course/puzzle/seeds.json')))
  for (const bug of readGallery(join(root, 'tools/gallery')).bugs) {
    if (!seeds[bug.name]) continue
    const { file, text } = solutionForBug(bug, readText(join(root, bug.path)))
    release.puzzles[seeds[bug.name].number] = { [file]: indexOf(text) }
  }
  return release
}

function listingOf(folder: string): Listing {
  return Object.fromEntries(
    listPartFiles(folder).map((file) => [file, indexOf(readText(join(folder, file)))]),
  )
}

function indexOf(text: string): number {
  if (!indexes.has(text)) indexes.set(text, archive.texts.push(text) - 1)
  return indexes.get(text) as number
}
