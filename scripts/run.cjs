/**
 * The launcher: `node run.cjs [FILE [RAFT_NAME=value …] [ARGUMENT …]]` installs missing
 * packages, and runs FILE in this process, so that signals and Node's options reach it.
 * Variables can be arguments, because each shell has its own syntax for setting them.
 *
 * An old Node must get as far as the version check. That is why this file is CommonJS,
 * avoids syntax such as `?.`, and loads nothing before the check.
 */
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
if (major < 20 || (major === 20 && minor < 19)) {
  fail(
    `Node 20.19 or later is needed (found: ${process.version}). ` +
      'Install one from nodejs.org.',
  )
}
if (major === 21 || (major === 22 && minor < 2))
  fail(`Node ${process.version} has no CRC-32. Install 22.2 or later from nodejs.org.`)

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
const windows = require('./windows.cjs')

const IS_WINDOWS = process.platform === 'win32'
const ROOT = canonical(dirname(__dirname))

/** Learners run these all the time, and a cached bundle starts much sooner than tsx. */
const BUNDLED_COMMAND = /^tools\/src\/\w+\/(exercise|explore|grade)\/cli\.ts$/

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
 * @returns {Promise<void>}
 */
async function launch(file, args) {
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
  if (IS_WINDOWS) process.chdir(canonical(process.cwd()))
  const repaired = IS_WINDOWS ? args.map(windows.repairFolder) : args
  process.argv.splice(1, Infinity, resolve(ROOT, file), ...repaired)
  while (/^RAFT_\w+=/.test(process.argv[2] || '')) {
    const [name = '', ...value] = process.argv.splice(2, 1).join().split('=')
    process.env[name] = value.join('=')
  }
  if (BUNDLED_COMMAND.test(file)) {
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
  const { homedir, tmpdir } = require('node:os')
  const temp = tmpdir()
  const given = args.filter((arg) => /[/\\]/.test(arg))
  const paths = [temp, homedir(), ROOT, process.cwd(), ...given]
  const path = paths.find((each) => windows.cannotDelete(process.versions.node, each))
  if (!path) return
  const message =
    `Node ${process.version} can't delete files whose paths aren't ASCII, as in\n` +
    `${path}\nInstall the latest Node from nodejs.org.`
  const isBuild = file === undefined || file === 'tools/src/library/package/cli.ts'
  // The tests keep their files there, so correct code would fail.
  if (path === temp && !isBuild) fail(`error: ${message}`)
  console.error(`warning: ${message}`)
}

/**
 * Windows accepts `c:\RAFT` for `C:\raft`, but Node and Vite would load a module once for
 * each spelling. A network drive keeps its letter, as it does in Vite.
 *
 * @param {string} folder
 * @returns {string}
 */
function canonical(folder) {
  const real = IS_WINDOWS ? fs.realpathSync.native(folder) : folder
  return real.startsWith('\\\\') ? folder : real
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
  if (IS_WINDOWS && windows.needsWsl(process.argv.slice(2))) {
    console.error(
      "error: this command doesn't run on native Windows; use WSL 2.\n" +
        'See "On Windows" in README.md.',
    )
    process.exit(2)
  }
  launch(process.argv[2], process.argv.slice(3))
}
