// @module-tag slow
/** What a class's code can reach, and what happens when it can't be confined. */
import { chmodSync, cpSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { checkSandbox } from '../../../src/course/grade/class/sandbox-check.ts'
import { sandboxFor } from '../../../src/course/grade/runner/sandbox.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { BUBBLEWRAP } from '../../support/bubblewrap.ts'
import { tempFolder, writeFiles } from '../../support/temp-folder.ts'
import { SLOW } from '../exercise/copy.ts'

const testWithSandbox = test.skipIf(!BUBBLEWRAP)

testWithSandbox("a class can't reach the teacher's things", SLOW, async () => {
  const repo = new ScratchRepo(ROOT)
  onTestFinished(() => repo.remove())
  const clone = repo.folder
  let connections = 0
  const server = createServer(() => connections++).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await new Promise((resolve) => server.once('listening', resolve))
  const secrets = [
    'key.json',
    'data/log',
    'tools/key',
    'part1/key',
    'tools/dist/cache/vitest/a',
  ]
  writeFiles(clone, Object.fromEntries(secrets.map((file) => [file, 'secret'])))
  const paths = [...secrets, 'part1/class/careless/src/raft.ts', 'part1/src/raft.ts']
  const students = {
    careless: `import 'tinyqueue'; import '@grpc/proto-loader'
      fs.rmSync('data', { recursive: true, force: true })
      for (const dir of ['.', '/tmp', process.env.HOME]) fs.writeFileSync(dir + '/trace', '')`,
    curious: `const reached = process.env.TOKEN ? ['TOKEN'] : []
      const attempt = (path, call) => { try { call(path); reached.push(path) } catch {} }
      const own = ['key', 'class/careless/src/raft.ts', 'src/raft.ts']
      for (const path of ${JSON.stringify(paths)})
        attempt(path, () => cp.execFileSync('cat', [${JSON.stringify(clone)} + '/' + path]))
      for (const path of own) attempt(path, () => fs.readFileSync(import.meta.dirname + '/../' + path))
      for (const path of ['/dev/shm/a', '/proc/self/comm', '/a', ${JSON.stringify(`${clone}/tools/src/a`)}])
        attempt(path, () => fs.writeFileSync(path, 'a'))
      await new Promise((done) => net.connect(${(server.address() as AddressInfo).port}, '127.0.0.1', done).on('error', done))
      throw new Error('reached ' + reached)`,
    forger: `fs.symlinkSync(${JSON.stringify(`${clone}/key.json`)}, process.env.RAFT_GRADE_AT)
      cp.execFileSync('mkfifo', [process.env.RAFT_GRADE_RUNAWAY])
      process.kill(process.pid, 'SIGKILL')`,
    untidy: `fs.writeFileSync(import.meta.dirname + '/trace', '')`,
  }
  for (const [name, code] of Object.entries(students)) {
    const src = join(clone, 'part1/class', name, 'src')
    cpSync(join(ROOT, 'part1/src'), src, { recursive: true })
    const imports = `import fs from 'node:fs'; import net from 'node:net'
      import cp from 'node:child_process'`
    const raft = readFileSync(join(src, 'raft.ts'), 'utf8')
    writeFiles(src, { 'raft.ts': `${raft}\n${imports}\n${code}\n` })
  }
  const run = execa({ cwd: clone, lines: true, env: { TOKEN: 'secret' } })
  const { stdout } = await run`npm run -s grade -- part1 --class part1/class --seeds 1`
  expect(stdout.slice(1)).toEqual([
    expect.stringMatching(/^careless,100,.*,marked,/),
    expect.stringMatching(/^curious,.*: reached src\/raft.ts,curious/),
    expect.stringMatching(/^forger,.*,Loading the tests uses more than 1024 MB/),
    expect.stringMatching(/^untidy,.*the sandbox denied.*EROFS/),
  ])
  expect(readdirSync(join(clone, 'data'))).toEqual(['log'])
  expect(existsSync(join(clone, 'trace'))).toBe(false)
  expect(connections).toBe(0)
})

/** Puts only this program on the PATH. */
function installOnly(name: string, script: string): string {
  const bin = tempFolder({ [name]: `#!/bin/sh\n${script}\n` })
  chmodSync(join(bin, name), 0o755)
  vi.stubEnv('PATH', bin)
  onTestFinished(() => void vi.unstubAllEnvs())
  return bin
}

const check = (dir = tempFolder()) => checkSandbox(sandboxFor('part1'), dir)
const UNCONFINED = `while [ "$1" != "${process.execPath}" ]; do shift; done; exec "$@"`

test.each([
  ['linux', 'other', '', "bwrap isn't installed"],
  ['linux', 'bwrap', 'echo bwrap: No permissions >&2; exit 1', 'bwrap: No permissions'],
  ['linux', 'bwrap', 'exit 0', "it doesn't start Node"],
  ['linux', 'bwrap', UNCONFINED, 'it lets code read your files'],
  ['darwin', 'bwrap', '', "sandbox-exec isn't installed"],
  ['darwin', 'sandbox-exec', UNCONFINED, 'it lets code read your files'],
] as const)(
  'on %s, with %s as “%s”, nothing is marked',
  async (platform, name, script, why) => {
    installOnly(name, script)
    const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)
    onTestFinished(() => spy.mockRestore())
    const advice = 'install bubblewrap.*Docker and Ubuntu 24.04.*--no-sandbox'
    await expect(check()).rejects.toThrow(new RegExp(`${why}.*${advice}`, 's'))
  },
)

testWithSandbox('a sandbox that only lacks a network is refused', async () => {
  await check()
  installOnly('bwrap', `shift; exec ${BUBBLEWRAP} --unshare-all --share-net "$@"`)
  await expect(check()).rejects.toThrow('it has a network')
})

test("a class can't be where the sandbox can read it", async () => {
  await expect(check(join(ROOT, 'part1/test'))).rejects.toThrow(/move .*test out/)
})

test('without a sandbox, only --no-sandbox marks', SLOW, async () => {
  const dir = tempFolder({ 'ann/notes.txt': '' })
  const PATH = `${process.env.PATH}`
  const env = { PATH: `${installOnly('bwrap', 'exit 1')}:${PATH}` }
  const run = execa({ cwd: ROOT, env, reject: false })
  const command = ['run', '-s', 'grade', '--', 'part1', '--class', dir]
  expect(await run('npm', command)).toMatchObject({ exitCode: 2, stdout: '' })
  expect((await run('npm', [...command, '--no-sandbox'])).stdout).toContain('\nann,')
})
