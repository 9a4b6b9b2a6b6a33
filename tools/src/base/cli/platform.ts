/** What the tools do differently on Windows: paths, commands, files and CPU time. */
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

/** Sets what `os.tmpdir` returns in a process with this environment. */
export function setTempDir(folder: string, env = process.env): void {
  env[isWindows() ? 'TEMP' : 'TMPDIR'] = folder
}

/** The resolution of `process.cpuUsage`. */
export function cpuTickMs(): number {
  return isWindows() ? 16 : 0
}

/** Windows won't rename or delete what another program has open. */
export function isFileInUse(error: unknown): boolean {
  const { code, syscall = '' } = error as { code?: string; syscall?: string }
  const isDenied = code === 'EPERM' && ['rename', 'rm', 'unlink'].includes(syscall)
  return isWindows() && (code === 'EBUSY' || isDenied)
}

/** Does with `*` and `?` what a Unix shell would have. A pattern with no match stays. */
export async function expandWildcards(paths: readonly string[]): Promise<string[]> {
  if (!isWindows()) return [...paths]
  const { escapePath, globSync } = await import('tinyglobby')
  return paths.flatMap((path) => {
    const [, folder = '', rest] = /^([^*?]*\/)?(.*[*?].*)$/.exec(slashed(path)) ?? []
    if (!rest) return path
    const matches = globSync(rest.replace(/[^*?]+/g, escapePath), {
      cwd: folder || '.',
      onlyFiles: false,
      expandDirectories: false,
    })
    return matches.length > 0 ? matches.sort().map((match) => folder + match) : path
  })
}

/** An argument of a command that we print, quoted if it needs to be. */
export function quoteArgument(text: string): string {
  if (/^[\w./-]+$/.test(text)) return text
  return isWindows() ? `"${text.replaceAll('"', '\\"')}"` : quoteTestName(text)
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
