import { execFileSync } from 'node:child_process'
import { ROOT } from '../../src/cli/root.ts'
import { fingerprintsOfFile } from '../../src/exercise/given-code.ts'

export function git(...args: string[]): string {
  return execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' })
}

/** The fingerprints of the parts' code at these commits. */
export function fingerprintsAt(commits: readonly string[]): string[] {
  const files = commits.flatMap((commit) => [
    ...git('ls-tree', '-r', commit).matchAll(/ (\w+)\tpart\d+\/(src\/.*\.ts)$/gm),
  ])
  const pathsByBlob = new Map(files.map(([, blob = '', path = '']) => [blob, path]))
  return [...pathsByBlob].flatMap(([blob, path]) =>
    fingerprintsOfFile(git('cat-file', 'blob', blob), path),
  )
}
