// @module-tag slow
// @module-tag real-time
/**
 * Tests the launcher, the installer and their shell wrappers in a minimal directory, with a
 * fake npx that prints its arguments.
 */
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { execa, execaSync } from 'execa'
import { beforeEach, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { tempFolder } from '../../support/temp-folder.ts'

const LOCKFILE = 'lockfileVersion: 9\n'

let folder: string

beforeEach(() => {
  folder = tempFolder()
  mkdirSync(join(folder, 'bin'))
  fakeNode('v20.19.0')
  fakeCommand('npx', 'echo "npx $*" >&2')
  for (const name of [
    'install.sh',
    'run.sh',
    'require-node.sh',
    'run.cjs',
    'install.cjs',
    'windows.cjs',
    'raft.cjs',
  ]) {
    cpSync(join(ROOT, 'scripts', name), join(folder, 'scripts', name))
  }
  cpSync(join(ROOT, 'package.json'), join(folder, 'package.json'))
  for (const name of ['a', 'b']) {
    const store = `node_modules/.pnpm/${name}@1/node_modules/${name}`
    mkdirSync(join(folder, store), { recursive: true })
  }
  writeFileSync(join(folder, 'pnpm-lock.yaml'), LOCKFILE)
  writeFileSync(join(folder, 'node_modules/.pnpm/lock.yaml'), LOCKFILE)
})

function fakeCommand(name: string, script: string): void {
  const options = { mode: 0o755 }
  writeFileSync(join(folder, 'bin', name), `#!/bin/sh\n${script}\n`, options)
}

/** The real Node, which claims to be this version. */
function fakeNode(version: string): void {
  writeFileSync(
    join(folder, 'version.cjs'),
    `Object.defineProperty(process, 'version', { value: '${version}' })
    Object.defineProperty(process.versions, 'node', { value: '${version.slice(1)}' })`,
  )
  fakeCommand('node', `exec "${process.execPath}" -r ./version.cjs "$@"`)
}

function sh(name: string, ...args: string[]) {
  const { exitCode, stdout, stderr } = execaSync('sh', [`scripts/${name}`, ...args], {
    cwd: folder,
    env: { PATH: `${join(folder, 'bin')}:/usr/bin:/bin` },
    extendEnv: false,
    reject: false,
    stripFinalNewline: false,
  })
  return { exitCode, stdout, stderr }
}

function install() {
  const { exitCode, stderr } = sh('install.sh')
  return { exitCode, stderr }
}

function launch(...args: string[]) {
  const command = ['-r', './version.cjs', 'scripts/run.cjs', ...args]
  return execaSync(process.execPath, command, { cwd: folder, reject: false })
}

const NO_OP = { exitCode: 0, stderr: '' }

test('packages are installed only once', () => {
  expect(install().stderr).toMatch(
    /^Installing .*\nnpx --yes --package=pnpm.*lockfile=true.*\n$/,
  )
  expect(install()).toEqual(NO_OP)
})

test('a missing package is reinstalled', () => {
  install()
  rmSync(join(folder, 'node_modules/.pnpm/a@1/node_modules/a'), { recursive: true })
  expect(install().stderr).toMatch(/^Installing/)
})

test('a missing workspace link is recreated', () => {
  mkdirSync(join(folder, 'tools/node_modules/@types/node'), { recursive: true })
  install()
  expect(install()).toEqual(NO_OP)
  rmSync(join(folder, 'tools/node_modules/@types/node'), { recursive: true })
  expect(install().stderr).toMatch(/^Installing/)
})

test('a changed lockfile triggers an install', () => {
  install()
  writeFileSync(join(folder, 'pnpm-lock.yaml'), `${LOCKFILE}packages: {}\n`)
  expect(install().stderr).toMatch(/^Installing/)
})

test('packages from another location are replaced, except for a reader’s own', () => {
  const folders = ['part1', 'my-raft'].map((name) => join(folder, name, 'node_modules'))
  for (const each of folders) mkdirSync(each, { recursive: true })
  install()
  writeFileSync(join(folder, 'node_modules/.location'), 'C:\\raft')
  fakeCommand('npx', 'mkdir node_modules')
  expect(install().exitCode).toBe(0)
  expect(folders.map((each) => existsSync(each))).toEqual([false, true])
})

test('a missing Node is reported', () => {
  const options = { cwd: folder, env: { PATH: folder }, reject: false }
  expect(execaSync('/bin/sh', ['scripts/require-node.sh'], options)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('(found: none)'),
  })
})

test('a failed install is retried', () => {
  fakeCommand('npx', 'exit 3')
  expect(install().exitCode).toBe(3)
  expect(install().exitCode).toBe(3)
})

/** An npx whose frozen install fails with this code, and whose other install succeeds. */
function failWhenFrozen(code: string): void {
  fakeCommand(
    'npx',
    `case "$*" in *' --frozen-lockfile'*) echo ' ${code}  details'; exit 1 ;; esac
    echo 'packages: {}' | tee -a pnpm-lock.yaml >>node_modules/.pnpm/lock.yaml`,
  )
}

