/** Lists the students in a class's directory, which is only ever read. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'

export interface Entries {
  readonly folders: readonly string[]
  readonly files: readonly string[]
  /** Dangling links, and names that aren't UTF-8, as from a zip that Windows made. */
  readonly unreadable?: readonly string[]
}

export interface Upload {
  /** Its name in the directory. */
  readonly file: string
  /** The name that the student gave it, unless they chose `suffixedName` themselves. */
  readonly name: string
  /** Its name in Canvas, if that ends like the names that Canvas makes unique. */
  readonly suffixedName?: string
}

export interface Student {
  readonly name: string
  /** Their files in the class's directory, newest first. Null if `name` is their folder. */
  readonly uploads: readonly Upload[] | null
}

/** What package managers, archivers and editors leave behind. */
const CLUTTER = /^(\.|node_modules$|__MACOSX$)/
const ARCHIVE = /(\.tar)?\.(zip|tar|tgz|gz|bz2|xz|zst|7z|rar)$/i
/**
 * Canvas writes NAME_[LATE_]USER_UPLOAD_FILE, or NAME_USER_text.html for typed text. With
 * anonymous grading, [LATE_]anon_ID stands for everything up to the user.
 */
const CANVAS_FILE =
  /^(?:(?:late_)?(anon_[a-z\d]{5})|(.+?)_(?:late_)?(\d+))_(?:(\d+)_(.+)|(?:text|link)\.html)$/i
/** Canvas adds a number or a UUID to a name that the student has used in any assignment. */
const CANVAS_SUFFIX = /-(?:\d+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})(?=(?:\.\w+)+$)/
/** As in marks_2026_12_31.csv, a date can pass for USER_UPLOAD_FILE. */
const DATE =
  /^(?:20\d\d_\d\d?_|\d\d?_\d\d?_(?:20)?\d\d(?!\d)|20\d\d[01]\d[0-3]\d_\d{1,6}_)/

/** Whether a path is a folder's own or below it, once links are followed. */
export function isInside(path: string, folder: string): boolean {
  return join(realpathSync(path), sep).startsWith(join(realpathSync(folder), sep))
}

/** Sorted names, without clutter. Links are followed unless they lead out of `within`. */
export function listEntries(dir: string, within = '/'): Entries & { links: string[] } {
  const listed = readdirSync(dir)
    .filter((name) => !CLUTTER.test(name))
    .sort(compareNames)
  const all = listed.filter((name) => existsSync(join(dir, name)))
  const names = all.filter((name) => isInside(join(dir, name), within))
  return {
    unreadable: listed.filter((name) => !existsSync(join(dir, name))),
    links: all.filter((name) => !isInside(join(dir, name), within)),
    folders: names.filter((name) => statSync(join(dir, name)).isDirectory()),
    files: names.filter((name) => statSync(join(dir, name)).isFile()),
  }
}

/** An archive counts as opened if a folder beside it has its name. */
export function unopenedArchives({ folders, files }: Entries): string[] {
  return files.filter(
    (file) => ARCHIVE.test(file) && !folders.includes(file.replace(ARCHIVE, '')),
  )
}

/** @returns the students by name, and the files that belong to none of them. */
export function listStudents(entries: Entries): {
  students: Student[]
  strays: string[]
} {
  const folders = [...entries.folders, ...(entries.unreadable ?? [])]
  const archives = unopenedArchives(entries)
  const files = entries.files.filter((f) => !ARCHIVE.test(f) || archives.includes(f))
  const others = files.filter((file) => !parseCanvasName(file))
  const students = [
    ...folders.map((name) => ({ name, uploads: null })),
    ...canvasStudents(files, folders),
    ...others
      .filter((file) => archives.includes(file))
      .map((file) => ({ name: file, uploads: [{ file, name: file }] })),
  ]
  return {
    students: students.sort((a, b) => compareNames(a.name, b.name)),
    strays: others.filter((file) => !archives.includes(file)),
  }
}

function parseCanvasName(
  file: string,
): { student: string; user: string; id: number; upload: Upload } | null {
  // An anonymous student has no user ID. Beside a folder anon_ID, the row is anon_ID_files.
  const [, anonymous, student = anonymous, user = 'files', id = 0, suffixedName = file] =
    CANVAS_FILE.exec(file) ?? []
  const isDated = id !== 0 && DATE.test(`${user}_${id}_${suffixedName}`)
  if (!student || (isDated && !/\.[cm]?[jt]s$/.test(file))) return null
  const name = suffixedName.replace(CANVAS_SUFFIX, '')
  const upload = { file, name, ...(name !== suffixedName && { suffixedName }) }
  return { student, user, id: Number(id), upload }
}

function canvasStudents(
  files: readonly string[],
  folders: readonly string[],
): Student[] {
  const uploads = files
    .flatMap((file) => parseCanvasName(file) ?? [])
    .sort((a, b) => b.id - a.id)
  const users = [...new Map(uploads.map((u) => [`${u.student}_${u.user}`, u]))]
  const names = [...folders, ...users.map(([, { student }]) => student)]
  return users.map(([nameWithId, { student, user }]) => ({
    name: names.filter((name) => name === student).length > 1 ? nameWithId : student,
    uploads: uploads
      .filter((upload) => upload.student === student && upload.user === user)
      .map(({ upload }) => upload),
  }))
}

function compareNames(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true })
}
