import { fileURLToPath } from 'node:url'
import { complain } from './print.ts'

/** Opens a page in the browser, unless the machine is headless. */
export async function openPage(address: string): Promise<void> {
  if (hasDisplay(process.env, process.platform)) await show(address)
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
export async function show(address: string): Promise<void> {
  // Under WSL, `open` translates paths for Windows but leaves file URLs unchanged.
  const target = address.startsWith('file://') ? fileURLToPath(address) : address
  const { default: open } = await import('open')
  try {
    await open(target)
  } catch {
    complain(`Could not start a browser. Open this page yourself: ${target}`)
  }
}
