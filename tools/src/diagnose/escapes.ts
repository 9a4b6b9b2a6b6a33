/**
 * Finds the places where a server's code escapes the simulator: real timers, clocks and
 * random numbers, which make a seed meaningless, and `await`.
 */
import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { type Escape, readLines } from './diagnosis.ts'

/** The modules that the simulator runs, along with whatever they import. */
const RAFT_FILE = 'src/raft.ts'
const SERVICE_FILE = 'src/service.ts'
/** These run on real machines only. A client may also `await`. */
const UNSIMULATED_PATH =
  /^src\/(operation\/|(server|client|platform|storage[\w-]*)\.ts$)/

const VALUE_IMPORT = /^(?:import|export) (?!type\b)[^'"]*['"](\.[^'"]+\.ts)['"]/gm
const COMMENT_LINE = /^\s*(\/\/|\/?\*).*/gm
/** Code without any of these words needs no parser, which is slow to load. */
const NONDETERMINISM_PATTERN =
  /(?<!clock\.)\b(set|clear)(Timeout|Interval|Immediate)\b(?!\(\w+: )|\b(await|async|then|Date|performance|process|crypto|queueMicrotask)\b|Math\.random/

/** @param folder a part or an exercise. */
export async function findEscapes(folder: string): Promise<Escape[]> {
  const raftModules = collectModules(folder, RAFT_FILE)
  const suspects = [...simulatedSources(folder)].filter(([, text]) =>
    NONDETERMINISM_PATTERN.test(text.replaceAll(COMMENT_LINE, '')),
  )
  if (suspects.length === 0) return []
  const { escapesIn } = await import('./escape-rules.ts')
  const hasNow = clockHasNow(folder)
  return suspects.flatMap(([file, text]) =>
    escapesIn(text, file, { mayAwait: !raftModules.has(file), hasNow }),
  )
}

/** It does from part 3 on. An old exercise declares its Clock in raft.ts. */
function clockHasNow(folder: string): boolean {
  return ['src/messages.ts', RAFT_FILE].some((file) =>
    /interface Clock \{[^}]*\bnow\(/.test(readLines(join(folder, file)).join('\n')),
  )
}

/** The text of the server's modules, by file. */
export function simulatedSources(folder: string): Map<string, string> {
  return collectModules(folder, SERVICE_FILE, collectModules(folder, RAFT_FILE))
}

/** The text of a module and of the simulated modules that it imports, by file. */
function collectModules(
  folder: string,
  file: string,
  sources = new Map<string, string>(),
): Map<string, string> {
  const path = join(folder, file)
  if (sources.has(file) || UNSIMULATED_PATH.test(file) || !existsSync(path))
    return sources
  const text = readFileSync(path, 'utf8')
  sources.set(file, text)
  for (const [, specifier = ''] of text.matchAll(VALUE_IMPORT)) {
    collectModules(folder, posix.join(posix.dirname(file), specifier), sources)
  }
  return sources
}
