/**
 * npm keeps any option that comes before `--`, and tells a script only through its
 * `npm_config_*` variables. An .npmrc sets those too, so we can warn but mustn't obey them.
 */
import type { Command, Option } from 'commander'
import { isWindows, quoteArgument, slashed } from './platform.ts'
import { unbroken } from './terminal/wrap.ts'

interface LostOption {
  readonly option: Option
  /** `--seeds=5` gives `5`. `--seeds 5` gives `true`, and leaves 5 among the arguments. */
  readonly value: string
}

/** Other programs inherit the variables, such as those that a user's own script starts. */
export function isNpmScript(file: string, env: NodeJS.ProcessEnv): boolean {
  const words = env.npm_lifecycle_script?.split(' ') ?? []
  return words.some((word) => word.endsWith('.ts') && slashed(file).endsWith(`/${word}`))
}

/** @returns a warning with the right command, or null if npm kept none of our options. */
export function describeLostOptions(
  program: Command,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): string | null {
  const subcommand = program.commands.find((each) => each.name() === args[0])
  const lost = (subcommand ?? program).options.flatMap((option) => {
    const value = npmValue(option, env)
    const isGiven = args.some((arg) => flagsOf(option).includes(arg.replace(/=.*/s, '')))
    return value === undefined || isGiven ? [] : { option, value }
  })
  if (lost.length === 0) return null
  const script = program.name().startsWith('npm run ')
    ? program.name()
    : `npm run ${env.npm_lifecycle_event} --`
  const words = restoreArguments(args.slice(subcommand ? 1 : 0), lost) ?? [
    '…',
    ...lost.map(({ option }) => option.flags.replace(/^-\w, /, '')),
  ]
  // In PowerShell, plain `npm` may drop the `--`.
  const start = isWindows() ? script.replace('npm', 'npm.cmd') : script
  const command = [start, subcommand?.name() ?? [], words].flat().join(' ')
  const names = lost.map(({ option }) => option.long).join(', ')
  return (
    `warning: npm did not pass ${names} to this command. Put -- before the arguments:\n` +
    `  ${unbroken(command)}`
  )
}

function flagsOf({ long, short }: Option): string[] {
  return [long, short].filter((flag) => flag !== undefined)
}

function npmValue(option: Option, env: NodeJS.ProcessEnv): string | undefined {
  // npm reads this one as its own short options, among them -l and -a.
  if (option.long === '--class' && env.npm_config_long && env.npm_config_all)
    return 'true'
  const isOff = (value: string) => value === '' || value === 'false'
  return flagsOf(option)
    .map((flag) => flag.replace(/^--?(no-)?/, '').replaceAll('-', '_'))
    .map((name) => env[`npm_config_${name}`])
    .find((value) => value !== undefined && isOff(value) === option.negate)
}

/** @returns null if it's unclear which argument was an option's value. */
function restoreArguments(
  args: readonly string[],
  lost: readonly LostOption[],
): string[] | null {
  const words = [...args]
  const options: string[] = []
  for (const { option, value } of lost) {
    options.push(`--${option.name()}`)
    if (!option.required) continue
    if (value !== 'true') {
      options.push(value)
      continue
    }
    const found = findValue(option, words)
    if (found === undefined) return null
    options.push(...words.splice(words.indexOf(found), 1))
  }
  return [...words, ...options].map(quoteArgument)
}

/** If several arguments could be the value, a part is taken to be the command's own. */
function findValue(option: Option, args: readonly string[]): string | undefined {
  const valid = args.filter((arg) => !arg.startsWith('-') && accepts(option, arg))
  const except = (pattern: RegExp) => valid.filter((arg) => !pattern.test(arg))
  const choices = [valid, except(/^part\d+\W?$/), except(/\bpart\d+\W?$/)]
  return choices.find(({ length }) => length === 1)?.[0]
}

function accepts(option: Option, text: string): boolean {
  try {
    option.parseArg?.(text, structuredClone(option.defaultValue))
    return true
  } catch {
    return false
  }
}
