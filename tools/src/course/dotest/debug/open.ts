import type { ChildProcess } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { fileURLToPath } from 'node:url'
import { onExit } from '../../../base/cli/cleanup.ts'
import { UsageError } from '../../../base/cli/exit.ts'
import { printError } from '../../../base/cli/terminal/print.ts'
import { TestListCache } from '../vitest/test-list-cache.ts'
import { PartTests, preparePart } from '../vitest/tests.ts'
import type { InspectorAddress } from './address.ts'
import { sourceNamesPlugin } from './source-names.ts'

const PAUSE_SETUP_FILE = fileURLToPath(new URL('./pause.ts', import.meta.url))
const HOOK_URL_LITERAL = JSON.stringify(
  new URL('./no-timeouts.js', import.meta.url).href,
)
const NO_TIMEOUTS_FLAG = `--import=data:text/javascript,${encodeURIComponent(
  `import { install } from ${HOOK_URL_LITERAL}; install()`,
)}`

/**
 * Opens a part's tests so that they wait for a debugger and never time out.
 *
 * @throws UsageError when the inspector could not listen on the address.
 */
export async function openForDebugging(
  root: string,
  part: string,
  address: InspectorAddress,
): Promise<PartTests> {
  await checkAddress(address)
  killTestProcessAtEnd()
  const config = preparePart(root, part)
  return PartTests.openWithConfig(
    {
      ...config,
      // A paused process can be killed. A paused thread would block our own exit.
      pool: 'forks',
      execArgv: [NO_TIMEOUTS_FLAG],
      setupFiles: [PAUSE_SETUP_FILE],
      provide: { inspectorAddress: address },
      // Keep what our plugin compiles out of the cache of ordinary runs.
      experimental: { fsModuleCache: false },
    },
    [sourceNamesPlugin()],
    new TestListCache(config.root),
  )
}

async function checkAddress({ host, port }: InspectorAddress): Promise<void> {
  const server = createServer().listen(port, host)
  try {
    await once(server, 'listening')
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reason = code === 'EADDRINUSE' ? 'the port is already in use' : message
    throw new UsageError(
      `the debugger cannot listen on port ${port} of ${host}: ${reason}; ` +
        'choose another with --inspect-brk=[host:]port, or 0 for any free port',
    )
  }
  const { address } = server.address() as AddressInfo
  await once(server.close(), 'close')
  if (address.startsWith('127.') || address === '::1') return
  printError(`warning: anyone who can reach the debugger on ${host} can run code as you`)
}

/** A paused process doesn't notice that its parent is gone, and would keep the port. */
function killTestProcessAtEnd(): void {
  subscribe('child_process', (message) => {
    const child = (message as { process: ChildProcess }).process
    onExit(() => {
      if (child.spawnargs.includes(NO_TIMEOUTS_FLAG)) child.kill('SIGKILL')
    })
  })
}
