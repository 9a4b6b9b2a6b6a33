/** Implements `--watch`: reruns a test or the grader, and keeps its timeline current. */
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { EXIT_USAGE } from '../../../base/cli/exit.ts'
import { relativePath } from '../../../base/cli/platform.ts'
import { colorize, printLine, printVerbatim } from '../../../base/cli/terminal/print.ts'
import type { ShowTimeline } from '../session.ts'
import { FileWatcher } from './file-watcher.ts'
import { startTimelineServer } from './timeline-server.ts'

export interface WatchOptions {
  /** The repository's folder, and the part's name. */
  readonly root: string
  readonly part: string
  /** Runs the test and passes its timeline's URL to `show`. @returns an exit code. */
  readonly run: (show: ShowTimeline) => Promise<number>
  /** Opens a page in the browser. */
  readonly open: (address: string) => Promise<void>
  /** Called on every save, even during a test, since the test may never end. */
  readonly onSave?: (paths: readonly string[]) => Promise<void>
}

/** Calls `run` on every save. Returns only if the first run is a usage error. */
export async function rerunOnSave(options: WatchOptions): Promise<number> {
  const { root, part, run, open, onSave } = options
  const watcher = new FileWatcher(join(root, part))
  let openedUrl: string | null = null
  let server: Awaited<ReturnType<typeof startTimelineServer>> | null = null
  const show = async (timelineUrl: string, mayOpen = true) => {
    server ??= await startTimelineServer(root)
    server.notifyNewRun()
    const address = server.urlFor(fileURLToPath(timelineUrl))
    printVerbatim(`live      ${address}`)
    // A page that is already open reloads itself.
    if (mayOpen && openedUrl !== address) await open(address)
    openedUrl = address
  }
  // Either of these would keep the process alive after an error.
  const close = () => {
    watcher.close()
    server?.close()
  }
  try {
    for (let runNumber = 1; ; runNumber += 1) {
      const nextSave = watcher.next().then(async (paths) => {
        await onSave?.(paths)
        return paths
      })
      const exitCode = await run(show)
      if (runNumber === 1 && exitCode === EXIT_USAGE) return exitCode
      // A long run scrolls its heading away, so the last line identifies it too.
      const footer = `Watching ${part} for changes. Press Ctrl-C to stop.`
      printLine(colorize('dim', `\nEnd of run ${runNumber}. ${footer}`))
      const names = (await nextSave).map((path) => relativePath(root, path)).join(', ')
      const rule = '━'.repeat(process.stdout.columns || 80)
      const time = new Date().toLocaleTimeString('en-GB')
      const heading = `Run ${runNumber + 1} at ${time}: ${names} was saved.`
      printLine(`\n${rule}\n${colorize('bold', heading)}\n`)
    }
  } finally {
    close()
  }
}
