// @module-tag slow
// @module-tag real-time
/** Runs the commands in part 4's README that start and use a cluster. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test } from 'vitest'
import { describeParts } from './support/parts.ts'

const README = fileURLToPath(new URL('../../part4/README.md', import.meta.url))
const RAFT_SCRIPT = fileURLToPath(new URL('../../raft.sh', import.meta.url))
const BLOCK_PATTERN = /<!-- not run: readme\.test\.ts .*-->\n```console\n([^`]*)```/g

/** Timeouts long enough that the leader survives on a busy machine. */
const STABLE_LEADER = '--election-timeout 1500-3000'

/** Splits console blocks into commands and expected output. */
function readBlocks(part: string): { commands: string[]; printed: string[] } {
  const blocks = [
    ...readFileSync(README, 'utf8').replaceAll('part4', part).matchAll(BLOCK_PATTERN),
  ]
  const lines = blocks.flatMap(([, block = '']) => block.trimEnd().split('\n'))
  const commands = lines.filter((line) => line.startsWith('$ '))
  const printed = lines.filter((line) => !line.startsWith('$ '))
  return { commands: commands.map((line) => line.slice(2)), printed }
}

/** Rewrites the commands to use free ports, since the default ones may be taken. */
async function remapPorts(lines: readonly string[]): Promise<string> {
  const ports = await freePorts(6)
  const members = [0, 1, 2].map((id) => `${id}=127.0.0.1:${ports[id]}/${ports[3 + id]}`)
  const http = ports.slice(3)
  const servers = http.map((port) => `--server 127.0.0.1:${port}`).join(' ')
  return lines
    .map((line) =>
      line
        .replaceAll('./raft.sh', `'${RAFT_SCRIPT}'`)
        .replace(' serve ', ` serve ${STABLE_LEADER} --cluster ${members.join(',')} `)
        // Wait longer than a reader would, because this machine may be busy.
        .replace('sleep 1', 'sleep 5')
        .replace(/ put .*$/, `$& --timeout 60 ${servers}`)
        .replaceAll(/:800([0-2])/g, (_, id) => `:${http[Number(id)]}`)
        .replaceAll(
          ':800$leader',
          `:$(( leader == 0 ? ${http[0]} : leader == 1 ? ${http[1]} : ${http[2]} ))`,
        ),
    )
    .join('\n')
}

/** Returns `expected` if the line matches it. As in the chapters, `…` is a wildcard. */
function matchWildcard(line: string, expected = ''): string {
  const [before = '', after = ''] = expected.split('…')
  const matches = expected.includes('…')
    ? line.startsWith(before) && line.endsWith(after)
    : line === expected
  return matches ? expected : line
}

describeParts(
  ['part4', 'part6'],
  (part) => {
    test("the README's commands start a cluster that loses nothing when its leader is killed", async () => {
      const directory = mkdtempSync(join(tmpdir(), 'raft readme '))
      const { commands, printed } = readBlocks(part)
      const shell = spawn(
        'bash',
        ['-c', `${await remapPorts(commands)}\nkill $(jobs -p)`],
        {
          cwd: directory,
          detached: true,
          stdio: ['ignore', 'pipe', 'ignore'],
        },
      )
      onTestFinished(() => {
        try {
          // Kill the whole process group, however the test ended.
          process.kill(-(shell.pid as number), 'SIGKILL')
        } catch {}
        rmSync(directory, { recursive: true })
      })
      const ended = once(shell, 'exit')
      const output = await text(shell.stdout)
      await ended
      const lines = output.trimEnd().split('\n')
      expect(lines.map((line, i) => matchWildcard(line, printed[i]))).toEqual(printed)
    })
  },
  ['part4', 'part5', 'part6'],
)
