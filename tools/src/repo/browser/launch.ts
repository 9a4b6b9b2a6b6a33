import type { Browser } from 'playwright-core'
import { findBrowser } from './find.ts'

/** Launches a browser with background networking and the sandbox disabled. */
export async function launchBrowser(...extraArgs: readonly string[]): Promise<Browser> {
  // Loaded lazily: it is large, and `npm test` starts no browser.
  const { chromium } = await import('playwright-core')
  return chromium.launch({
    executablePath: await findBrowser(),
    // People see scrollbars, so tests must too.
    ignoreDefaultArgs: ['--hide-scrollbars'],
    args: [
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      ...extraArgs,
    ],
  })
}