test.each(['ERR_PNPM_OUTDATED_LOCKFILE', 'ERR_PNPM_LOCKFILE_CONFIG_MISMATCH'])(
  'after %s, the lockfile is updated, with a note about pulling',
  (code) => {
    failWhenFrozen(code)
    const { exitCode, stderr } = install()
    expect(exitCode).toBe(0)
    expect(stderr).toMatch(/pnpm-lock\.yaml has changed.*git pull --autostash/s)
    expect(stderr).not.toContain(code)
    expect(install()).toEqual(NO_OP)
  },
)

test.each([
  ['ERR_PNPM_FETCH_404', 'Fix the problem above'],
  ['EACCES', 'sudo chown -R'],
  ['ERR_PNPM_BROKEN_LOCKFILE', 'git checkout HEAD -- pnpm-lock.yaml'],
])('%s is shown with advice, and leaves the lockfile alone', (code, advice) => {
  failWhenFrozen(code)
  const { exitCode, stderr } = install()
  expect(exitCode).toBe(1)
  expect(stderr).toMatch(new RegExp(`${code}.*error: cannot install.*${advice}`, 's'))
  expect(readFileSync(join(folder, 'pnpm-lock.yaml'), 'utf8')).toBe(LOCKFILE)
})

test.each([
  ['pnpm-lock.yaml', '', 'git checkout HEAD -- pnpm-lock.yaml'],
  ['package.json', '{\n<<<<<<< Updated upstream\n}', 'git add package.json'],
])('if %s is %j, the error says what to type', (file, text, command) => {
  writeFileSync(join(folder, file), text)
  // Preloading the fake version would make Node read package.json first.
  fakeCommand('node', `exec "${process.execPath}" "$@"`)
  expect(install()).toEqual({
    exitCode: 1,
    stderr: expect.stringMatching(new RegExp(`^error: .*${command}\n$`, 's')),
  })
})

test('under npm run -s, npx still says why it failed', () => {
  const { failed, stderr } = execaSync('npm', ['run', '-s', 'pack'], {
    cwd: folder,
    env: { npm_config_offline: 'true', npm_config_cache: join(folder, 'empty cache') },
    reject: false,
  })
  expect(failed).toBe(true)
  expect(stderr).toContain('ENOTCACHED')
})

test('CI fails if installing changes the lockfile', () => {
  cpSync(join(ROOT, '.ci/run'), join(folder, '.ci/run'))
  failWhenFrozen('ERR_PNPM_OUTDATED_LOCKFILE')
  const env = { PATH: `${join(folder, 'bin')}:/usr/bin:/bin` }
  const options = { cwd: folder, env, reject: false }
  expect(execaSync('bash', ['.ci/run'], options)).toMatchObject({
    exitCode: 1,
    stdout: '',
    stderr: expect.stringMatching(/FAILED: pnpm-lock\.yaml was out of date.*$/),
  })
})

test.each(['v18.20.8', 'v20.18.3', 'v21.7.3', 'v22.5.1', 'v22.11.0'])(
  'Node %s is rejected, by the package too',
  (version) => {
    fakeNode(version)
    const message = `Node 20.19+ or 22.12+ is needed (found: ${version}). Install one from nodejs.org.`
    expect(install()).toEqual({ exitCode: 1, stderr: `${message}\n` })
    const command = join(ROOT, 'tools/bin/package/raft-tutorial.js')
    const run = execaSync(join(folder, 'bin/node'), [command], {
      cwd: folder,
      reject: false,
    })
    expect(run).toMatchObject({ exitCode: 1, stderr: message })
  },
)

test.each(['v20.19.0', 'v22.12.0', 'v23.0.0', 'v100.0.0'])(
  'Node %s is accepted',
  (version) => {
    install()
    fakeNode(version)
    expect(install()).toEqual(NO_OP)
  },
)

test.each([
  [['scripts/run.cjs', '--unix', 'a.ts'], /^error: .*use WSL 2/],
  [['scripts/raft.cjs', 'part1'], /^usage: node raft PART/],
])('on Windows, %j stops before it installs anything', (args, message) => {
  writeFileSync(
    join(folder, 'win.cjs'),
    "Object.defineProperty(process, 'platform', { value: 'win32' })",
  )
  const options = { cwd: folder, reject: false }
  expect(
    execaSync(process.execPath, ['-r', './win.cjs', ...args], options),
  ).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(message) })
})

const ARGS = ['two words', `it's "$HOME"`, '', '*', '--x=\\n']

test.each([
  ['a program’s own error', 'a.cjs', 'timelines'],
  ['Vitest’s cache', 'node_modules/vitest/vitest.mjs', 'node_modules/.vite-temp'],
])('after sudo, %s gets advice instead of a stack trace', (_, program, denied) => {
  install()
  mkdirSync(join(folder, denied))
  // Root would be allowed anything.
  appendFileSync(
    join(folder, 'version.cjs'),
    `\nrequire('fs').accessSync = (path) => {
      throw Object.assign(new Error('denied: ' + path), { code: 'EACCES', path })
    }`,
  )
  writeFileSync(
    join(folder, 'a.cjs'),
    "require('fs').accessSync(__dirname + '/timelines')",
  )
  const { exitCode, stderr } = launch(program)
  expect(exitCode).toBe(1)
  expect(stderr.trimEnd().split('\n')).toEqual([
    `error: denied: ${join(folder, denied)}`,
    expect.stringContaining('sudo'),
    `  sudo chown -R "$USER" '${folder}'`,
  ])
})

