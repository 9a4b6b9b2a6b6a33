// @module-tag slow
// @module-tag real-time
/** Commands leave nothing behind, whether they finish or are interrupted. */
import { once } from 'node:events'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { freePorts } from '../../../src/live/processes/ports.ts'
import { describeServerParts, run, scriptCommand } from '../../support/start-command.ts'
import { tempFolder } from '../../support/temp-folder.ts'

const CLEANUP_MODULE = join(ROOT, 'tools/src/base/cli/cleanup.ts')
const PROGRAM = `
  import { onExit, redirectTempDir } from ${JSON.stringify(CLEANUP_MODULE)}
  redirectTempDir('raft-ending-')
  onExit(() => console.log('done'))
  const forget = onExit(() => console.log('forgotten'))
  forget()
  console.error(process.env.TMPDIR)
  if (process.argv[1] !== 'end') setInterval(() => {}, 1000)
`

test.each([
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const)('%s runs the cleanup hooks', async (signal, expected) => {
  const child = run(scriptCommand(PROGRAM))
  const [bytes] = await once(child.stderr, 'data')
  const folder = String(bytes).trim()
  expect(existsSync(folder)).toBe(true)
  child.kill(signal)
  expect(await child).toMatchObject({ exitCode: expected, stdout: 'done' })
  expect(existsSync(folder)).toBe(false)
})

test('a normal exit runs the cleanup hooks', async () => {
  const { exitCode, stdout, stderr: folder } = await run(scriptCommand(PROGRAM, 'end'))
  expect(exitCode).toBe(0)
  expect(stdout).toBe('done')
  expect(folder).toContain('raft-ending-')
  expect(existsSync(folder)).toBe(false)
})

test('dotest.sh removes the temporary files of test files that it only loads', async () => {
  const TMPDIR = tempFolder()
  const env = { TMPDIR, CI: 'true' }
  await execa(join(ROOT, 'dotest.sh'), ['part3', 'counts itself only'], { env })
  // tsx keeps its shared compile cache there.
  expect(readdirSync(TMPDIR).filter((name) => !name.startsWith('tsx-'))).toEqual([])
})

describeServerParts('serve', (part) => {
  test('shuts down even if its stderr is closed', async () => {
    const folder = tempFolder()
    const [raftPort, httpPort] = await freePorts(2)
    const identity = ['--id', '0', '--cluster', `0=127.0.0.1:${raftPort}/${httpPort}`]
    const serve = ['serve', ...identity, '--data', folder]
    const nodeArgs = ['tools/bin/start.js', part, ...serve]
    const child = run([process.execPath, ...nodeArgs])
    await vi.waitFor(() => fetch(`http://127.0.0.1:${httpPort}/status`), 120_000)
    child.stderr.destroy()
    child.kill('SIGTERM')
    expect(await child).toMatchObject({ exitCode: 0 })
  })
})
