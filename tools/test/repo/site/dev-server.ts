import { execa } from 'execa'
import { onTestFinished, vi } from 'vitest'
import { freePorts } from '../../../src/live/processes/ports.ts'

const START_TIMEOUT_MS = 180_000

/** Runs `npm run docs` in a checkout until the test ends. @returns its address. */
export async function startDevServer(cwd: string): Promise<string> {
  const [port] = await freePorts(1, [])
  const vitepress = 'docs/node_modules/vitepress/bin/vitepress.js'
  const args = [vitepress, 'dev', 'docs', '--port', `${port}`, '--strictPort']
  const server = execa(process.execPath, args, { cwd, reject: false })
  onTestFinished(async () => {
    server.kill('SIGKILL')
    await server
  })
  const address = `http://127.0.0.1:${port}`
  await vi.waitFor(() => fetch(address), { timeout: START_TIMEOUT_MS, interval: 200 })
  return address
}
