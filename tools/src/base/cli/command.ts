import { basename } from 'node:path'
import { Command, InvalidArgumentError, type ParseOptionsResult } from 'commander'
import manifest from '../../../../package.json' with { type: 'json' }
import type { InputLimits } from './files/input-limits.ts'
import { describeLostOptions, isNpmScript } from './npm-options.ts'
import { describeIntegerRange, parseInteger } from './numbers.ts'
import { markScreen, printError } from './terminal/print.ts'
import { unbroken } from './terminal/wrap.ts'

/**
 * How the user invokes this program: its own name if it is installed as a command, and
 * otherwise `repoCommand`.
 */
export function invocationName(repoCommand: string): string {
  const name = basename(process.argv[1] ?? '', '.js')
  return name.startsWith('raft-') ? name : repoCommand
}

/** Warns about options that npm kept, before their absence can cause an error. */
class Program extends Command {
  override parseOptions(args: string[]): ParseOptionsResult {
    const { argv, env } = process
    const warning =
      isNpmScript(argv[1] ?? '', env) && describeLostOptions(this, args, env)
    if (warning) {
      const hasScrolledOff = markScreen()
      printError(warning)
      process.once('exit', () => {
        if (hasScrolledOff(1)) printError(`\n${warning}`)
      })
    }
    return super.parseOptions(args)
  }
}

/**
 * Creates a Commander program that throws instead of exiting. Parse it inside `runMain`.
 */
export function createProgram(name: string): Command {
  const program = new Program(name).version(manifest.version, '--version')
  return program.exitOverride().configureOutput({
    outputError: (text) => {
      const advice = unbroken(`(see ${name} --help)`)
      printError(`${text.trim().replaceAll('\n', ' ')} ${advice}`)
    },
  })
}

/** Returns a parser for an integer option of at least `min`. */
export function integerOption(min: number): (text: string) => number {
  return (text) => {
    const value = parseInteger(text, min)
    if (value !== null) return value
    throw new InvalidArgumentError(`It must be ${describeIntegerRange(min)}.`)
  }
}

/** Adds --max-events and --max-bytes, which parse into the fields of InputLimits. */
export function withLimitOptions(command: Command, defaults: InputLimits): Command {
  const { maxEvents, maxBytes } = defaults
  return command
    .option('--max-events <n>', 'event or line limit per file', parseLimit, maxEvents)
    .option('--max-bytes <n>', 'uncompressed size limit per file', parseLimit, maxBytes)
}

export function parseLimit(text: string): number {
  const limit = Number(text)
  if (Number.isSafeInteger(limit) && limit > 0) return limit
  throw new InvalidArgumentError('It must be a positive integer, such as 5000 or 4e9.')
}
