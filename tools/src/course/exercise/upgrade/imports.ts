/** Points a learner's imports at what we have since moved or renamed. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../../base/cli/files/read-text.ts'
import { ROOT } from '../../../base/cli/root.ts'
import type { Files } from '../../../base/parts/files.ts'
import { resolveImport, specifierFor } from '../../../base/parts/imports.ts'
import { RENAMED_IDENTIFIERS } from '../../../base/parts/renamed-identifiers.ts'
import { withEdits } from '../../../base/source/text.ts'
import { exportedNames, importsOf } from '../editing/imports.ts'

/** Helpers that a learner's test may import under an old name. */
const RENAMED_HELPERS = new Map(
  Object.entries({
    Authority: 'CertificateAuthority',
    CarriedTransport: 'FaultyHttpTransport',
    HttpFront: 'HttpFrontend',
    ProcessError: 'ServerProcessError',
    Program: 'CliProcess',
    Rule: 'Invariant',
    SILENCE_MS: 'REQUEST_TIMEOUT_MS',
    Single: 'SingleServer',
    View: 'ServerView',
    World: 'Simulation',
    answeredIn: 'toResponseFields',
    askedIn: 'toRequestFields',
    cause: 'injectFault',
    check: 'checkLinearizability',
    clientAt: 'createWorkloadClient',
    configurationRules: 'membershipInvariants',
    drawOperation: 'randomOperation',
    drawRead: 'randomRead',
    endWithTest: 'shutDownAfterTest',
    expectAllTheSame: 'expectReplicasEqual',
    handsOver: 'markLeadershipTransfer',
    insist: 'retryUntilDone',
    judge: 'verifyHistory',
    leaderOf: 'startLeader',
    mark: 'coverageGoal',
    membersOf: 'createMembers',
    moreReelections: 'forceMoreReelections',
    mustBeLinearizable: 'assertLinearizable',
    oneServerOf: 'startServer',
    scenarioFor: 'defineScenarios',
    serverWith: 'startServerWith',
    stateless: 'noOpStateMachine',
    withWrites: 'withWriteHooks',
  }),
)

/** What a folder may import from the tools. */
const TOOL_FILES = {
  'tools/harness': 'tools/src/sim/harness/index.ts',
  'tools/http': 'tools/http.ts',
  'tools/simulator': 'tools/src/sim/simulator/index.ts',
  'tools/testing': 'tools/testing.ts',
}

/** Returns a function that repairs the imports in one of these files. */
export function importRepairer(files: Files): (file: string, code: string) => string {
  const modules = new Map([...files].filter(([file]) => file.endsWith('.ts')))
  for (const [specifier, path] of Object.entries(TOOL_FILES))
    if (existsSync(join(ROOT, path))) modules.set(specifier, readText(join(ROOT, path)))
  const exported = new Map(
    [...modules].map(([file, text]) => [file, exportedNames(text, 'a.ts')]),
  )
  const paths = [...files.keys()]

  /** Where to import a name from, and as what. Null if it needs no change, or is gone. */
  function relocate(file: string, from: string, name: string): [string, string] | null {
    const isTool = /^(\.\.\/)*tools\//.test(from)
    const target = isTool ? from : resolveImport(paths, file, from)
    if (!isTool && !from.startsWith('.')) return null
    if (target !== null && !isTool && !modules.has(target)) return null
    const names = [
      name,
      RENAMED_HELPERS.get(name) ?? RENAMED_IDENTIFIERS.get(name) ?? name,
    ]
    const offered = target === null ? undefined : exported.get(target)
    if (offered === null || offered?.includes(name)) return null
    for (const home of [target ?? '', ...exported.keys()]) {
      const found = names.find((each) => exported.get(home)?.includes(each))
      const isToolFile = home in TOOL_FILES
      if (!found || home === file || (isTool && !isToolFile)) continue
      return [found, isToolFile ? home : specifierFor(file, home)]
    }
    return null
  }

  return (file, code) => {
    const edits = importsOf(code, file).flatMap((node) => {
      const { specifiers, source, importKind, start, end } = node
      const named = specifiers.filter((each) => each.type === 'ImportSpecifier')
      const moves = named.map(({ imported }) =>
        'name' in imported ? relocate(file, source.value, imported.name) : null,
      )
      if (named.length < specifiers.length || !moves.some(Boolean)) return []
      const clauses = new Map<string, string[]>()
      for (const [i, each] of named.entries()) {
        const [name, from = source.value] = moves[i] ?? []
        const clause = name === each.local.name ? name : `${name} as ${each.local.name}`
        const prefix = each.importKind === 'type' ? 'type ' : ''
        const text = name ? prefix + clause : code.slice(each.start, each.end)
        clauses.set(from, [...(clauses.get(from) ?? []), text])
      }
      const keyword = importKind === 'type' ? 'import type' : 'import'
      const lines = [...clauses].map(
        ([from, list]) => `${keyword} { ${list.join(', ')} } from '${from}'`,
      )
      return [{ start, end, text: lines.join('\n') }]
    })
    return withEdits(code, edits)
  }
}
