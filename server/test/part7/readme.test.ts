// @module-tag slow
// @module-tag real-time
/** Runs the documented commands that start and use a cluster, as a new user would. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text as textOf } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test, vi } from 'vitest'

const MEMBERSHIP = fileURLToPath(new URL('../../../docs/membership.md', import.meta.url))
const CHAPTER = fileURLToPath(new URL('../../../docs/part7.md', import.meta.url))
const RUNNING_GUIDE = fileURLToPath(new URL('../../../docs/running.md', import.meta.url))
const RAFT_SCRIPT = fileURLToPath(new URL('../../../raft.sh', import.meta.url))
const BLOCK_PATTERN = /<!-- not run: readme\.test\.ts .*-->\n```console\n([^`]*)```/g

/** Timeouts long enough that the leader survives on a busy machine. */
const STABLE_LEADER = '--election-timeout 1500-3000'

vi.setConfig({ testTimeout: 480_000 })

function extractBlocks(file: string): string[] {
  return [...readFileSync(file, 'utf8').matchAll(BLOCK_PATTERN)].map(
    ([, block = '']) => block,
  )
}

/** Splits console blocks into commands and expected output. */
function readBlocks(blocks: readonly string[]): {
  commands: string[]
  printed: string[]
} {
  const lines = blocks.flatMap((block) => block.trimEnd().split('\n'))
  // Indented lines continue the command above them.
  const isCommand = (line: string) => /^(\$| ) /.test(line)
  const commands = lines.filter(isCommand).map((line) => line.slice(2))
  return { commands, printed: lines.filter((line) => !isCommand(line)) }
}

/** Rewrites the commands to use free ports, since the default ones may be taken. */
function remapPorts(lines: readonly string[], ports: readonly number[]): string[] {
  const raftPorts = ports.slice(0, 4)
  const http = ports.slice(4)
  const members = [0, 1, 2].map((id) => `${id}=127.0.0.1:${raftPorts[id]}/${http[id]}`)
  return lines.map((line) =>
    line
      // Wait longer than a reader would, because this machine may be busy.
      .replace(/part7 (?!serve)[a-z-]+/, '$& --timeout 100')
      .replace(/\.?\.\/raft\.sh/, `'${RAFT_SCRIPT}'`)
      .replace(' serve ', ` serve ${STABLE_LEADER} `)
      .replace(/ --id ([0-2]|\$id) /, `$&--cluster ${members.join(',')} `)
      .replaceAll(/:700([0-3])/g, (_, id) => `:${raftPorts[Number(id)]}`)
      .replaceAll(/([:/])800([0-3])/g, (_, before, id) => before + http[Number(id)]),
  )
}

/** Returns `expected` if the line matches it. As in the chapters, `…` is a wildcard. */
function matchWildcard(line: string, expected = ''): string {
  const [before = '', after = ''] = expected.split('…')
  const matches = expected.includes('…')
    ? line.startsWith(before) && line.endsWith(after)
    : line === expected
  return matches ? expected : line
}

/** Runs the commands in a temporary directory, and compares the output. */
async function runTranscript(consoleBlocks: readonly string[]): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'raft readme '))
  const blocks = readBlocks(consoleBlocks)
  const ports = await freePorts(8)
  const expectedLines = remapPorts(blocks.printed, ports)
  const commands = remapPorts(blocks.commands, ports).join('\n')
  const shell = spawn('bash', ['-c', `${commands}\nkill $(jobs -p)`], {
    cwd: directory,
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  onTestFinished(() => {
    try {
      // Kill the whole process group, however the test ended.
      process.kill(-(shell.pid as number), 'SIGKILL')
    } catch {}
    rmSync(directory, { recursive: true })
  })
  const ended = once(shell, 'exit')
  const output = await textOf(shell.stdout)
  await ended
  const lines = output.trimEnd().split('\n')
  expect(lines.map((line, i) => matchWildcard(line, expectedLines[i]))).toEqual(
    expectedLines,
  )
}

const guideBlocks = extractBlocks(RUNNING_GUIDE)
const firstTlsBlock = guideBlocks.findIndex((block) => block.includes('mkdir tls'))

test("the guide's commands start a cluster and replace a lost disk", () =>
  runTranscript(guideBlocks.slice(0, firstTlsBlock)))

test("the membership page's commands change the members and transfer leadership", () =>
  runTranscript([...guideBlocks.slice(0, 1), ...extractBlocks(MEMBERSHIP)]))

test("the chapter's commands replace a server", () =>
  runTranscript(extractBlocks(CHAPTER)))

const hasTools = ['openssl', 'curl'].every((tool) => !spawnSync(tool, ['--help']).error)

test.skipIf(!hasTools)(
  "the guide's commands create certificates, start a TLS cluster and rotate them",
  () => runTranscript(guideBlocks.slice(firstTlsBlock)),
)
