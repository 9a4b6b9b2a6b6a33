/**
 * Installs packages if any are missing. To detect that, we compare against pnpm's copy of
 * the lockfile and our own list of what was installed.
 */
const fs = require('node:fs')
const { join } = require('node:path')

const PACKAGE_LIST = 'node_modules/.packages'
const LOCATION = 'node_modules/.location'
const WORKSPACE_FOLDER = /^(part\d+|tools|docs|playground)$/

const PNPM_OPTIONS = [
  '--frozen-lockfile',
  // Skips building the package, which a clone doesn't need.
  '--ignore-scripts',
  // It installs the whole workspace anyway, but with this it doesn't list the packages.
  '--recursive',
  '--config.update-notifier=false',
  // Otherwise pnpm would prompt before replacing packages, and block other installs.
  '--config.confirm-modules-purge=false',
]

/**
 * Exits with pnpm's exit code if that fails.
 *
 * @param {string} root
 * @param {string} location the path that the packages are tied to; empty if they can move.
 * @returns {Promise<void>}
 */
async function install(root, location) {
  const has = (name) => fs.existsSync(join(root, name))
  const read = (name) => (has(name) ? fs.readFileSync(join(root, name), 'utf8') : '')
  const write = (name, text) => fs.writeFileSync(join(root, name), text)

  // Tests symlink node_modules from another checkout. Leave those packages alone.
  const stats = fs.lstatSync(join(root, 'node_modules'), { throwIfNoEntry: false })
  if (stats?.isSymbolicLink()) return
  // This is also true of a clone that Windows and WSL use in turn.
  const hasMoved = read(LOCATION) !== location
  const isLocked = read('pnpm-lock.yaml') === read('node_modules/.pnpm/lock.yaml')
  if (!hasMoved && isLocked && read(PACKAGE_LIST) === listPackages(root)) return

  if (/^v22\.(\d|1[01])\./.test(process.version)) {
    console.error(
      `Node ${process.version} works, though some of the tools ask for 22.12 or later.`,
    )
  }
  console.error('Installing the packages that the lockfile names (once) …')
  // `npm install` knows neither the workspace nor the lockfile, so replace what it installed.
  if (hasMoved || has('node_modules/.package-lock.json')) {
    for (const folder of packageFolders(root))
      await fs.promises.rm(folder, { recursive: true, force: true, maxRetries: 3 })
  }
  const { packageManager } = JSON.parse(read('package.json'))
  // On Windows, npx is a batch file, which only a shell can start.
  const { status, error } = require('node:child_process').spawnSync(
    `npx --yes --package=${packageManager} -- pnpm install ${PNPM_OPTIONS.join(' ')}`,
    { shell: true, cwd: root, stdio: [0, 2, 2] },
  )
  if (error) throw error
  if (status !== 0) process.exit(status ?? 1)
  write(LOCATION, location)
  write(PACKAGE_LIST, listPackages(root))
  // Without a lockfile of its own, a later `npm install` reads pnpm's symlinks and crashes.
  if (!has('package-lock.json'))
    write('package-lock.json', '{"lockfileVersion":3,"packages":{"":{}}}\n')
}

/**
 * Only the workspace's, since we couldn't restore those of a reader's own folder.
 *
 * @param {string} root
 * @returns {string[]}
 */
function packageFolders(root) {
  const workspace = list(root).filter((name) => WORKSPACE_FOLDER.test(name))
  return [...workspace, '.'].map((name) => join(root, name, 'node_modules'))
}

/**
 * @param {string} root
 * @returns {string}
 */
function listPackages(root) {
  const folders = packageFolders(root)
  const scopes = folders.flatMap((folder) =>
    list(folder).flatMap((name) => (name.startsWith('@') ? join(folder, name) : [])),
  )
  const store = join(root, 'node_modules/.pnpm')
  const stored = list(store).map((name) => `${store}/${name}/node_modules`)
  return [...folders, ...scopes, ...stored].flatMap(list).join('\n')
}

/**
 * @param {string} folder
 * @returns {string[]} no hidden names, such as caches; none at all if it isn't a folder.
 */
function list(folder) {
  try {
    return fs.readdirSync(folder).filter((name) => !name.startsWith('.'))
  } catch {
    return []
  }
}

module.exports = { install }
