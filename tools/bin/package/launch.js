import { existsSync } from 'node:fs'

/**
 * Runs one of the package's commands. The launchers are checked in and the commands are
 * built, so an install that skipped the build can still explain how to fix it.
 *
 * @param {string} name
 */
export async function launch(name) {
  // npm only warns about `engines`. The clone's launcher isn't in the package.
  const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
  if (major === 20 ? minor < 19 : major < 22 || (major === 22 && minor < 12)) {
    const problem = `Node 20.19+ or 22.12+ is needed (found: ${process.version}).`
    process.stderr.write(`${problem} Install one from nodejs.org.\n`)
    process.exit(1)
  }
  const program = new URL(`../../../package/lib/${name}.js`, import.meta.url)
  if (existsSync(program)) {
    await import(program.href)
    return
  }
  process.stderr.write(
    `error: ${name} has not been built, because npm skipped the "prepare" script. ` +
      'Reinstall raft-tutorial with scripts allowed (--ignore-scripts=false), or run ' +
      '"npm run pack" in a clone and install the tarball, which needs no scripts.\n',
  )
  process.exitCode = 2
}
