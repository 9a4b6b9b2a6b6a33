/** A setup file for the test process: waits for a debugger, and pauses before the test. */
import { writeSync } from 'node:fs'
import { close, open, url, waitForDebugger } from 'node:inspector'
import { beforeAll, inject } from 'vitest'
import type { InspectorAddress } from './address.ts'

declare module 'vitest' {
  interface ProvidedContext {
    inspectorAddress: InspectorAddress
  }
}

const HOW_TO_ATTACH = `Waiting for a debugger; Ctrl-C cancels. See docs/debugging.md.
  Chrome   open chrome://inspect, then "Open dedicated DevTools for Node"
  VS Code  run "Attach to a Raft test" in the Run and Debug view
`

// Hooks don't run while tests are only being listed. By the time this one runs, the test
// file's imports are loaded, so a debugger finds raft.ts and its source map right away.
beforeAll(() => {
  // VS Code attaches to the processes that it starts, and has set its breakpoints.
  if (url()) return undefined
  const { host, port } = inject('inspectorAddress')
  open(port, host)
  // Synchronous, because waiting blocks the event loop.
  writeSync(process.stderr.fd, HOW_TO_ATTACH)
  waitForDebugger()
  // The test hasn't started yet. Set your breakpoints in src/raft.ts, then resume.
  // biome-ignore lint/suspicious/noDebugger: this is the pause that --inspect-brk promises
  debugger
  return () => close()
})
