import childProcess from 'node:child_process'
import { pathToFileURL } from 'node:url'
import { afterEach, expect, test, vi } from 'vitest'
import { hasDisplay, openInBrowser } from '../../../src/base/cli/open.ts'
import { captureOutput } from '../../support/capture-output.ts'

const PAGE = '/raft (1)/é #2 100%/timeline.html'
const { spawn } = childProcess

afterEach(() => vi.restoreAllMocks())

/** Calls `openInBrowser` with `launcher` in place of xdg-open or its equivalent. */
async function openWith(launcher: string, address: string) {
  const spawnSpy = vi
    .spyOn(childProcess, 'spawn')
    .mockImplementation(() => spawn(launcher, ['--version'], { stdio: 'ignore' }))
  const stderr = captureOutput('stderr')
  await openInBrowser(address)
  return { args: spawnSpy.mock.lastCall?.[1], stderr: stderr() }
}

test('a file URL is opened as a path, which WSL can translate', async () => {
  const fromPath = await openWith(process.execPath, PAGE)
  expect(fromPath).toEqual({ args: expect.any(Array), stderr: '' })
  expect(await openWith(process.execPath, pathToFileURL(PAGE).href)).toEqual(fromPath)
})

test.each([
  [PAGE, PAGE],
  [pathToFileURL(PAGE).href, PAGE],
  ['http://127.0.0.1:8000/?a=%20#b', 'http://127.0.0.1:8000/?a=%20#b'],
])('without a launcher, opening %s prints its location', async (address, printed) => {
  const { stderr } = await openWith('/missing/xdg-open', address)
  expect(stderr).toBe(`Could not start a browser. Open this page yourself: ${printed}\n`)
})

test('WSL can show a page without DISPLAY, except in CI', () => {
  expect(hasDisplay({ WSL_DISTRO_NAME: 'Ubuntu' }, 'linux')).toBe(true)
  expect(hasDisplay({ WSL_INTEROP: '/run/WSL/1_interop' }, 'linux')).toBe(true)
  expect(hasDisplay({ WSL_DISTRO_NAME: 'Ubuntu', CI: 'true' }, 'linux')).toBe(false)
})
