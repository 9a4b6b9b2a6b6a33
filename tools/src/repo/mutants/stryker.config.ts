/** Configures how StrykerJS changes the code of a part, and runs the part's tests. */
import { fileURLToPath } from 'node:url'
import type { LogLevel, PartialStrykerOptions } from '@stryker-mutator/api/core'
import type { Ignorer } from '@stryker-mutator/api/ignore'
import { declareValuePlugin, PluginKind } from '@stryker-mutator/api/plugin'

export default {
  testRunner: 'vitest',
  vitest: {
    configFile: fileURLToPath(import.meta.resolve('./vitest.config.cjs')),
    related: false,
  },
  plugins: [import.meta.resolve('@stryker-mutator/vitest-runner'), import.meta.url],
  // The processes that run the tests also load this file.
  testRunnerNodeArgs: ['--import', import.meta.resolve('tsx')],
  ignorers: ['test-log'],
  reporters: ['progress'],
  // Added to the tests' normal running time. On a busy machine, a short limit would
  // mistake slow tests for hangs, and count the mutant as killed.
  timeoutMS: 30_000,
  cleanTempDir: 'always',
  // TypeScript 7 has no API that StrykerJS could use to read a tsconfig.
  tsconfigFile: 'no-such.json',
  // Shows which tests fail without any mutation.
  logLevel: 'error' as LogLevel,
  allowConsoleColors: false,
} satisfies PartialStrykerOptions

/** The fields of a node in Babel's syntax tree that the ignorer uses. */
interface Node {
  readonly callee?: { readonly property?: { readonly name?: string } }
  readonly arguments?: readonly Node[]
  readonly key?: { readonly name?: string }
}

const TRACE_METHODS = ['trace', 'traceState', 'traceEntries']

/**
 * Logging is not part of a server's behavior. Only the documentation tests check the
 * test log, and they don't run here.
 */
const testLogIgnorer: Ignorer = {
  shouldIgnore(path) {
    const { node, parent } = path as { node: Node; parent?: Node }
    const name = node.callee?.property?.name ?? node.key?.name ?? ''
    const isMessage =
      parent?.callee?.property?.name === 'noteChange' && parent.arguments?.[0] === node
    return TRACE_METHODS.includes(name) || isMessage
      ? 'it goes to the test log'
      : undefined
  },
}

export const strykerPlugins = [
  declareValuePlugin(PluginKind.Ignore, 'test-log', testLogIgnorer),
]
