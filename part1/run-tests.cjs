// This is `npm test` in this folder. It isn't part of the lesson.
// biome-ignore-all lint/style/useNodejsImportProtocol: an old Node must reach the launcher
const { existsSync } = require('fs')
const { basename, join } = require('path')
const { pathToFileURL } = require('url')
const { name } = require('./package.json')

process.env.RAFT_TESTS = 'quick'
const root = join(__dirname, '..')
const args = process.argv.slice(2)
if (existsSync(join(root, 'dotest.js')) && basename(__dirname).toLowerCase() === name) {
  process.chdir(root)
  const launch = require(join(root, 'scripts/run.cjs'))
  launch('node_modules/vitest/vitest.mjs', ['run', '--project', name, ...args])
} else {
  // An exercise, a puzzle or a part that was copied out.
  const candidates = module.paths.map((folder) => join(folder, 'vitest/vitest.mjs'))
  const vitest = candidates.find(existsSync)
  if (!vitest) {
    console.error(
      'error: Vitest is not installed here. To copy a part along with its packages,\n' +
        'see "Work inside a part" in the tutorial\'s docs/debugging.md.',
    )
    process.exit(127) // as a shell does for a missing command
  }
  process.argv.splice(1, 1, vitest, 'run')
  import(pathToFileURL(vitest).href)
}
