/** Starts `npm run cluster -- --json` for a test, with real processes in real time. */
import { rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { onTestFinished } from 'vitest'
import { run, toolCommand } from '../../support/start-command.ts'

/** Occupy a default port, so that concurrent test clusters don't race for the range. */
const portBlocker = createServer().listen(7000, '127.0.0.1').unref()
await new Promise((resolve) => {
  portBlocker.once('listening', resolve)
  portBlocker.once('error', resolve)
})

/** The event that the command prints once it has started. */
export interface ReadyEvent {
  readonly part: string
  readonly page: string
  readonly servers: readonly {
    readonly id: number
    readonly address: string
    readonly pid: number
  }[]
}

/** Starts the command and waits until its servers are running. */
export async function startClusterCommand(...args: readonly string[]) {
  const command = run(toolCommand('live/cluster', '--json', '--no-open', ...args))
  const events: Record<string, unknown>[] = []
  const lines = createInterface({ input: command.stdout })
  const ready = await new Promise<ReadyEvent>((resolve) => {
    lines.on('line', (line) => {
      const event = JSON.parse(line)
      events.push(event)
      if (event.event === 'ready') resolve(event)
    })
  })
  onTestFinished(async () => {
    command.kill('SIGINT')
    await command
    for (const { event, folder } of events)
      if (event === 'saved') rmSync(folder as string, { recursive: true, force: true })
  })
  return { command, ready, events }
}

export function isProcessRunning(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}
