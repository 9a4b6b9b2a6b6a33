/**
 * Checks what refers to the parts' code, and would otherwise break only in a slow test.
 * Each problem says how to fix it.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { excerptAtAnchor } from '../../playground/src/sim/excerpt.ts'
import { anchorForRule } from '../../playground/src/sim/rules.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { printError, printLine } from '../../tools/src/base/cli/terminal/print.ts'
import { unbroken } from '../../tools/src/base/cli/terminal/wrap.ts'
import { compilePart } from '../../tools/src/base/parts/compile.ts'
import { listFilesRecursively } from '../../tools/src/base/parts/files.ts'
import { listParts } from '../../tools/src/base/parts/find.ts'
import { checkOutline } from '../../tools/src/course/diff/check-outline.ts'
import { OUTLINES } from '../../tools/src/course/diff/outlines.ts'
import { stalePatches } from '../../tools/src/repo/checks/patches.ts'
import {
  definitionsWith,
  QUOTE_CALL,
  quotedFile,
  quotingTests,
  unquote,
} from '../../tools/src/repo/checks/quotes.ts'
import {
  EQUIVALENTS_FILE,
  readEquivalents,
} from '../../tools/src/repo/mutants/equivalents.ts'
import { loadPart } from '../../tools/src/sim/explore/run/load.ts'
import * as copySafety from '../../tools/src/sim/model-check/copy-safety.ts'
import { RULE_NAMES } from '../../tools/src/visualizer/narrative/paper-rules.ts'

const PROPAGATE = unbroken('run npm run propagate')

const CHECKLIST = `The model checker restores it by copying its fields, so make sure that it
    - keeps all state in ordinary fields, not in closures, #private fields or the module,
    - never mutates an element of an array, map or set,
    - reads no clock, and
    - has reply callbacks that capture only the peer, the request and objects in its
      per-peer maps.`

function read(file: string): string {
  return existsSync(join(ROOT, file)) ? readFileSync(join(ROOT, file), 'utf8') : ''
}

function staleQuotes(): string[] {
  const describe = (file: string, quote: string, path: string): string =>
    `${file} quotes ${quote}, which is not in ${path}; ${PROPAGATE}, or edit the quote`
  const inTests = quotingTests(ROOT).flatMap((file) =>
    [...read(file).matchAll(QUOTE_CALL)].flatMap(([, source = '', literal = '']) =>
      read(quotedFile(source)).includes(unquote(literal))
        ? []
        : describe(file, literal, source),
    ),
  )
  const inEquivalents = readEquivalents().flatMap(({ files, symbol, from }) =>
    files
      .filter((path) => !definitionsWith(read(path), path, [from]).includes(symbol))
      .map((path) => describe(EQUIVALENTS_FILE, `"${from}"`, `${path}#${symbol}`)),
  )
  return [...inTests, ...inEquivalents]
}

function staleOutlines(): string[] {
  return Object.entries(OUTLINES).flatMap(([part, outline], i, all) => {
    const previous = all[i - 1]?.[0]
    return previous ? checkOutline(ROOT, previous, part, outline) : []
  })
}

/** A rule's line appears in some part, and must then be in every later one. */
function stalePlaygroundRules(): string[] {
  const parts = listParts(ROOT)
  const sources = parts.map((part) =>
    listFilesRecursively(join(ROOT, part, 'src'))
      .map((name) => `${part}/src/${name}`)
      .map((file) => ({ file, text: read(file) })),
  )
  return RULE_NAMES.filter(anchorForRule).flatMap((name) => {
    const lines = sources.map((s) => excerptAtAnchor(anchorForRule(name), s)?.markedLine)
    const missing = parts
      .filter((_, i) => !lines[i])
      .slice(Math.max(0, lines.findIndex(Boolean)))
    if (missing.length === 0) return []
    return (
      `the playground's rule ${name} matches no line in ${missing.join(', ')}; ` +
      `${PROPAGATE}, or edit playground/src/sim/rules.ts`
    )
  })
}

/** A fingerprint certifies a person's review, so no command updates it. */
async function unreviewedClasses(): Promise<string[]> {
  const { REVIEWED, buildServer, diskFingerprint, fingerprint } = copySafety
  const problems: string[] = []
  for (const [key, reviewed] of Object.entries(REVIEWED)) {
    const part = await loadPart(await compilePart(key === 'disk' ? 'part3' : key))
    const current =
      key === 'disk'
        ? diskFingerprint(part.storage?.newDisk() ?? {})
        : fingerprint(`${buildServer(part).constructor}`)
    if (current === reviewed) continue
    const name = key === 'disk' ? "part3's MemoryStorage" : `${key}'s ConsensusModule`
    problems.push(
      `${name} has changed. ${CHECKLIST}\n    Then set ${key}: '${current}' in ` +
        'tools/src/sim/model-check/copy-safety.ts.',
    )
  }
  return problems
}

const CHECKS: Record<string, () => string[] | Promise<string[]>> = {
  'the saved patches': () => stalePatches(ROOT),
  'quotes in tests and equivalent mutants': staleQuotes,
  'the diffs’ steps': staleOutlines,
  'the playground’s rules': stalePlaygroundRules,
  'the model checker’s review': unreviewedClasses,
}

for (const [name, check] of Object.entries(CHECKS)) {
  // Code that doesn't compile stops one check, but not the others.
  const problems = await Promise.resolve()
    .then(check)
    .catch((error: Error) => [error.message])
  printLine(`${name}: ${problems.length === 0 ? 'up to date' : 'out of date'}`)
  for (const problem of problems) printError(`  error: ${problem}`)
  if (problems.length > 0) process.exitCode = 1
}
