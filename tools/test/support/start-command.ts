import { join } from 'node:path'
import { execa, type Options } from 'execa'
import { describe, onTestFinished } from 'vitest'
import { ROOT } from '../../src/base/cli/root.ts'
import { exhaustiveUnless } from './sizes.ts'

const SERVER_PARTS = ['part4', 'part5', 'part6', 'part7']

/** Defines a suite for each part with a server. CI runs all but the last with --full. */
export function describeServerParts(name: string, define: (part: string) => void): void {
  for (const part of SERVER_PARTS) {
    const options = exhaustiveUnless(part === SERVER_PARTS.at(-1))
    describe(`${part} ${name}`, options, () => define(part))
  }
}

type Command = readonly [file: string, ...args: string[]]

const TSX = [process.execPath, '--import', 'tsx'] as const

/** The command line of a TypeScript program. @param file relative to the repository. */
export function programCommand(file: string, ...args: readonly string[]): Command {
  return [...TSX, join(ROOT, file), ...args]
}

/** Like `programCommand`, from a cached bundle, which starts several times faster. */
export function bundledCommand(file: string, ...args: readonly string[]): Command {
  return [
    process.execPath,
    join(ROOT, 'tools/bin/bundled.js'),
    join(ROOT, file),
    ...args,
  ]
}

/** The command line of a tool. @param folder its folder in tools/src. */
export function toolCommand(folder: string, ...args: readonly string[]): Command {
  // These import a part's TypeScript as they run.
  const command = folder.startsWith('live/') ? programCommand : bundledCommand
  return command(`tools/src/${folder}/cli.ts`, ...args)
}

/** The command line of a script, which may import TypeScript. */
export function scriptCommand(source: string, ...args: readonly string[]): Command {
  return [...TSX, '--input-type=module', '-e', source, ...args]
}

/** Runs a command in the repository, until it exits or the test ends. It may fail. */
export function run(
  [file, ...args]: Command,
  options: Pick<Options, 'cwd' | 'env' | 'reject' | 'stripFinalNewline'> = {},
) {
  const child = execa(file, args, { cwd: ROOT, reject: false, ...options })
  onTestFinished(() => void child.kill())
  return child
}
