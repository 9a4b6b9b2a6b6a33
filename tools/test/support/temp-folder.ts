/** Temporary folders. Most have a space in their name, which our code must cope with. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { afterAll, onTestFinished } from 'vitest'
import { ROOT } from '../../src/base/cli/root.ts'

/** Contents by relative path. */
export type Files = Readonly<Record<string, string | Buffer>>

/** A folder with these files, which lasts until the current test ends. */
export function tempFolder(files: Files = {}): string {
  const folder = createFolder(onTestFinished)
  writeFiles(folder, files)
  return folder
}

/** A folder that lasts until all the tests in the current file or suite have ended. */
export function sharedTempFolder(): string {
  return createFolder(afterAll)
}

/** A folder in `exercises`, since the commands accept only exercises in the checkout. */
export function tempExercisesFolder(prefix = 'test-'): string {
  mkdirSync(join(ROOT, 'exercises'), { recursive: true })
  const folder = mkdtempSync(join(ROOT, 'exercises', prefix))
  onTestFinished(() => {
    for (const path of [folder, join(ROOT, 'timelines', relative(ROOT, folder))])
      rmSync(path, { recursive: true, force: true })
  })
  return folder
}

/** Creates any missing folders too. */
export function writeFiles(root: string, files: Files): void {
  for (const [path, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), contents)
  }
}

function createFolder(onEnd: (cleanUp: () => void) => void): string {
  const folder = mkdtempSync(join(tmpdir(), 'raft test '))
  // A server that is still shutting down may add a file.
  onEnd(() => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }))
  return folder
}
