/**
 * The code of ./raft.sh and `node raft`. The server runs in this process, so that killing
 * the process kills the server. Like run.cjs, this file must load on an old Node.
 */
const launch = require('./run.cjs')
const { existsSync } = require('node:fs')
const { join } = require('node:path')

const FIND_PROGRAM = 'tools/src/live/processes/find-program.ts'
const COMMAND = process.platform === 'win32' ? 'node raft' : './raft.sh'
const USAGE = `usage: ${COMMAND} PART COMMAND …, where PART is part4 or later, or your own
       code, like exercises/part4 (see ${COMMAND} part4 --help)`

const [name = '', ...args] = process.argv.slice(2)
const part = /[/\\.]/.test(name) ? findProgram(name) : name
const folder = join(__dirname, '..', part)
if (name === '--help' || name === '-h') {
  console.log(USAGE)
} else if (name === '--version') {
  console.log(require('../package.json').version)
} else if (existsSync(join(folder, 'src/service.ts'))) {
  const learner = part.includes('/') ? ['--learner', part] : []
  launch('tools/bin/start.js', [...learner, folder, ...args])
} else {
  console.error(USAGE)
  process.exitCode = 2
}

/**
 * Asks in another process, so that a server doesn't load the tools. Exits on an error.
 *
 * @param {string} path
 * @returns {string} like `part4` or `exercises/part4`.
 */
function findProgram(path) {
  const { status, stdout } = require('node:child_process').spawnSync(
    process.execPath,
    [join(__dirname, 'run.cjs'), '--bundle', FIND_PROGRAM, path],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
  )
  if (status !== 0) process.exit(status || 1)
  return stdout.trim()
}
