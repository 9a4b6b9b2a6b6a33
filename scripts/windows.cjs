/** The launcher's rules for Windows. */
const { existsSync } = require('node:fs')

/** These need signals, a Unix shell or Unix paths. The README lists them too. */
const NEEDS_WSL = [
  /^tools\/src\/\w+\/(cluster|chaos|propagate)\//,
  /^tools\/bench\//,
  /^tools\/src\/repo\/screenshots\//,
  /^scripts\/(testing\/fuzz\.ts|docs\/cli-reference\.ts)/,
  /^scripts\/testing\/check\.ts($|.* consistency)/,
  // A student's own `fs` calls may work only on Unix.
  /^tools\/src\/course\/grade\/.* --class\b/,
  // The slow tests. `npm test` sets a variable before `run`.
  /^node_modules\/vitest\/vitest\.mjs run/,
]

/**
 * @param {string[]} args the launcher's.
 * @returns {boolean}
 */
function needsWsl(args) {
  return NEEDS_WSL.some((pattern) => pattern.test(args.join(' ')))
}

/**
 * In these versions, `fs.rmSync` skips a non-ASCII path or crashes (nodejs/node#61067).
 * Storage calls it, in our code and in every exercise, so we can't work around that.
 *
 * @param {string} version like `24.11.1`.
 * @param {string} path
 * @returns {boolean}
 */
function cannotDelete(version, path) {
  const isAffected = /^(23\.|24\.(\d|1[0-2])\.|24\.13\.0|25\.[0-3]\.)/.test(version)
  return isAffected && /\P{ASCII}/u.test(path)
}

/**
 * Windows PowerShell completes a folder as `'.\my code\'`, and then passes `.\my code"`.
 *
 * @param {string} argument
 * @returns {string}
 */
function repairFolder(argument) {
  const [, folder] = /^(.*\\.* .*)"$/.exec(argument) ?? []
  return folder && existsSync(folder) ? folder : argument
}

module.exports = { cannotDelete, needsWsl, repairFolder }
