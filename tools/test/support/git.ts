import { execFileSync } from 'node:child_process'

/** Options that let a test commit, whatever the user's own git settings are. */
export const GIT_OPTIONS = [
  'user.name=test',
  'user.email=test@example.com',
  'commit.gpgsign=false',
  'core.hooksPath=/dev/null',
].flatMap((setting) => ['-c', setting])

/** @returns a function that splits its arguments at spaces, and returns git's output. */
export function gitIn(cwd: string): (args: string) => string {
  const options = { cwd, encoding: 'utf8', stdio: 'pipe' } as const
  return (args) =>
    execFileSync('git', [...GIT_OPTIONS, ...args.split(' ')], options).trim()
}
