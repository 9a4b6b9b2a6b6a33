// @module-tag slow
/** The reason why a server exits must reach a slow reader of its log, if there is one. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePorts } from 'tools/testing'
import { expect, onTestFinished, test } from 'vitest'

const RAFT_SH = join(import.meta.dirname, '../../../raft.sh')
/** Fills the pipe, and reads from it only a while after the server has opened its log. */
const SCRIPT = `{ head -c 65536 /dev/zero; "$0" part7 serve --id 0 --data . "$@"; echo "exit $?"; } 2>&1 |
  { until [ -e raft.log ]; do sleep 0.1; done; sleep 1; tr -d '\\0'; }`

test.each([
  ['before it listens', { cluster: 'old', started: 'old' }],
  ['after it has asked its peers', { rejected: 'old' }],
])(
  'a server that stops %s says why, although its log is backed up',
  async (_, files) => {
    const cwd = mkdtempSync(join(tmpdir(), 'raft-fatal-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(cwd, name), text)
    const cluster = `0=127.0.0.1:${(await freePorts(2)).join('/')}`
    const args = ['-c', SCRIPT, RAFT_SH, '--cluster', cluster]
    const { stdout } = await promisify(execFile)('sh', args, { cwd })
    expect(stdout).toMatch(/server 0 has no data.*\nexit 1\n$/)
  },
  120_000,
)

/** Never reads the pipe. The signal, if it isn't 0, comes while the server waits for that. */
const UNREAD_SCRIPT = `echo old | tee cluster >started; mkfifo pipe; exec 3<>pipe; head -c 65536 /dev/zero >&3
  "$0" part7 serve --id 0 --data . 2>pipe &
  until [ -e id ]; do sleep 0.1; done; kill -$1 $!; wait $!; echo "exit $?"`

// A pipe's capacity differs on other systems.
test.runIf(process.platform === 'linux').concurrent.for(['0', 'TERM'])(
  'a failed start exits with 1 although nobody reads its log, after kill -%s',
  async (signal, { onTestFinished }) => {
    const cwd = mkdtempSync(join(tmpdir(), 'raft-fatal-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    const args = ['-c', UNREAD_SCRIPT, RAFT_SH, signal]
    expect((await promisify(execFile)('sh', args, { cwd })).stdout).toBe('exit 1\n')
  },
)
