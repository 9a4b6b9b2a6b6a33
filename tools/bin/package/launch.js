import { existsSync } from 'node:fs'

/**
 * Runs one of the package's commands. The launchers are checked in and the commands are
 * built, so an install that skipped the build can still explain how to fix it.
 *
 * @param {string} name
 */
export async function launch(name) {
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
