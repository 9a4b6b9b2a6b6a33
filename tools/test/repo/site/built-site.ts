/** The one build of the site, and the server and browser that all of its suites share. */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { inject } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFolder } from '../../../src/base/parts/files.ts'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { serveSite } from './site.ts'

/** Real time allowed for building the site and launching a browser. */
export const BUILD_TIMEOUT_MS = 1_500_000

export const siteDir = mkdtempSync(join(tmpdir(), 'raft-site-'))
let browser: Browser
let server: Awaited<ReturnType<typeof serveSite>>

export async function startSite(): Promise<void> {
  server = await serveSite(siteDir)
  if (inject('hasBrowser')) browser = await launchBrowser()
}

export async function stopSite(): Promise<void> {
  await browser?.close()
  await server?.close()
  rmSync(siteDir, { recursive: true })
}

/** Call this inside a test, since the server starts after the suites are loaded. */
export function siteAddress(): string {
  return server.address
}

export function sharedBrowser(): Browser {
  return browser
}

export function chapters(): string[] {
  return listFolder(join(ROOT, 'docs'))
    .filter((name) => /^part\d+\.md$/.test(name))
    .map((name) => name.replace('.md', ''))
    .sort()
}
