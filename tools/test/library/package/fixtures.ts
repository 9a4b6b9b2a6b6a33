import { cpSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { execa, execaSync, type Options } from 'execa'
import { ROOT } from '../../../src/base/cli/root.ts'
import { freePorts } from '../../../src/live/processes/ports.ts'
import { gitIn } from '../../support/git.ts'

/** Commits the working tree, including uncommitted changes, to a new repository. */
export function commitWorkingTree(repository: string): string {
  const gitArgs = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  for (const file of execaSync('git', gitArgs, { cwd: ROOT }).stdout.split('\0')) {
    const source = join(ROOT, file)
    if (file && existsSync(source)) cpSync(source, join(repository, file))
  }
  const git = gitIn(repository)
  for (const args of ['init -q', 'add .', 'commit -qm All']) git(args)
  return repository
}

/** Starts a single-server cluster, writes a value and reads it back. */
export async function putAndGet(
  [file = '', ...prefix]: string[],
  value: string,
  options: Options,
): Promise<unknown> {
  const run = (...args: string[]) => execa(file, [...prefix, ...args], options)
  const [raft, http] = await freePorts(2)
  const cluster = `0=127.0.0.1:${raft}/${http}`
  const server = run('serve', '--id', '0', '--cluster', cluster, '--data', 'data')
  try {
    const clientArgs = ['--server', `127.0.0.1:${http}`, '--timeout', '60']
    await Promise.race([server, run('put', 'key', value, ...clientArgs)])
    return (await run('get', 'key', ...clientArgs)).stdout
  } finally {
    server.kill()
    await Promise.allSettled([server])
  }
}
