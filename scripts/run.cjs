/**
 * The launcher: `node run.cjs [--unix] [--bundle] [FILE [RAFT_NAME=value …] [ARGUMENT …]]`
 * installs missing packages, and runs FILE in this process, so that signals and Node's
 * options reach it. Variables can be arguments, because each shell has its own syntax for
 * setting them. The scripts in package.json are the table of commands:
 *
 *   --unix    FILE needs signals, a Unix shell or Unix paths, so Windows is refused.
 *   --bundle  FILE starts from a cached bundle, which is much quicker than tsx.
 *
 * An old Node must get as far as the version check. That is why this file is CommonJS,
 * avoids syntax such as `?.`, and loads nothing before the check.
 */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
if (major === 20 ? minor < 19 : major < 22 || (major === 22 && minor < 12)) {
  fail(
    `Node 20.19+ or 22.12+ is needed (found: ${process.version}). ` +
      'Install one from nodejs.org.',
  )
}

const fs = require('node:fs')
const { runMain } = require('node:module')
const { dirname, resolve } = require('node:path')
const { isatty } = require('node:tty')

// Node reads package.json to load our next file, and would fail with a stack trace.
try {
  JSON.parse(fs.readFileSync(resolve(__dirname, '../package.json'), 'utf8').trim())
} catch (error) {
  fail(
    `error: cannot read package.json: ${/** @type {Error} */ (error).message}\n` +
      'If a pull left a conflict there, delete its <<<<<<<, ======= and >>>>>>> lines,\n' +
      'keep one line for each package, and run: git add package.json',
  )
}

const { install, sudoAdvice } = require('./install.cjs')
const { findDeletionProblem, realSpelling, withoutStrayQuote } = require('./windows.cjs')

const IS_WINDOWS = process.platform === 'win32'
const ROOT = IS_WINDOWS ? realSpelling(dirname(__dirname)) : dirname(__dirname)

/**
 * The folders that other people's programs write to. They would print a stack trace.
 *
 * @type {Record<string, string[]>}
 */
const CACHES = {
  'node_modules/vitest/vitest.mjs': [
    'node_modules/.vite-temp',
    'node_modules/.experimental-vitest-cache',
  ],
  'docs/node_modules/vitepress/bin/vitepress.js': [
    'docs/node_modules/.vite-temp',
    'docs/.vitepress/cache',
  ],
}

/**
 * @param {string | undefined} file relative to the repository.
 * @param {string[]} args
 * @param {boolean} [isBundled]
 * @returns {Promise<void>}
 */
async function launch(file, args, isBundled) {
  if (IS_WINDOWS) checkDeletion(file, args)
  else if (!isatty(1)) process.on('exit', leaveTerminalAlone)
  // Windows links packages with junctions, which hold absolute paths.
  await install(ROOT, IS_WINDOWS ? ROOT : '').catch((error) => {
    failIfDenied(error)
    fail(
      `error: cannot install the packages: ${error.message}\n` +
        'Check that you may write there, and close any program that uses the folder.\n' +
        'If that fails, delete every node_modules folder in the clone, and try again.',
    )
  })
  if (file === undefined) return
  for (const folder of CACHES[file] || []) checkWritable(resolve(ROOT, folder))
  process.on('uncaughtExceptionMonitor', failIfDenied)
  if (IS_WINDOWS) process.chdir(realSpelling(process.cwd()))
  const repaired = IS_WINDOWS ? args.map(withoutStrayQuote) : args
  process.argv.splice(1, Infinity, resolve(ROOT, file), ...repaired)
  while (/^RAFT_\w+=/.test(process.argv[2] || '')) {
    const [name = '', ...value] = process.argv.splice(2, 1).join().split('=')
    process.env[name] = value.join('=')
  }
  if (isBundled) {
    process.argv.splice(1, 0, resolve(ROOT, 'tools/bin/bundled.js'))
  } else if (file.endsWith('.ts')) {
    // @ts-expect-error: this entry point has no types, since it exports nothing to use.
    await import('tsx')
    // For the programs that start others with their own options.
    process.execArgv.push('--import', 'tsx')
  }
  // With `import`, a program whose top-level await never settles would exit with 0.
  runMain()
}

/** @param {string} folder it need not exist yet. */
function checkWritable(folder) {
  if (!fs.existsSync(folder)) return checkWritable(dirname(folder))
  try {
    fs.accessSync(folder, fs.constants.W_OK)
  } catch (error) {
    failIfDenied(error)
  }
}

/** @param {unknown} error */
function failIfDenied(error) {
  const { code, path, message } = Object(error)
  if (code === 'EACCES' && String(path).startsWith(`${ROOT}/`))
    fail(`error: ${message}\n${sudoAdvice(ROOT)}`)
}

/**
 * On exit, Node restores the terminal settings that it saw at startup. In `… | less`,
 * those may be the pager's, with echo off. Node skips a descriptor that has been reopened.
 */
function leaveTerminalAlone() {
  for (const fd of [0, 2].filter(isatty)) {
    fs.closeSync(fd)
    try {
      // This takes the freed number, so that an uncaught error still gets printed.
      fs.openSync('/dev/tty', 'r+')
    } catch {}
  }
}

/**
 * @param {string | undefined} file
 * @param {string[]} args
 */
function checkDeletion(file, args) {
  const problem = findDeletionProblem(ROOT, args)
  if (!problem) return
  const isBuild = file === undefined || file === 'tools/src/library/package/cli.ts'
  // The tests keep their files there, so correct code would fail.
  if (problem.isTempFolder && !isBuild) fail(`error: ${problem.message}`)
  console.error(`warning: ${problem.message}`)
}

/**
 * @param {string} message
 * @returns {never}
 */
function fail(message) {
  console.error(message)
  process.exit(1)
}

module.exports = launch
if (require.main === module) {
  const words = process.argv.slice(2)
  const [isUnixOnly, isBundled] = ['--unix', '--bundle'].map(
    (flag) => words[0] === flag && Boolean(words.shift()),
  )
  if (IS_WINDOWS && isUnixOnly) {
    console.error(
      "error: this command doesn't run on native Windows; use WSL 2.\n" +
        'See "On Windows" in docs/setup.md.',
    )
    process.exit(2)
  }
  launch(words[0], words.slice(1), isBundled)
}
