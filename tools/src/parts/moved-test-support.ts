/**
 * Serves the modules in a part's `test/support` at their released paths, directly in
 * `test`, and with their released names. See docs/compatibility.md.
 */
import { existsSync } from 'node:fs'
import { posix } from 'node:path'
import type { Plugin } from 'vite'
import type { VitestPluginContext } from 'vitest/node'
import { ROOT } from '../cli/root.ts'

/** Current names by released names. A part may have only some of them. */
type Renames = Readonly<Record<string, string>>

interface MovedModule {
  /** The current file name, if it differs. */
  readonly file?: string
  readonly exports?: Renames
  /** By the current name of their class. */
  readonly members?: Readonly<Record<string, Renames>>
  /** JavaScript for what a rename can't express. The module is in scope as `current`. */
  readonly code?: string
}

const MOVED_MODULES: Readonly<Record<string, MovedModule>> = {
  'certificates.ts': {
    exports: { Authority: 'CertificateAuthority' },
    members: { CertificateAuthority: { certify: 'issue' } },
  },
  'client.ts': {
    exports: {
      SILENCE_MS: 'REQUEST_TIMEOUT_MS',
      clientAt: 'createWorkloadClient',
      drawOperation: 'randomOperation',
      drawRead: 'randomRead',
    },
  },
  'configuration-rules.ts': {
    exports: {
      configurationRules: 'membershipInvariants',
      handsOver: 'markLeadershipTransfer',
    },
  },
  'http-fixture.ts': {
    code: `export class HttpFixture extends current.HttpFixture {
      constructor(options) { super({ isSingleServer: options?.isAlone, ...options }) }
    }`,
  },
  'load.ts': { members: { Load: { mustHaveDone: 'expectProgress' } } },
  'membership-setup.ts': {},
  'process.ts': {},
  'process-cluster.ts': {
    exports: { ProcessError: 'ServerProcessError', Program: 'CliProcess' },
    members: {
      CliProcess: { feed: 'writeStdin', heard: 'stderr', said: 'stdout' },
      ProcessCluster: {
        data: 'dataDir',
        found: 'reserveMember',
        launchTwin: 'launchDuplicate',
        list: 'memberList',
      },
      ServerProcess: { ask: 'call' },
    },
    code: `export class ProcessCluster extends current.ProcessCluster {
      static start(size, options, ...rest) {
        const timeoutScale = options?.patience
        return super.start(size, timeoutScale ? { ...options, timeoutScale } : options, ...rest)
      }
    }`,
  },
  'process-load.ts': {
    exports: {
      expectAllTheSame: 'expectReplicasEqual',
      insist: 'retryUntilDone',
      judge: 'verifyHistory',
    },
    members: { Load: { more: 'waitForOperations' } },
  },
  'recorder.ts': {
    exports: { answeredIn: 'toResponseFields', askedIn: 'toRequestFields' },
  },
  'rules-setup.ts': {
    code: `const withPieces = (start) => (...args) => {
      const cluster = start(...args)
      return Object.assign(cluster, { pieces: cluster.chunks })
    }
    export const leaderOf = withPieces(current.startLeader)
    export const oneServerOf = withPieces(current.startServer)
    export const serverWith = withPieces(current.startServerWith)`,
  },
  'single.ts': {
    file: 'single-server.ts',
    exports: {
      Single: 'SingleServer',
      membersOf: 'createMembers',
      stateless: 'noOpStateMachine',
    },
  },
  'sockets.ts': {
    exports: { CarriedTransport: 'FaultyHttpTransport', HttpFront: 'HttpFrontend' },
  },
}

/** What `support/old-exercises.ts` returned for a part's own code. Copied tests import it. */
const NO_EXEMPTIONS = `const never = () => false
  export { never as predatesCustomRequests, never as predatesDisconnectedAt,
    never as predatesFingerprints, never as predatesLeaseLimit,
    never as predatesPromotionGuard }`

/** Marks the ID of a module that has no file, by Rollup's convention. */
const VIRTUAL_PREFIX = '\0moved:'

export function movedTestSupport(): Plugin {
  const load = (id: string): string | null =>
    id.startsWith(VIRTUAL_PREFIX) ? forwarderAt(id.slice(VIRTUAL_PREFIX.length)) : null
  return {
    name: 'moved-test-support',
    // Vite asks only about imports that it couldn't resolve itself.
    resolveId(source, importer = '') {
      const path = source.startsWith('.') ? posix.join(importer, '..', source) : source
      const file = path.replace(/(\.[jt]s)?$/, '.ts')
      return forwarderAt(file) === null ? null : VIRTUAL_PREFIX + file
    },
    load,
    transform(code, id) {
      const line = oldRootLine(id)
      if (line === null) return null
      const fixed = `const ROOT = ${JSON.stringify(`${ROOT}/`)}`
      return { code: code.replace(line, () => fixed), map: null }
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) =>
        oldRootLine(id) ? ROOT : load(id),
      )
    },
  }
}

/**
 * The line with which our process-cluster.ts found the repository up to c0376171, as Vite
 * prints it. In an exercise, it stops one directory short. Other files have no such line.
 */
function oldRootLine(path: string): string | null {
  const match = /\/test\/(support\/)?process-cluster\.ts$/.exec(path)
  const up = match?.[1] ? '../../..' : '../..'
  // In pieces, because our bundler replaces that expression even in a string.
  const url = ['import', 'meta', 'url'].join('.')
  return match && `const ROOT = fileURLToPath(new URL("${up}", ${url}))`
}

/** @returns the code to load, or null unless a module has moved away from this path. */
function forwarderAt(path: string): string | null {
  if (path.endsWith('/test/support/old-exercises.ts') && !existsSync(path))
    return NO_EXEMPTIONS
  const { dir, base } = posix.parse(path)
  const moved = MOVED_MODULES[base]
  if (!moved || !dir.endsWith('/test') || existsSync(path)) return null
  const { file = base, exports = {}, members = {}, code = '' } = moved
  if (!existsSync(`${dir}/support/${file}`)) return null
  const specifier = JSON.stringify(`${dir}/support/${file}`)
  return [
    `import * as current from ${specifier}`,
    `export * from ${specifier}`,
    ...Object.entries(exports).map(([old, to]) => `export const ${old} = current.${to}`),
    ...Object.entries(members).flatMap(([owner, renames]) =>
      Object.entries(renames).map(
        ([old, to]) => `if (current.${owner})
          Reflect.defineProperty(current.${owner}.prototype, '${old}', {
            get() { return this.${to} },
          })`,
      ),
    ),
    code,
  ].join('\n')
}
