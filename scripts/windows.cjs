/** Three quirks of native Windows that the launcher, run.cjs, has to work around. */
const { existsSync, realpathSync } = require('node:fs')

/**
 * The versions of Node whose `fs.rmSync` skips a non-ASCII path, or crashes on it
 * (nodejs/node#61067).
 */
const BROKEN_DELETION = [
  { from: '23.0.0', fixedIn: '24.13.1' },
  { from: '25.0.0', fixedIn: '25.4.0' },
]

/**
 * Finds a path that the command will use, but below which this Node can't delete files.
 * Every exercise has its own calls of `rmSync`, so all we can do is say so.
 *
 * @param {string} root the repository.
 * @param {string[]} args the command's arguments, some of which may be paths.
 * @param {string} version Node's, like `24.11.1`.
 * @returns {{ message: string, isTempFolder: boolean } | null}
 */
function findDeletionProblem(root, args, version = process.versions.node) {
  /** @param {string} other */
  const isBefore = (other) => version.localeCompare(other, 'en', { numeric: true }) < 0
  if (!BROKEN_DELETION.some(({ from, fixedIn }) => !isBefore(from) && isBefore(fixedIn)))
    return null
  const { homedir, tmpdir } = require('node:os')
  const givenPaths = args.filter((arg) => /[/\\]/.test(arg))
  const paths = [tmpdir(), homedir(), root, process.cwd(), ...givenPaths]
  const path = paths.find((each) => /\P{ASCII}/u.test(each))
  if (!path) return null
  const message =
    `Node ${version} can't delete files whose paths aren't ASCII, as in\n` +
    `${path}\nInstall the latest Node from nodejs.org.`
  return { message, isTempFolder: path === tmpdir() }
}

/**
 * A folder's path, in the case that it has on disk. Windows accepts `c:\RAFT` for
 * `C:\raft`, but Node and Vite would load a module once for each spelling.
 *
 * @param {string} folder
 * @returns {string}
 */
function realSpelling(folder) {
  const real = realpathSync.native(folder)
  // A network drive resolves to `\\server\share`. It keeps its letter, as it does in Vite.
  return real.startsWith('\\\\') ? folder : real
}

/**
 * Tab completion in Windows PowerShell writes a folder with a space as `'.\my code\'`.
 * PowerShell passes that on in double quotes, where the final backslash escapes the
 * closing quote, so the program receives `.\my code"`.
 *
 * @param {string} argument
 * @returns {string} the folder, or any other argument as it is.
 */
function withoutStrayQuote(argument) {
  const folder = argument.slice(0, -1)
  const isPathWithSpace = folder.includes('\\') && folder.includes(' ')
  const wasMangled = argument.endsWith('"') && isPathWithSpace
  return wasMangled && existsSync(folder) ? folder : argument
}

module.exports = { findDeletionProblem, realSpelling, withoutStrayQuote }
