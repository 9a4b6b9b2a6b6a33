/** What the tools do differently on Windows: paths, commands and temporary files. */
import { posix, win32 } from 'node:path'

export function isWindows(): boolean {
  return process.platform === 'win32'
}

/** A path as Vite, Vitest, git and our own output spell it. */
export function slashed(path: string): string {
  return isWindows() ? path.replaceAll('\\', '/') : path
}

/** Like `path.relative`, but with forward slashes. */
export function relativePath(from: string, to: string): string {
  return slashed((isWindows() ? win32 : posix).relative(from, to))
}

/** Sets what `os.tmpdir` returns, in this process and its children. */
export function setTempDir(folder: string): void {
  process.env[isWindows() ? 'TEMP' : 'TMPDIR'] = folder
}

/**
 * A command that runs tests, for the reader to paste.
 *
 * @param args already quoted.
 * @param variables such as `RAFT_SEED=1`. cmd.exe and PowerShell share no syntax for
 *   these, so there they are arguments for the launcher.
 */
export function dotestCommand(args = '', variables: readonly string[] = []): string {
  const words = isWindows()
    ? ['node dotest', ...variables, args]
    : [...variables, './dotest.sh', args]
  return words.join(' ').trimEnd()
}

/** What cmd.exe, PowerShell or `unquotePattern` would change even in double quotes. */
const UNQUOTABLE = /["“”„$`%!\\\p{Cc}]|^'/gu

/**
 * The argument that selects a test. cmd.exe and PowerShell share no escape character, so
 * a name that would need one becomes a regular expression, which has its own.
 */
export function quoteTestName(name: string): string {
  if (!isWindows()) return `'${name.replaceAll("'", "'\\''")}'`
  if (!name.match(UNQUOTABLE)) return `"${name}"`
  const special = new RegExp(`(${UNQUOTABLE.source})|[.*+?^|(){}[\\]]`, 'gu')
  const escaped = name.replace(special, (character, isUnquotable) =>
    isUnquotable ? `\\x{${character.charCodeAt(0).toString(16)}}` : `\\${character}`,
  )
  return `"^${escaped}\\z"`
}

/** The chapters put patterns in single quotes, which cmd.exe passes on as text. */
export function unquotePattern(pattern: string): string {
  return isWindows() ? pattern.replace(/^'(.*)'$/, '$1') : pattern
}
