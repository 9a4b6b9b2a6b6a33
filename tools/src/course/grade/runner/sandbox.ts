/** Confines Node to one writable folder, with no network and none of our environment. */
import { existsSync, mkdirSync, realpathSync } from 'node:fs'
import { dirname, isAbsolute, join, normalize, resolve } from 'node:path'
import { ROOT } from '../../../base/cli/root.ts'

/** Not all of /usr, where containers keep projects. */
const SYSTEM = `/bin /lib /lib64 /usr/bin /usr/lib /usr/lib64 /usr/share /nix/store
  /etc/ld.so.cache /System/Library /System/Volumes/Preboot`.split(/\s+/)
/** Not whole packages, which may hold a teacher's files, or other work in their caches. */
const FROM_CLONE = `node_modules/.pnpm package.json tsconfig.json tools/testing.ts
  tools/bin tools/src tools/node_modules tools/package.json tools/dist/cache/explore-worker
  tools/dist/compiled/src-course-grade-runner-work.ts`.split(/\s+/)
export const FROM_PART = `test node_modules package.json tsconfig.json
  raft.proto`.split(/\s+/)

/** Other sysctls would reveal the environment of the teacher's processes. */
const MAC_RULES = String.raw`(version 1) (deny default)
(allow process-fork process-exec file-read-metadata)
(allow signal process-info* (target same-sandbox))
(allow sysctl-read (sysctl-name-regex #"^(hw|machdep|vm)\.|^kern\.(os|max|ver|host|usr)"))
(allow file-read* (literal "/") (literal "/dev/random") (literal "/dev/urandom"))
(allow file-read* file-write-data (literal "/dev/null"))
(allow file-write* (subpath (param "P0"))) (deny file-write-unlink (literal (param "P0")))`

/** The paths that can be read. `checkSandbox` finds out whether it works. */
export type Sandbox = readonly string[]

export function sandboxFor(part: string): Sandbox {
  // Homebrew and conda keep Node's libraries among the user's files.
  const { sharedObjects } = process.report.getReport() as { sharedObjects: string[] }
  const node = [process.execPath, ...sharedObjects.filter(isAbsolute).map(normalize)]
  return [
    ...SYSTEM,
    ...node.filter((file) => !SYSTEM.some((dir) => file.startsWith(`${dir}/`))),
    ...[...FROM_CLONE, `tools/dist/cache/grade-${part}`].map((path) => join(ROOT, path)),
    ...FROM_PART.map((path) => join(ROOT, part, path)),
  ]
}

/** How to start Node in the sandbox. @param cwd the writable folder. */
export function confinedNode(sandbox: Sandbox, cwd: string) {
  const isMac = process.platform === 'darwin'
  const rules = (isMac ? macArguments : linuxArguments)(sandbox.filter(existsSync), cwd)
  const name = isMac ? 'sandbox-exec' : 'bwrap'
  const paths = `${process.env.PATH}`.split(':').map((dir) => resolve(dir, name))
  const [file = name] = [...paths.filter(existsSync), ...paths]
  const PATH = `${dirname(process.execPath)}:/usr/bin:/bin`
  // Node won't start if it is denied OpenSSL's configuration.
  const env = { PATH, HOME: cwd, OPENSSL_CONF: '/dev/null' }
  return { file, args: [...rules, process.execPath], env }
}

function linuxArguments(readable: Sandbox, writable: string): string[] {
  // Code that logs to /tmp/debug.log is still correct.
  mkdirSync(join(writable, 'tmp'))
  return [
    ...['--unshare-all', '--die-with-parent', '--new-session', '--cap-drop', 'ALL'],
    ...['--proc', '/proc', '--dev', '/dev', '--bind', join(writable, 'tmp'), '/tmp'],
    ...readable.flatMap((path) => ['--ro-bind', path, path]),
    ...['--bind', writable, writable, '--chdir', writable],
    ...['--remount-ro', '/proc', '--remount-ro', '/dev', '--remount-ro', '/', '--'],
  ]
}

/** The paths are parameters, so that they need no quoting. */
function macArguments(readable: Sandbox, writable: string): string[] {
  const values = [writable, ...readable].map((path, i) => `P${i}=${realpathSync(path)}`)
  const reads = values.map((_, i) => `(allow file-read* (subpath (param "P${i}")))`)
  return [...values.flatMap((value) => ['-D', value]), '-p', MAC_RULES + reads.join('')]
}
