// @module-tag slow
// @module-tag real-time
/** Browser discovery, tested against a $PATH that contains only fake commands. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { scriptCommand } from '../../support/start-command.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'

const TOOLS = join(import.meta.dirname, '../../..')
const FIND_MODULE = pathToFileURL(join(TOOLS, 'src/repo/browser/find.ts')).href
/**
 * Searches for a browser each time it receives an environment. One process serves all
 * the tests, since its imports are slower than the search. It always pretends not to be
 * root, so that it has to use sudo.
 */
const PROGRAM = `
  process.getuid = () => 1000
  const { findBrowser } = await import(${JSON.stringify(FIND_MODULE)})
  process.on('message', async (env) => {
    for (const name of Object.keys(process.env)) delete process.env[name]
    Object.assign(process.env, env)
    let said = ''
    process.stderr.write = (text) => { said += text }
    const found = await findBrowser().catch((error) => error.message)
    process.send({ found, said: said.split('\\n').filter(Boolean) })
  })`

const WORKING_SCRIPT = 'exit 0'
const FAILING_SCRIPT = 'exit 1'
/** A fake apt-get that installs only the given package, and only as root. */
const fakeApt = (available: string) => `
  PATH=/usr/bin:/bin
  for name; do :; done
  [ "$1$AS_ROOT" = installyes ] || exit 0
  [ "$name" = ${available} ] && cp "$0" "$(dirname "$0")/$name"`
/** A fake passwordless sudo, which runs the command after `-n`. */
const FAKE_SUDO = 'export PATH=$PATH:/usr/bin:/bin AS_ROOT=yes; shift; exec "$@"'

const bin = sharedTempFolder()
let finder: ChildProcess
const downloadServer = createServer((_, response) => response.writeHead(404).end())

beforeAll(async () => {
  await once(downloadServer.listen(0, '127.0.0.1'), 'listening')
  const [node, ...args] = scriptCommand(PROGRAM)
  finder = spawn(node, args, {
    cwd: TOOLS,
    env: { PLAYWRIGHT_BROWSERS_PATH: bin },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  })
})

afterAll(() => {
  finder.kill()
  downloadServer.close()
})

beforeEach(() => {
  for (const name of readdirSync(bin)) rmSync(join(bin, name), { recursive: true })
  symlinkSync('/bin/sh', join(bin, 'sh'))
})

function fakeCommand(name: string, script: string): string {
  const path = join(bin, name)
  writeFileSync(path, `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  return path
}

/** Returns the browser's path or the error message, and the lines printed to stderr. */
async function runFinder(env: NodeJS.ProcessEnv = {}) {
  const { port } = downloadServer.address() as AddressInfo
  const baseEnv = {
    PATH: bin,
    HOME: bin,
    PLAYWRIGHT_BROWSERS_PATH: bin,
    PLAYWRIGHT_DOWNLOAD_HOST: `http://127.0.0.1:${port}`,
  }
  finder.send({ ...baseEnv, ...env })
  const [reply] = await once(finder, 'message')
  return reply as { found: string; said: string[] }
}

test('CHROMIUM takes precedence over installed browsers', async () => {
  fakeCommand('chromium', WORKING_SCRIPT)
  const configured = fakeCommand('mine', WORKING_SCRIPT)
  expect(await runFinder({ CHROMIUM: configured })).toEqual({
    found: configured,
    said: [],
  })
})

test('a broken CHROMIUM is an error, with no silent fallback', async () => {
  fakeCommand('chromium', WORKING_SCRIPT)
  const { found } = await runFinder({ CHROMIUM: '/no/such' })
  expect(found).toMatch(/^CHROMIUM is set to \/no\/such, which does not start\. Point/)
})

test('the first installed browser that starts is used', async () => {
  fakeCommand('chromium', FAILING_SCRIPT)
  const chrome = fakeCommand('google-chrome', WORKING_SCRIPT)
  expect(await runFinder()).toEqual({ found: chrome, said: [] })
})

/** On macOS, browsers are found in /Applications regardless of $PATH. */
const testWithoutBrowsers = test.skipIf(process.platform === 'darwin')

testWithoutBrowsers('neither sudo nor apt-get runs unless requested', async () => {
  for (const name of ['apt-get', 'sudo']) fakeCommand(name, ': > "$HOME/called"')
  const { found } = await runFinder({ CI: 'false' })
  expect(readdirSync(bin)).not.toContain('called')
  expect(found).toContain('RAFT_APT=1')
})

testWithoutBrowsers.each([
  ['chromium-headless-shell', { CI: 'true' }],
  ['chromium', { RAFT_APT: '1' }],
])('apt installs %s with %j', async (name, env) => {
  fakeCommand('apt-get', fakeApt(name))
  fakeCommand('sudo', FAKE_SUDO)
  const { found, said: stderrLines } = await runFinder(env)
  expect(found).toBe(join(bin, name))
  expect(stderrLines).toEqual([
    expect.stringMatching(/installing .* apt-get \(once; takes/),
  ])
})

testWithoutBrowsers(
  'if every method fails, the error says what to install',
  async () => {
    // sudo would need a password.
    fakeCommand('apt-get', fakeApt('chromium'))
    fakeCommand('sudo', FAILING_SCRIPT)
    const { found, said: stderrLines } = await runFinder({ RAFT_APT: '1' })
    expect(found).toMatch(/^No browser was found, .* Install Chromium, Chrome or Edge/)
    expect(stderrLines).toEqual([
      expect.stringMatching(/downloading .* playwright-core \(once; takes minutes/),
    ])
  },
)
