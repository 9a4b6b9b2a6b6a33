import { fileURLToPath } from 'node:url'
import { printError } from './terminal/print.ts'
import { unbroken } from './terminal/wrap.ts'

/** Opens a page in the browser, unless the machine is headless. */
export async function openPage(url: string): Promise<void> {
  if (hasDisplay(process.env, process.platform)) await openInBrowser(url)
}

/** Whether a browser window would be visible. */
export function hasDisplay(
  env: Readonly<Record<string, string | undefined>>,
  platform: NodeJS.Platform,
): boolean {
  if (env.CI) return false
  if (platform === 'darwin' || platform === 'win32') return true
  // WSL uses the Windows browser, which needs no Linux display.
  if (env.WSL_DISTRO_NAME || env.WSL_INTEROP) return true
  return Boolean(env.DISPLAY || env.WAYLAND_DISPLAY)
}

/** Opens a path or URL even without a display. A missing browser is not an error. */
export async function openInBrowser(url: string): Promise<void> {
  // Under WSL, `open` translates paths for Windows but leaves file URLs unchanged.
  const target = url.startsWith('file://') ? fileURLToPath(url) : url
  const { default: open } = await import('open')
  try {
    await open(target)
  } catch {
    printError(unbroken(`Could not start a browser. Open this page yourself: ${target}`))
  }
}
