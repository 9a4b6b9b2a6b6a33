/** Runs a command on an 80×24 pseudo-terminal, and reads what a person would see. */
import xterm from '@xterm/headless'
import { execa } from 'execa'
import { expect, onTestFinished, vi } from 'vitest'
import { COMMAND_TIMEOUT_MS, userShellOptions } from '../repo/docs/scratch.ts'

const SIZE = { cols: 80, rows: 24 }

export function runInTerminal(folder: string, command: string) {
  const terminal = new xterm.Terminal({
    ...SIZE,
    scrollback: 1e5,
    allowProposedApi: true,
  })
  const options = userShellOptions(folder)
  const { NO_COLOR, RAFT_BRIEF, ...env } = options.env
  const script = `stty cols ${SIZE.cols} rows ${SIZE.rows}; ${command}`
  const child = execa('script', ['--quiet', '--return', '-c', script, '/dev/null'], {
    ...options,
    env: { ...env, TERM: 'xterm-256color', SHELL: '/bin/bash' },
    reject: false,
  })
  child.stdout.on('data', (data) => terminal.write(data))
  onTestFinished(async () => {
    child.kill()
    await child
  })
  const buffer = terminal.buffer.active
  /** Rejoins the rows that the terminal broke, so such a line is longer than the screen. */
  const textFrom = (first: number) => {
    let text = ''
    for (let y = first; y < buffer.length; y += 1) {
      text += buffer.getLine(y)?.translateToString(true)
      if (!buffer.getLine(y + 1)?.isWrapped) text += '\n'
    }
    return text.trimEnd()
  }
  return {
    screen: () => textFrom(buffer.baseY),
    scrollback: () => textFrom(0),
    type: (keys: string) => child.stdin.write(keys),
    shows: (text: string) =>
      vi.waitFor(() => expect(textFrom(0)).toContain(text), COMMAND_TIMEOUT_MS),
    /** @returns the exit code, and all that was ever written, even if it is erased. */
    async exit() {
      const { exitCode, stdout } = await child
      await new Promise<void>((resolve) => terminal.write('', resolve))
      return { exitCode, written: stdout }
    },
  }
}
