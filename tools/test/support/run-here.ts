import { tmpdir } from 'node:os'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ROOT } from '../../src/base/cli/root.ts'

interface CommandResult {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

/** Thrown in place of process.exit(), which would end the test's process. */
class Exit extends Error {}

let runCount = 0

/**
 * Runs a command in the test's own process, which takes only milliseconds. Calls must
 * not overlap. Spawn a real process to test signals or pipes.
 *
 * @param program the entry point, relative to the repository root.
 */
export async function runHere(
  program: string,
  ...args: string[]
): Promise<CommandResult> {
  const { argv, exit, exitCode } = process
  // Some commands point TMPDIR at a private folder.
  const originalTmpdir = tmpdir()
  const stdout = capture(process.stdout)
  const stderr = capture(process.stderr)
  process.argv = [process.execPath, resolve(ROOT, program), ...args]
  process.exitCode = 0
  process.exit = (code) => {
    process.exitCode = code ?? process.exitCode
    throw new Exit()
  }
  runCount += 1
  try {
    // A unique URL bypasses the module cache.
    await import(`${pathToFileURL(process.argv[1] as string)}?run=${runCount}`).catch(
      (error) => {
        if (!(error instanceof Exit)) throw error
      },
    )
    return {
      exitCode: Number(process.exitCode),
      stdout: stdout.text,
      stderr: stderr.text,
    }
  } finally {
    stdout.restore()
    stderr.restore()
    process.env.TMPDIR = originalTmpdir
    process.argv = argv
    process.exit = exit
    process.exitCode = exitCode
  }
}

/** Buffers a stream's output instead of writing it. */
function capture(stream: NodeJS.WriteStream & { fd: number | undefined }) {
  const { write, fd } = stream
  const listeners = stream.listeners('error')
  const captured = {
    text: '',
    restore() {
      stream.write = write
      stream.fd = fd
      for (const listener of stream.listeners('error')) {
        if (!listeners.includes(listener)) stream.off('error', listener as () => void)
      }
    },
  }
  // A command could write to the descriptor directly.
  stream.fd = undefined
  stream.write = (text: string | Uint8Array) => {
    captured.text += text
    return true
  }
  return captured
}
