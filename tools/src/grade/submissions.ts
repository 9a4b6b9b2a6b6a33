/** Finds the students' code in a class's directory, which is only ever read. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { UsageError } from '../cli/exit.ts'

/** What package managers, archivers and editors leave behind. */
const CLUTTER = /^(\.|node_modules$|__MACOSX$)/
/** Enough for `src` in an exercise in a folder or two from an archive. */
const MAX_DEPTH = 4
/** The largest part has less than a tenth of this. */
const MAX_SOURCE_MB = 10

/** The names in a directory, sorted, without clutter. Symbolic links are followed. */
export function listEntries(dir: string): { folders: string[]; files: string[] } {
  const names = readdirSync(dir)
    .filter((name) => !CLUTTER.test(name))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .filter((name) => existsSync(join(dir, name)))
  return {
    folders: names.filter((name) => statSync(join(dir, name)).isDirectory()),
    files: names.filter((name) => statSync(join(dir, name)).isFile()),
  }
}

/** @returns the folder with the student's raft.ts. @throws UsageError unless there is one. */
export function findSources(submission: string, part: string): string {
  const found = candidatesIn(submission, part, 0).map((dir) => relative(submission, dir))
  const named = found.filter((path) => path.split(sep).includes(part))
  const [path, rival] = named.length > 0 ? named : found
  if (path === undefined) throw new UsageError(`found no src/raft.ts for ${part}`)
  if (rival) throw new UsageError(`found both ${path} and ${rival}; remove one`)
  return join(submission, path)
}

function candidatesIn(dir: string, part: string, depth: number): string[] {
  // In a copy of this repository, the parts hold our solutions.
  const isRepository = existsSync(join(dir, part, 'exercise.json')) && hasTools(dir)
  const places = isRepository
    ? [`exercises/${part}/src`]
    : [`exercises/${part}/src`, 'src', '.']
  const place = places.find((each) => existsSync(join(dir, each, 'raft.ts')))
  if (place) return [join(dir, place)]
  if (isRepository || depth === MAX_DEPTH) return []
  return listEntries(dir)
    .folders.filter((name) => name === part || !/^part\d+(-before-\d+)?$/.test(name))
    .flatMap((name) => candidatesIn(join(dir, name), part, depth + 1))
}

function hasTools(dir: string): boolean {
  return ['tools', 'dotest.sh'].some((name) => existsSync(join(dir, name)))
}

/** Copies the files that code can import. @throws UsageError if they are too big. */
export function copySources(from: string, to: string): void {
  let bytes = 0
  const paths = ['']
  for (const path of paths) {
    const { folders, files } = listEntries(join(from, path))
    if (path.split(sep).length < MAX_DEPTH)
      paths.push(...folders.map((name) => join(path, name)))
    for (const name of files.filter((each) => /\.([cm]?[jt]s|json)$/.test(each))) {
      const [source, copy] = [join(from, path, name), join(to, path, name)]
      bytes += statSync(source).size
      if (bytes > MAX_SOURCE_MB * 2 ** 20)
        throw new UsageError(`src has more than ${MAX_SOURCE_MB} MB of code`)
      mkdirSync(dirname(copy), { recursive: true })
      writeFileSync(copy, readFileSync(source))
    }
  }
}
