/**
 * Finds a browser for everything that needs one: tests, screenshots and benches.
 *
 * An installed browser is used as it is. Otherwise we install Debian's (only in CI or
 * with RAFT_APT=1) or download Playwright's into the user's cache.
 */
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { chromium } from 'playwright-core'
import { installWithApt, succeeds } from '../cli/apt.ts'
import { UsageError } from '../cli/exit.ts'

/** Chromium without windows. It opens a page with a quarter of the work. */
const SHELL = 'chromium-headless-shell'
/** The names in $PATH of this shell, Chromium, Chrome and Edge. */
const COMMANDS = [
  SHELL,
  'chromium',
  'google-chrome',
  'google-chrome-stable',
  'microsoft-edge',
]
/** Their names in a Mac's folders of applications. */
const APPLICATIONS = ['Chromium', 'Google Chrome', 'Microsoft Edge']

const PLAYWRIGHT = join(import.meta.dirname, '../../node_modules/playwright-core/cli.js')

/**
 * The path of a browser that starts. Fails with a sentence that says what to install.
 *
 * @param mayInstall whether to install a browser when none is found.
 */
export async function findBrowser(mayInstall = true): Promise<string> {
  const named = process.env.CHROMIUM
  if (named) {
    if (await starts(named)) return named
    throw new Error(
      `CHROMIUM names ${named}, which does not start. ` +
        'Set it to a Chromium, Chrome or Edge, or unset it to search for one.',
    )
  }
  const installed = await firstThatStarts()
  if (installed !== undefined) return installed
  if (!mayInstall) throw new Error('There is no Chromium, Chrome or Edge here.')
  const found = (await install()) ?? (await download())
  if (found !== undefined) return found
  throw new Error(
    'There is no browser here, and none could be installed. ' +
      'Install Chromium, Chrome or Edge, set CHROMIUM to one, ' +
      'or set RAFT_APT=1 to allow sudo apt-get.',
  )
}

/** For a program: without a browser it ends, with that sentence. @throws UsageError */
export async function requireBrowser(): Promise<void> {
  try {
    await findBrowser()
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

async function firstThatStarts(): Promise<string | undefined> {
  for (const path of places()) {
    if (existsSync(path) && (await starts(path))) return path
  }
  return undefined
}

function places(): string[] {
  // A browser from a snap has a /tmp of its own, and cannot open the pages written there.
  const folders = (process.env.PATH ?? '').split(delimiter)
  const usable = folders.filter((folder) => folder && !folder.startsWith('/snap/'))
  const macFolders = ['/Applications', join(homedir(), 'Applications')]
  return [
    ...COMMANDS.flatMap((name) => usable.map((folder) => join(folder, name))),
    ...APPLICATIONS.flatMap((name) =>
      macFolders.map((folder) => join(folder, `${name}.app/Contents/MacOS/${name}`)),
    ),
    chromium.executablePath(),
  ]
}

/** An existing file is not enough: a downloaded browser may lack system libraries. */
async function starts(path: string): Promise<boolean> {
  return succeeds(path, '--version')
}

async function install(): Promise<string | undefined> {
  const notice =
    'No browser here: installing Debian’s with apt-get (once, a minute or two) …'
  await installWithApt(notice, [SHELL, 'chromium'])
  return firstThatStarts()
}

async function download(): Promise<string | undefined> {
  process.stderr.write(
    'No browser here: downloading Chromium with playwright-core (once, minutes) …\n',
  )
  await succeeds(process.execPath, PLAYWRIGHT, 'install', '--no-shell', 'chromium')
  return firstThatStarts()
}
