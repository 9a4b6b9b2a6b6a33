import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { UsageError } from '../../base/cli/exit.ts'
import { ROOT } from '../../base/cli/root.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { basePartName, listParts, resolvePart } from '../../base/parts/find.ts'
import {
  applyBug,
  findGalleryBug,
  portBugToPart,
} from '../../base/parts/gallery-bugs.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'

/** Only a part that the server program can run has this file. */
const API_FILE = 'src/api.ts'
/** Translates a part's operations for the client history. */
export const RECORDER_FILE = 'test/support/recorder.ts'

const LAUNCHER = join(ROOT, 'tools/bin/start.js')

/** A larger young generation helps under load. raft.sh sets the same option. */
export const NODE_OPTIONS = ['--max-semi-space-size=64']

/** A part with a key-value service, and the directory that holds its code. */
export interface ServerProgram {
  /** Like `part4` or `exercises/part4`. */
  readonly part: string
  readonly folder: string
  readonly isLearnerCode: boolean
}

/** The parts whose servers can run as processes. */
function runnableParts(): string[] {
  return listParts(ROOT).filter((part) => existsSync(join(ROOT, part, API_FILE)))
}

/**
 * @param name a part or an exercise, or undefined for the last runnable part.
 * @throws UsageError if it has no service, or its code doesn't load.
 */
export function findServerProgram(name: string | undefined): ServerProgram {
  const program = locateServerProgram(name)
  if (!program.isLearnerCode) return program
  const [node = '', ...args] = serverCommandLine(program, ['--help'])
  const { status, stderr } = spawnSync(node, args, { encoding: 'utf8' })
  if (status === 0) return program
  throw new UsageError(
    `${program.part} does not load; fix this first:\n${stderr.trim()}`,
  )
}

/** Like `findServerProgram`, without loading the code. */
export function locateServerProgram(name = runnableParts().at(-1) ?? ''): ServerProgram {
  const parts = runnableParts()
  const part = resolvePart(name, parts) ?? resolvePart(resolve(ROOT, name), parts)
  const create = `npm run exercise -- ${basePartName(part ?? name)}`
  if (part === null) {
    throw new UsageError(
      parts.includes(basePartName(name))
        ? `there is no exercise ${name}; create one with ${unbroken(create)}`
        : `${name} has no service to run; these parts have one: ${parts.join(', ')}`,
    )
  }
  const folder = join(ROOT, part)
  if (parts.includes(part)) return { part, folder, isLearnerCode: false }
  prepareCopy(ROOT, part)
  return { part, folder, isLearnerCode: true }
}

/**
 * Copies a part and applies a gallery bug to the copy.
 *
 * @param folder where to put the copy.
 * @throws UsageError if the bug doesn't exist or doesn't apply to this part.
 */
export function programWithBug(
  bugName: string,
  { part, isLearnerCode }: ServerProgram,
  folder: string,
): ServerProgram {
  if (isLearnerCode) {
    throw new UsageError(
      `a gallery bug is a patch to our code; use ${basePartName(part)}, or leave out --mistake`,
    )
  }
  const original = findGalleryBug(bugName)
  const bug = portBugToPart(part, original)
  const copyDir = join(folder, part)
  mkdirSync(copyDir, { recursive: true })
  for (const item of ['src', 'test', 'raft.proto', 'package.json']) {
    cpSync(join(ROOT, part, item), join(copyDir, item), { recursive: true })
  }
  symlinkSync(join(ROOT, part, 'node_modules'), join(copyDir, 'node_modules'))
  writeFileSync(join(folder, bug.path), applyBug(bug))
  if (original.part === part || compiles(folder))
    return { part, folder: copyDir, isLearnerCode }
  throw new UsageError(
    `the bug ${bugName} belongs to ${original.part} and does not apply to ${part}`,
  )
}

/** A patch can apply cleanly to another part yet use names that the part lacks. */
function compiles(folder: string): boolean {
  const typeOptions = { typeRoots: [join(ROOT, 'node_modules/@types')] }
  const unusedChecks = { noUnusedLocals: false, noUnusedParameters: false }
  const config = {
    extends: join(ROOT, 'tsconfig.json'),
    compilerOptions: { ...typeOptions, ...unusedChecks },
    include: ['part*/src'],
  }
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config))
  const tsc = join(ROOT, 'node_modules/typescript/bin/tsc')
  return spawnSync(process.execPath, [tsc, '-p', folder]).status === 0
}

/**
 * Reports an unsupported platform once, instead of in the log of every server.
 *
 * @param dataFolder created if it is missing.
 * @throws UsageError
 */
export async function checkPlatformFor(
  { folder }: ServerProgram,
  dataFolder: string,
): Promise<void> {
  const { href } = pathToFileURL(join(folder, 'src/storage/platform.ts'))
  const platform: { checkPlatform(directory: string): void } = await import(href)
  mkdirSync(dataFolder, { recursive: true })
  try {
    platform.checkPlatform(dataFolder)
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

export function serverCommandLine(
  { part, folder, isLearnerCode }: ServerProgram,
  args: readonly string[],
): string[] {
  const launcher = isLearnerCode ? [LAUNCHER, '--learner', part] : [LAUNCHER]
  return [process.execPath, ...NODE_OPTIONS, ...launcher, folder, ...args]
}