test('--bundle starts a command from a cached bundle, until one of its sources changes', () => {
  rmSync(join(folder, 'node_modules'), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  for (const path of ['bin', 'package.json', 'src/base/cli/bundle-cache.js'])
    cpSync(join(ROOT, 'tools', path), join(folder, 'tools', path), { recursive: true })
  const file = 'tools/src/course/grade/cli.ts'
  mkdirSync(join(folder, file, '..'), { recursive: true })
  for (const word of ['before', 'after']) {
    const code = `console.log(JSON.stringify(['${word}', ...process.argv.slice(1)]))`
    writeFileSync(join(folder, file), code)
    const { stdout } = launch('--bundle', file, ...ARGS)
    expect(JSON.parse(stdout)).toEqual([word, join(folder, file), ...ARGS])
  }
  expect(readdirSync(join(folder, 'tools/dist/compiled'))).toHaveLength(1)
})

test('the launcher makes a TypeScript file the main program of its own process', async () => {
  rmSync(join(folder, 'node_modules'), { recursive: true })
  symlinkSync(join(ROOT, 'node_modules'), join(folder, 'node_modules'))
  writeFileSync(
    join(folder, 'a.ts'),
    `const { pid, argv, env }: NodeJS.Process = process
    console.log(JSON.stringify([pid, env.RAFT_A, argv.slice(2)]))
    await new Promise(() => {})`,
  )
  const args = [...ARGS, 'RAFT_A=data']
  const options = { cwd: folder, reject: false }
  const child = execa(
    process.execPath,
    ['scripts/run.cjs', 'a.ts', 'RAFT_A=b=c', ...args],
    options,
  )
  const { stdout, exitCode } = await child
  expect(JSON.parse(stdout)).toEqual([child.pid, 'b=c', args])
  // Node's code for a top-level await that never settles.
  expect(exitCode).toBe(13)
})

test('run.sh installs what is missing, and passes on arguments and exit code', () => {
  fakeCommand('program', `printf '<%s>' "$@"; exit 7`)
  const stdout = ARGS.map((arg) => `<${arg}>`).join('')
  expect(sh('run.sh', 'program', ...ARGS)).toMatchObject({
    exitCode: 7,
    stdout,
    stderr: expect.stringMatching(/^Installing/),
  })
  expect(sh('run.sh', 'program', ...ARGS)).toEqual({ exitCode: 7, stdout, stderr: '' })
})

test('run.sh runs TypeScript files with Node and tsx', () => {
  fakeCommand('node', `[ "$*" = scripts/run.cjs ] || printf '<%s>' "$@"`)
  const { stdout } = sh('run.sh', 'a.ts', 'two words')
  expect(stdout).toBe('<--import><tsx><a.ts><two words>')
})

test('run.sh runs nothing if the install fails', () => {
  fakeCommand('npx', 'exit 3')
  fakeCommand('program', 'echo runs')
  expect(sh('run.sh', 'program')).toMatchObject({ exitCode: 3, stdout: '' })
})

test('every npm script installs what is missing first', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const unwrappedScripts = Object.entries<string>(scripts).filter(([, script]) => {
    return !/^node (--\S+ )*scripts\/run\.cjs /.test(script)
  })
  // `prepare` runs during an install.
  expect(unwrappedScripts.map(([name]) => name).sort()).toEqual(['prepare'])
})

test('pnpm is pinned to the same version everywhere', () => {
  const { packageManager } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  expect(install().stderr).toContain(`--package=${packageManager} `)
  const files = [
    'deploy/Dockerfile',
    'CONTRIBUTING.md',
    'docs/architecture.md',
    'docs/debugging.md',
  ]
  const text = files.map((file) => readFileSync(join(ROOT, file), 'utf8')).join()
  expect(new Set(text.match(/pnpm@\S+/g))).toEqual(new Set([packageManager]))
})

test('the package declares the dependency versions that the workspace tests', () => {
  const dependencies = (name: string) =>
    JSON.parse(readFileSync(join(ROOT, name, 'package.json'), 'utf8')).dependencies
  const tested = { ...dependencies('tools'), ...dependencies('part7') }
  expect(tested).toMatchObject(dependencies('.'))
})

test('every package requires the same Node version as the script', () => {
  const folders = readdirSync(ROOT).filter((name) =>
    /^(part\d+|server|tools|docs)$/.test(name),
  )
  for (const name of ['.', ...folders]) {
    const text = readFileSync(join(ROOT, name, 'package.json'), 'utf8')
    expect(JSON.parse(text).engines.node, name).toBe('^20.19.0 || >=22.12.0')
  }
})
