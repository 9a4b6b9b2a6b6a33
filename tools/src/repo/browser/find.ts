/**
 * Finds a browser for tests, screenshots and benchmarks.
 *
 * We prefer one that is already installed. Otherwise we install Debian's (only in CI or
 * with RAFT_APT=1) or download Playwright's into the user's cache.
 */
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { commandSucceeds, installWithApt } from '../../base/cli/apt.ts'
import { UsageError } from '../../base/cli/exit.ts'

/** Headless Chromium, which needs a quarter of the CPU time to open a page. */
const HEADLESS_SHELL = 'chromium-headless-shell'
/** Executables to look for in $PATH, in order of preference. */
const BROWSER_COMMANDS = [
  HEADLESS_SHELL,
  'chromium',
  'google-chrome',
  'google-chrome-stable',
  'microsoft-edge',
]
/** Application bundles to look for on macOS. */
const MAC_APPLICATIONS = ['Chromium', 'Google Chrome', 'Microsoft Edge']

const PLAYWRIGHT_CLI = join(
  import.meta.dirname,
  '../../../node_modules/playwright-core/cli.js',
)

/**
 * Returns the path of a working browser, or throws an error that says what to install.
 *
 * @param mayInstall whether to install a browser if none is found.
 */
export async function findBrowser(mayInstall = true): Promise<string> {
  const configuredPath = process.env.CHROMIUM
  if (configuredPath) {
    if (await canLaunch(configuredPath)) return configuredPath
    throw new Error(
      `CHROMIUM is set to ${configuredPath}, which does not start. ` +
        'Point it at Chromium, Chrome or Edge, or unset it to search for a browser.',
    )
  }
  const installed = await findInstalled()
  if (installed !== undefined) return installed
  if (!mayInstall) throw new Error('Could not find Chromium, Chrome or Edge.')
  const found = (await install()) ?? (await download())
  if (found !== undefined) return found
  throw new Error(
    'No browser was found, and none could be installed. ' +
      'Install Chromium, Chrome or Edge, set CHROMIUM to its path, ' +
      'or set RAFT_APT=1 to allow sudo apt-get.',
  )
}

/** Like `findBrowser`, but for CLIs: a missing browser is a UsageError. */
export async function requireBrowser(): Promise<void> {
  try {
    await findBrowser()
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

async function findInstalled(): Promise<string | undefined> {
  for (const path of await candidatePaths()) {
    if (existsSync(path) && (await canLaunch(path))) return path
  }
  return undefined
}

async function candidatePaths(): Promise<string[]> {
  const { chromium } = await import('playwright-core')
  // A snap has a private /tmp, so its browser cannot open the pages we write there.
  const folders = (process.env.PATH ?? '').split(delimiter)
  const usable = folders.filter((folder) => folder && !folder.startsWith('/snap/'))
  const macFolders = ['/Applications', join(homedir(), 'Applications')]
  return [
    ...BROWSER_COMMANDS.flatMap((name) => usable.map((folder) => join(folder, name))),
    ...MAC_APPLICATIONS.flatMap((name) =>
      macFolders.map((folder) => join(folder, `${name}.app/Contents/MacOS/${name}`)),
    ),
    chromium.executablePath(),
  ]
}

/** An existing file is not enough: a downloaded browser may lack system libraries. */
async function canLaunch(path: string): Promise<boolean> {
  return commandSucceeds(path, '--version')
}

async function install(): Promise<string | undefined> {
  const notice =
    'No browser found: installing Debian’s with apt-get (once; takes a minute or two) …'
  await installWithApt(notice, [HEADLESS_SHELL, 'chromium'])
  return findInstalled()
}

async function download(): Promise<string | undefined> {
  process.stderr.write(
    'No browser found: downloading Chromium with playwright-core (once; takes minutes) …\n',
  )
  await commandSucceeds(
    process.execPath,
    PLAYWRIGHT_CLI,
    'install',
    '--no-shell',
    'chromium',
  )
  return findInstalled()
}
