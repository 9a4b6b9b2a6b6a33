/** Generates docs/cli.md from each command's --help. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Command } from 'commander'
import { createProgram } from '../../tools/src/base/cli/command.ts'
import { runMain, UsageError } from '../../tools/src/base/cli/exit.ts'
import { writeFilesAtomic } from '../../tools/src/base/cli/files/atomic-write.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { printError } from '../../tools/src/base/cli/terminal/print.ts'
import { headingAnchor } from '../../tools/src/base/markdown/anchor.ts'
import { runHere } from '../../tools/test/support/run-here.ts'

const PAGE_PATH = 'docs/cli.md'

const INTRODUCTION = `# CLI reference

This page shows the \`--help\` output of every command. Run the commands from the root of the repository.
With \`npm run\`, put \`--\` before the arguments, as in \`npm run diff -- part1 part2\`.
The TLS options are listed once, under [\`serve\`](#${headingAnchor('./raft.sh part7 serve')}).

The page is generated: to change it, edit the command's help text and run \`npm run docs:cli\`.`

/** Nearly every subcommand of raft.sh has these, so the page lists them once. */
const TLS_FLAGS = ['--tls-ca', '--tls-cert', '--tls-key', '--token-file']

interface Tool {
  readonly name: string
  readonly file: string
}

interface Help {
  readonly text: string
  readonly subcommands: readonly string[]
}

process.exitCode = await runMain(async () => {
  const { check } = createProgram('npm run docs:cli --')
    .description(`Generates ${PAGE_PATH} from each command's --help.`)
    .option('--check', 'write nothing, and exit with 1 if the page is out of date')
    .parse()
    .opts<{ check?: true }>()
  const page = await renderPage()
  if (!check) writeFilesAtomic([[join(ROOT, PAGE_PATH), page]])
  if (existsSync(join(ROOT, PAGE_PATH)) && readRepoFile(PAGE_PATH) === page) return 0
  printError(`${PAGE_PATH} is out of date; run npm run docs:cli`)
  return 1
})

async function renderPage(): Promise<string> {
  const scripts = Object.entries<string>(
    JSON.parse(readRepoFile('package.json')).scripts,
  )
  const tools: Tool[] = [
    { name: './dotest.sh', file: 'tools/src/course/dotest/cli.ts' },
    { name: './raft.sh part7', file: 'server/bin/part7.ts' },
  ]
  const otherRows: string[] = []
  for (const [name, script] of scripts.sort(([a], [b]) => (a < b ? -1 : 1))) {
    const file = / (\S+\.ts)$/.exec(script)?.[1]
    if (file && hasHelp(file)) tools.push({ name: `npm run ${name}`, file })
    else {
      const command = script
        .replace(/^node scripts\/run\.cjs (&& |--unix )?/, '')
        .replaceAll('|', '\\|')
      otherRows.push(`| \`npm run ${name}\` | \`${command}\` |`)
    }
  }
  const sections: string[] = []
  for (const tool of tools) sections.push(...(await renderTool(tool)))
  return `${[
    INTRODUCTION,
    tools.map(({ name }) => `- [\`${name}\`](#${headingAnchor(name)})`).join('\n'),
    ...sections,
    '## Other scripts',
    'These scripts are shortcuts, or are for maintaining the repository.',
    ['| Script | Runs |', '|---|---|', ...otherRows].join('\n'),
  ].join('\n\n')}\n`
}

/**
 * A script without a parser would ignore --help and do its work, and one in scripts/ may
 * not run when it is imported.
 */
function hasHelp(file: string): boolean {
  return file.startsWith('tools/') && /\/(command|options)\.ts'/.test(readRepoFile(file))
}

async function renderTool({ name, file }: Tool): Promise<string[]> {
  const { text, subcommands } = await readHelp(file)
  const blocks = [`## \`${name}\``, fenced(text)]
  for (const subcommand of subcommands) {
    const separator = name.startsWith('npm') ? ' -- ' : ' '
    const help = await readHelp(file, subcommand)
    blocks.push(`### \`${name}${separator}${subcommand}\``, fenced(help.text))
  }
  return blocks
}

/** Uses a fixed width, so that the page doesn't depend on the terminal. */
async function readHelp(file: string, ...args: string[]): Promise<Help> {
  const { helpInformation } = Command.prototype
  let subcommands: string[] = []
  Command.prototype.helpInformation = function (context) {
    const visible = this.createHelp().visibleCommands(this)
    subcommands = visible
      .map((subcommand) => subcommand.name())
      .filter((name) => name !== 'help')
    const tlsOptions = this.options.filter(({ long = '' }) => TLS_FLAGS.includes(long))
    if (tlsOptions.length === TLS_FLAGS.length) {
      const isListedHere = this.name() === 'serve'
      for (const option of tlsOptions)
        option.helpGroup('TLS options:').hideHelp(!isListedHere)
      this.usage(this.usage().replace('[options]', '[options] [TLS options]'))
    }
    this.configureOutput({ getOutHelpWidth: () => 80, getOutHasColors: () => false })
    return helpInformation.call(this, context)
  }
  try {
    const { stdout, stderr, exitCode } = await runHere(file, ...args, '--help')
    if (exitCode !== 0) throw new UsageError(`${file} --help failed: ${stderr}`)
    return { text: stdout.replaceAll(`${ROOT}/`, '').trim(), subcommands }
  } finally {
    Command.prototype.helpInformation = helpInformation
  }
}

function fenced(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\``
}

function readRepoFile(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8')
}
