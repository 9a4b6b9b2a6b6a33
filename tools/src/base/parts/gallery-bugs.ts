import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyPatch, parsePatch } from 'diff'
import { UsageError } from '../cli/exit.ts'
import { ROOT } from '../cli/root.ts'
import { unbroken } from '../cli/terminal/wrap.ts'
import { compilePart } from './compile.ts'
import { restoreCommand } from './edited.ts'
import { listFilesRecursively } from './files.ts'

/** Holds one file per bug, with a short description and a diff. */
const GALLERY_DIR = join(ROOT, 'tools/gallery')
/** How far back to look for a file as it was before a reader's edits. */
const MAX_READER_COMMITS = 20

const GROUPS = [
  'elections',
  'log',
  'persistence',
  'liveness',
  'service',
  'snapshots',
  'membership',
] as const

/** A bug made by removing or changing a line of Raft. */
export interface GalleryBug {
  readonly name: string
  readonly title: string
  readonly group: (typeof GROUPS)[number]
  /** The statement in the paper that it violates, with its section. */
  readonly breaks: string
  /** Real systems that had this bug. */
  readonly seen: string
  /** The consequences. */
  readonly description: string
  /** Whether the bug only shows with lease reads. */
  readonly lease: boolean
  /** Whether it only shows when servers have different election timeouts. */
  readonly mixedTimeouts: boolean
  /** Whether it only shows when a request is held back across a reelection. */
  readonly heldRequests?: boolean
  readonly part: string
  /** The file that it changes, relative to the repository. */
  readonly path: string
  readonly diff: string
}

export interface Gallery {
  readonly bugs: readonly GalleryBug[]
  /** One message per invalid file. The other files are still usable. */
  readonly problems: readonly string[]
}

/** Reads all bugs, sorted by group and name. */
export function readGallery(folder = GALLERY_DIR): Gallery {
  const bugs: GalleryBug[] = []
  const problems: string[] = []
  for (const name of listBugNames(folder)) {
    try {
      bugs.push(readBug(folder, name))
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      problems.push(error.message)
    }
  }
  bugs.sort(
    (a, b) => groupIndex(a) - groupIndex(b) || a.name.localeCompare(b.name, 'en'),
  )
  return { bugs, problems }
}

/** @throws UsageError if the gallery has no such bug. */
export function findGalleryBug(name: string): GalleryBug {
  if (listBugNames(GALLERY_DIR).includes(name)) return readBug(GALLERY_DIR, name)
  throw new UsageError(
    `the gallery has no "${name}"; see ${unbroken('npm run gallery -- list')}`,
  )
}

function listBugNames(folder: string): string[] {
  return listFilesRecursively(folder)
    .filter((path) => /^[^/]*\.diff$/.test(path))
    .map((name) => name.slice(0, -'.diff'.length))
}

/**
 * Returns the contents of the part's file with the bug applied.
 *
 * @throws UsageError if the diff no longer applies.
 */
export function applyBug(
  { name, path, diff }: GalleryBug,
  original = readFileSync(join(ROOT, path), 'utf8'),
): string {
  const text = patch(original, diff)
  if (text !== false) return text
  const advice =
    restoreAdvice(path, diff, MAX_READER_COMMITS) ??
    'If you have edited that file, restore it from a fresh download.'
  throw new UsageError(`the bug ${name} no longer applies to ${path}. ${advice}`)
}

/** Formatters disagree about spaces, even with the same settings. */
function patch(text: string, diff: string): string | false {
  const squeeze = (line = '') => line.replace(/\s/g, '')
  return (
    applyPatch(text, diff) ||
    applyPatch(text, diff, {
      compareLine: (_number, line, _sign, wanted) => squeeze(line) === squeeze(wanted),
    })
  )
}

function restoreAdvice(path: string, diff: string, maxCommits: number): string | null {
  const fits = (text: string) => patch(text, diff) !== false
  const command = restoreCommand(ROOT, path, fits, maxCommits)
  return (
    command &&
    'Your edits are in the way. Copy any that you want to keep, and then restore ' +
      `the file:\n${unbroken(command)}`
  )
}

/**
 * Retargets a bug at another part. This often works, since parts share most lines.
 *
 * @throws UsageError if the diff doesn't apply there.
 */
export function portBugToPart(part: string, bug: GalleryBug): GalleryBug {
  if (part === bug.part) return bug
  const path = bug.path.replace(bug.part, part)
  const text = existsSync(join(ROOT, path)) ? readFileSync(join(ROOT, path), 'utf8') : ''
  if (patch(text, bug.diff) !== false) return { ...bug, part, path }
  const problem = `the bug ${bug.name} belongs to ${bug.part} and does not apply to ${part}`
  // Further back, it might fit an old version of our own.
  const advice = restoreAdvice(path, bug.diff, 1)
  throw new UsageError(advice ? `${problem}. ${advice}` : problem)
}

export async function compileWithBug(bug: GalleryBug): Promise<string> {
  const { part, path } = bug
  return compilePart(part, { path, text: applyBug(bug) })
}

function readBug(folder: string, name: string): GalleryBug {
  const text = readFileSync(join(folder, `${name}.diff`), 'utf8')
  const invalidBugError = (problem: string) =>
    new UsageError(`tools/gallery/${name}.diff ${problem}`)
  const diffOffset = text.indexOf('\n--- ') + 1
  const [head = '', description = ''] = text.slice(0, diffOffset).split('\n\n')
  const diff = text.slice(diffOffset)
  const path = patchedPath(diff)
  if (path === null)
    throw invalidBugError(
      'must contain a diff of exactly one file, such as part1/src/raft.ts',
    )
  const fields = new Map(head.split('\n').map((line) => splitAt(line, ': ')))
  const requireField = (key: string) => {
    const value = fields.get(key)
    if (value) return value
    throw invalidBugError(`needs a "${key}: …" line before its diff`)
  }
  const group = GROUPS.find((group) => group === requireField('group'))
  if (!group)
    throw invalidBugError(
      `has the unknown group "${requireField('group')}"; use one of ${GROUPS.join(', ')}`,
    )
  return {
    name,
    title: requireField('title'),
    group,
    breaks: requireField('breaks'),
    seen: requireField('seen'),
    description: description.replaceAll('\n', ' ').trim(),
    lease: fields.get('lease') === 'yes',
    mixedTimeouts: fields.get('timeouts') === 'mixed',
    heldRequests: fields.get('requests') === 'held',
    part: path.split('/')[0] ?? '',
    path,
    diff,
  }
}

function patchedPath(diff: string): string | null {
  try {
    const [first, ...others] = parsePatch(diff)
    const path = others.length === 0 ? (first?.oldFileName ?? '') : ''
    return /^part\d+\/src\/([\w-]+\/)*[\w.-]+$/.test(path) ? path : null
  } catch {
    return null
  }
}

function splitAt(line: string, separator: string): [string, string] {
  const index = line.indexOf(separator)
  return [line.slice(0, index), line.slice(index + separator.length)]
}

function groupIndex({ group }: GalleryBug): number {
  return GROUPS.indexOf(group)
}
