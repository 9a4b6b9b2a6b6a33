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
  const vitest = join(require.resolve('vitest/package.json'), '../vitest.mjs')
  process.argv.splice(1, 1, vitest, 'run')
  import(pathToFileURL(vitest).href)
}
