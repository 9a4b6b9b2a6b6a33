/** Lists a checkout's npm scripts, executables, subcommands and flags. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import { runHere } from '../run-here.ts'
import { itemsOf, type Surface } from './surface.ts'

export const SERVER_PARTS = ['part4', 'part5', 'part6', 'part7']

/** Each release has at least one of the two entry points. */
export function entryPoint(root: string, part: string): string {
  const file = join(root, part, 'src/operation/main.ts')
  return existsSync(file) ? file : join(root, part, 'src/main.ts')
}

export async function commandSurface(root: string): Promise<Surface> {
  const read = (file: string) => readFileSync(join(root, file), 'utf8')
  const { scripts, bin } = JSON.parse(read('package.json'))
  const items = [
    ...itemsOf('npm run', Object.keys(scripts)),
    ...itemsOf('bin', Object.keys(bin ?? {})),
    ...itemsOf('tools bin', Object.keys(JSON.parse(read('tools/package.json')).bin)),
    ...(await inspectCli('dotest.sh', join(root, 'tools/src/dotest/cli.ts'))),
    ...(await inspectCli('excerpts', join(root, 'scripts/docs/excerpts.ts'))),
  ]
  for (const part of SERVER_PARTS)
    items.push(...(await inspectCli(part, entryPoint(root, part))))
  for (const [name, script] of Object.entries<string>(scripts)) {
    const [, file, verb] = / (tools\/\S+\.ts)(?: (\w+))?$/.exec(script) ?? []
    // A script without a command line would ignore --help and do its work.
    if (!file || !/\/(command|options)\.ts'/.test(read(file))) continue
    // Without a first argument, bench lists the benchmarks instead of its flags.
    const firstArg = name === 'bench' ? '--json' : verb
    items.push(...(await inspectCli(name, join(root, file), firstArg ? [firstArg] : [])))
  }
  return items
}

/** Inspects the parser instead of its help text, so that hidden aliases count. */
async function inspectCli(
  name: string,
  file: string,
  args: readonly string[] = [],
): Promise<Surface> {
  const { helpInformation } = Command.prototype
  let items: Surface = []
  Command.prototype.helpInformation = function () {
    items = flagsOf(name, this)
    return ''
  }
  try {
    await runHere(file, ...args, '--help')
  } finally {
    Command.prototype.helpInformation = helpInformation
  }
  return items
}

function flagsOf(owner: string, { options, commands }: Command): Surface {
  const flags = options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat())
  const nested = commands.flatMap((command) =>
    [command.name(), ...command.aliases()].flatMap((verb) => [
      `${owner}: ${verb}`,
      ...flagsOf(`${owner} ${verb}`, command),
    ]),
  )
  return [...itemsOf(owner, flags), ...nested]
}
