// @module-tag slow
// @module-tag real-time
/** Installs the package into an empty directory, as a user without a clone would. */

import { execFileSync, spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, expect, test } from 'vitest'
import manifest from '../../../../package.json' with { type: 'json' }
import { ROOT } from '../../../src/base/cli/root.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { sharedTempFolder } from '../../support/temp-folder.ts'
import { commitWorkingTree, putAndGet } from './fixtures.ts'

const TIMEOUT_MS = 300_000

const EVENTS = [
  { time: 0, test: 'a run', event: 'test-start' },
  { time: 150, test: 'a run', server: 0, event: 'role', role: 'Leader', term: 1 },
  { time: 200, test: 'a run', event: 'test-end', status: 'pass', durationMs: 200 },
]

const HISTORY = [
  { type: 'invoke', process: 1, f: 'put', key: 'x', value: '1' },
  { type: 'ok', process: 1, f: 'put', key: 'x', value: '1' },
  { type: 'invoke', process: 2, f: 'get', key: 'x' },
  { type: 'ok', process: 2, f: 'get', key: 'x', value: null },
]

const folder = sharedTempFolder()

function run(cwd: string, command: string, ...args: string[]): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: 'pipe' })
}

const sources: Record<string, string> = {}
beforeAll(() => {
  const copy = commitWorkingTree(join(folder, 'clone'))
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'))
  sources['a tarball'] = join(copy, run(copy, 'npm', 'run', '--silent', 'pack').trim())
  sources['a git URL'] = `git+${pathToFileURL(copy)}`
}, TIMEOUT_MS)

test('no build output is tracked', () => {
  expect(run(ROOT, 'git', 'ls-files', 'package')).toBe('')
})

test('a command that was installed without being built says what to do', () => {
  const bin = join(folder, 'unbuilt/tools/bin/package')
  cpSync(join(ROOT, 'tools/bin/package'), bin, { recursive: true })
  const { status, stderr } = spawnSync(join(bin, 'raft-testlog-viz.js'), ['--help'])
  expect(status).toBe(2)
  expect(String(stderr)).toMatch(/^error: .*--ignore-scripts=false.*\n$/)
})

// From a git URL, npm also installs the development tools and builds the package again.
for (const source of ['a tarball', 'a git URL'])
  test(`installing from ${source} provides working commands and types`, {
    timeout: TIMEOUT_MS,
    ...exhaustiveUnless(source === 'a tarball'),
  }, async () => {
    const home = mkdtempSync(join(folder, 'home-'))
    writeFileSync(join(home, 'package.json'), '{ "type": "module" }')
    run(
      home,
      'npm',
      'install',
      '--no-audit',
      '--allow-git=root',
      '--prefer-offline',
      sources[source] as string,
    )
    const binPath = (name: string) => join(home, 'node_modules/.bin', name)

    const toNdjson = (rows: object[]) =>
      rows.map((row) => JSON.stringify(row)).join('\n')
    writeFileSync(join(home, 'run.log'), toNdjson(EVENTS))
    run(home, binPath('raft-testlog-viz'), '--out-dir', 'pages', 'run.log')
    expect(readdirSync(join(home, 'pages'))).toHaveLength(1)

    writeFileSync(join(home, 'history.ndjson'), toNdjson(HISTORY))
    const checkResult = spawnSync(binPath('raft-linearizable'), ['history.ndjson'], {
      cwd: home,
    })
    expect(checkResult.status).toBe(1)
    expect(String(checkResult.stdout)).toContain('not linearizable')
    const help = run(home, binPath('raft-linearizable'), '--help')
    expect(help).toContain('Usage: raft-linearizable')
    expect(help).not.toContain('npm run')
    for (const name of Object.keys(manifest.bin))
      expect(run(home, binPath(name), '--version').trim()).toBe(manifest.version)

    expect(await putAndGet([binPath('raft-tutorial')], 'blue', { cwd: home })).toBe(
      'blue',
    )

    const example = join(home, 'node_modules/raft-tutorial/package/example.mjs')
    expect(run(home, 'node', example)).toContain('not linearizable')
    const types = readFileSync(join(example, '../index.d.ts'), 'utf8')
    expect(types).toContain('export declare function checkHistory')

    cpSync(join(ROOT, 'examples'), join(home, 'examples'), { recursive: true })
    const compilerOptions = {
      ...{ strict: true, module: 'nodenext', noEmit: true, types: ['node'] },
      allowImportingTsExtensions: true,
    }
    writeFileSync(join(home, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
    const tool = (name: string) => join(ROOT, 'node_modules/.bin', name)
    run(home, tool('tsc'))
    run(home, tool('tsx'), 'examples/lock.test.ts')
    expect(run(home, tool('tsx'), 'examples/failover.ts')).toContain('returned 6')

    // Node's `fetch` must still run on Node's own dispatcher.
    const isOurs = `await import('raft-tutorial/replica')
      const { Agent, getGlobalDispatcher } = await import('undici')
      console.log(getGlobalDispatcher() instanceof Agent)`
    expect(run(home, 'node', '--input-type=module', '-e', isOurs)).toBe('false\n')
  })
