/** Implements `--watch`: reruns a test on every save, and keeps its timeline current. */
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { EXIT_USAGE } from '../cli/exit.ts'
import { paint, say } from '../cli/print.ts'
import { Saves } from './saves.ts'
import { startWeb } from './web.ts'

export interface Repeated {
  /** The repository's folder, and the part's name. */
  readonly root: string
  readonly part: string
  /** Runs the test and passes its timeline's URL to `show`. @returns an exit code. */
  readonly run: (show: (address: string) => Promise<void>) => Promise<number>
  /** Opens a page in the browser. */
  readonly open: (address: string) => Promise<void>
  /** Called on every save, even during a test, since the test may never end. */
  readonly onSave: (paths: readonly string[]) => Promise<void>
}

/** Reruns a test on every save. Returns only if the first run is a usage error. */
export async function repeat(options: Repeated): Promise<number> {
  const { root, part, run, open, onSave } = options
  const saves = new Saves(join(root, part))
  let page: string | null = null
  let web: Awaited<ReturnType<typeof startWeb>> | null = null
  const show = async (timeline: string) => {
    web ??= await startWeb(root)
    web.tellOfRun()
    const address = web.addressOf(fileURLToPath(timeline))
    say(`live      ${address}`)
    // A page that is already open reloads itself.
    if (page !== address) await open(address)
    page = address
  }
  for (let isFirst = true; ; isFirst = false) {
    const saving = saves.next().then(async (paths) => {
      await onSave(paths)
      return paths
    })
    const exitCode = await run(show)
    if (isFirst && exitCode === EXIT_USAGE) {
      saves.close()
      return exitCode
    }
    say(paint('dim', `\nWatching ${part} for changes. Press Ctrl-C to stop.`))
    const names = (await saving).map((path) => relative(root, path)).join(', ')
    say(`\n${paint('bold', `${names} was saved.`)}\n`)
  }
}
