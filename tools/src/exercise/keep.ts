/** Backs up an exercise before a command changes it, so that no work is lost. */
import { cpSync, existsSync, renameSync } from 'node:fs'
import { relative } from 'node:path'

/** A symlink and generated output. */
const LEFT_OUT = /^(node_modules|timelines)$/

/** @returns the backup's path. */
export function moveAside(folder: string): string {
  const kept = freeNameBeside(folder)
  renameSync(folder, kept)
  return kept
}

/** @returns the backup's path. */
export function copyAside(folder: string): string {
  const kept = freeNameBeside(folder)
  const filter = (path: string) => !LEFT_OUT.test(relative(folder, path))
  cpSync(folder, kept, { recursive: true, filter })
  return kept
}

/** The tools recognize this suffix, so a backup can be graded, run and carried over. */
function freeNameBeside(folder: string): string {
  for (let number = 1; ; number += 1) {
    const name = `${folder}-before-${number}`
    if (!existsSync(name)) return name
  }
}
