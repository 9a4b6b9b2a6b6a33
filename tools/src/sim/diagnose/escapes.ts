/**
 * Finds the places where a server's code escapes the simulator: real timers, clocks and
 * random numbers, which make a seed meaningless, and `await`.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { filesInSrc, importedFiles, isScript } from '../../base/parts/imports.ts'
import { type Escape, readLines } from './diagnosis.ts'

/** The modules that the simulator runs, along with whatever they import. */
const RAFT_FILE = 'src/raft.ts'
const SERVICE_FILE = 'src/service.ts'
/** These run on real machines only. A client may also `await`. */
const UNSIMULATED_PATH =
  /^src\/(operation\/|(server|client)\.ts$|(storage\/)?(platform|storage[\w-]*)\.ts$)/

const TYPE_IMPORT = /^(import|export) type\b[^'"=]*['"]/gm
const COMMENT_LINE = /^\s*(\/\/|\/?\*).*/gm
/** Code without any of these words needs no parser, which is slow to load. */
const NONDETERMINISM_PATTERN =
  /(?<!clock\.)\b(set|clear)(Timeout|Interval|Immediate)\b(?!\(\w+: )|\b(await|async|then|Date|performance|process|crypto|queueMicrotask)\b|Math\.random/

/**
 * @param folder a part or an exercise.
 * @param entryPoints functions that may run even if nothing in the folder refers to them.
 */
export async function findEscapes(
  folder: string,
  entryPoints: readonly string[] = [],
): Promise<Escape[]> {
  const sources = simulatedSources(folder)
  const suspects = [...sources].filter(([, text]) =>
    NONDETERMINISM_PATTERN.test(text.replaceAll(COMMENT_LINE, '')),
  )
  if (suspects.length === 0) return []
  const { escapesIn } = await import('./escape-rules.ts')
  const { parseSources } = await import('./harmless.ts')
  const parsed = parseSources(folder, [...sources.keys()], entryPoints)
  const raftModules = simulatedSources(folder, [RAFT_FILE])
  const hasNow = clockHasNow(folder)
  return suspects.flatMap(([file]) =>
    escapesIn(parsed, file, { mayAwait: !raftModules.has(file), hasNow }),
  )
}

/** It does from part 3 on. */
function clockHasNow(folder: string): boolean {
  const text = readLines(join(folder, 'src/messages.ts')).join('\n')
  return /interface Clock \{[^}]*\bnow\(/.test(text)
}

/** The text of the server's modules and of the simulated ones that they import, by file. */
export function simulatedSources(
  folder: string,
  roots: readonly string[] = [RAFT_FILE, SERVICE_FILE],
): Map<string, string> {
  const files = filesInSrc(folder).filter(isScript)
  const sources = new Map<string, string>()
  const add = (file: string): void => {
    if (sources.has(file) || UNSIMULATED_PATH.test(file)) return
    const text = readFileSync(join(folder, file), 'utf8')
    sources.set(file, text)
    const code = text.replaceAll(COMMENT_LINE, '').replaceAll(TYPE_IMPORT, '')
    importedFiles(files, file, code).forEach(add)
  }
  roots.filter((file) => files.includes(file)).forEach(add)
  return sources
}
