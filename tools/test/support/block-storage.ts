import type { Page } from 'playwright-core'

/** Acts as Chrome does when site data is blocked. The headless shell has no such setting. */
export async function blockStorage(page: Page): Promise<void> {
  await page.addInitScript(`
    for (const name of ['localStorage', 'sessionStorage']) {
      Object.defineProperty(window, name, {
        get() { throw new DOMException('Access is denied', 'SecurityError') },
      })
    }`)
}
