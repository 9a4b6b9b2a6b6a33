/** A disposable copy of the repository, for running a chapter's commands and edits. */
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { execa, execaNode, execaSync } from 'execa'
import { removeIfPossible } from '../../../src/base/cli/cleanup.ts'
import { applyChange } from '../../../src/base/markdown/changes.ts'

/** Far longer than any documented command takes, even on a busy machine. */
export const COMMAND_TIMEOUT_MS = 120_000

export interface CommandResult {
  readonly output: string
  readonly exitCode: number
}

/** One of the tools' entry points, and its arguments. */
export interface ProgramInvocation {
  readonly program: string
  readonly args: readonly string[]
  /** The banner that npm prints before the program starts. */
  readonly banner: string
  /** Output in a chapter's notation. Work that only its final `…` matches is left out. */
  readonly expected?: readonly string[]
}

export class ScratchRepo {
  readonly folder = realpathSync.native(mkdtempSync(join(tmpdir(), 'raft docs ')))
  private readonly originals = new Map<string, string>()
  private readonly newFiles = new Set<string>()
  private readonly topLevelNames: ReadonlySet<string>
  /** The scripts in package.json. */
  private readonly scripts: Scripts
  /** Programs that have already been run once through a real shell. */
  private readonly startedPrograms = new Set<string>()
  private warmProcess: WarmProcess | null = null

  constructor(root: string) {
    const files = listCheckout(root)
    for (const file of files) {
      // Git lists a nested repository, such as a learner's, with a final slash.
      if (!file || file.endsWith('/') || !existsSync(join(root, file))) continue
      mkdirSync(dirname(join(this.folder, file)), { recursive: true })
      copyFileSync(join(root, file), join(this.folder, file))
    }
    for (const file of files.filter((name) => name.endsWith('package.json'))) {
      const modulesDir = join(dirname(file), 'node_modules')
      if (!existsSync(join(root, modulesDir))) continue
      symlinkSync(join(root, modulesDir), join(this.folder, modulesDir), 'junction')
    }
    // Users have a git clone, and the docs use git to show and undo their edits.
    execaSync('git', ['init', '--quiet'], { cwd: this.folder, reject: false })
    this.topLevelNames = new Set(readdirSync(this.folder))
    const text = readFileSync(join(this.folder, 'package.json'), 'utf8')
    this.scripts = JSON.parse(text).scripts
  }

  /** Applies a diff that has no line numbers. It must match in exactly one place. */
  change(file: string, diff: readonly string[]): void {
    const path = join(this.folder, file)
    const source = readFileSync(path, 'utf8')
    const changed = applyChange(source, diff)
    if (changed === false)
      throw new Error(`${file} must match this in one place:\n${diff.join('\n')}`)
    if (!this.originals.has(file)) this.originals.set(file, source)
    writeFileSync(path, changed)
  }

  write(file: string, lines: readonly string[]): void {
    this.newFiles.add(file)
    writeFileSync(join(this.folder, file), `${lines.join('\n')}\n`)
  }

  undo(): void {
    for (const [file, source] of this.originals) {
      writeFileSync(join(this.folder, file), source)
    }
    this.originals.clear()
  }

  /** Removes the files from `write`, and whatever commands created at the top level. */
  clean(): void {
    for (const file of this.newFiles) rmSync(join(this.folder, file), { force: true })
    this.newFiles.clear()
    for (const name of readdirSync(this.folder)) {
      if (!this.topLevelNames.has(name))
        rmSync(join(this.folder, name), { recursive: true })
    }
  }

  /**
   * Runs one command at a time. A program's first run goes through a shell, as a user's
   * would. Later runs use `warm.ts`, which saves a second or two each.
   *
   * @param expected as in `ProgramInvocation`.
   */
  async run(command: string, expected: readonly string[] = []): Promise<CommandResult> {
    const invocation = parseInvocation(command, this.scripts)
    if (invocation && this.startedPrograms.has(invocation.program)) {
      this.warmProcess ??= new WarmProcess(this.folder)
      return this.warmProcess.run({ ...invocation, expected })
    }
    if (invocation) this.startedPrograms.add(invocation.program)
    const result = await execa('bash', ['-c', `exec 2>&1\n${command}`], {
      ...userShellOptions(this.folder),
      timeout: COMMAND_TIMEOUT_MS,
      reject: false,
    })
    // No exit code means that the command was killed or timed out.
    if (result.exitCode === undefined) throw result
    return { output: result.stdout, exitCode: result.exitCode }
  }

  async remove(): Promise<void> {
    await this.warmProcess?.end()
    removeIfPossible(this.folder)
  }
}

/** The site's timelines need a copy too, and a reader with a ZIP may have no git. */
export function listCheckout(root: string): string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard']
  const { stdout } = execaSync('git', args, { cwd: root, reject: false })
  if (stdout) return stdout.split('\0')
  const walk = (folder: string): string[] =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const path = join(folder, entry.name)
      if (entry.isFile()) return [path]
      return entry.isDirectory() && !GENERATED_FOLDER.test(entry.name) ? walk(path) : []
    })
  return walk('.')
}

const GENERATED_FOLDER = /^(\..*|node_modules|dist|timelines|data|exercises|puzzles)$/

type Scripts = Readonly<Record<string, string>>

/** Arguments that are plain words or in single quotes. */
const ARGS_PATTERN = /((?: +(?:'[^']*'|[\w./:,-]+))*) */.source
const DOTEST_LINE = new RegExp(`^\\./dotest\\.sh${ARGS_PATTERN}$`)
const NODE_LINE = new RegExp(
  `^node --import tsx (tools/src/\\w+/\\w+/cli\\.ts)${ARGS_PATTERN}$`,
)
const NPM_LINE = new RegExp(
  `^npm run( -s| --silent)? ([\\w:-]+)(?: --${ARGS_PATTERN})?$`,
)

/** @returns null for any other command, which needs a shell. */
function parseInvocation(command: string, scripts: Scripts): ProgramInvocation | null {
  const dotestMatch = DOTEST_LINE.exec(command)
  if (dotestMatch) return toInvocation('tools/src/course/dotest/cli.ts', dotestMatch[1])
  const nodeMatch = NODE_LINE.exec(command)
  if (nodeMatch) return toInvocation(nodeMatch[1], nodeMatch[2])
  const [, silent, name = '', words] = NPM_LINE.exec(command) ?? []
  const script = scripts[name] ?? ''
  const [, program] = / (tools\/src\/\w+\/\w+\/cli\.ts)$/.exec(script) ?? []
  return toInvocation(program, words, silent ? '' : `\n> ${name}\n> ${script}\n\n`)
}

function toInvocation(
  program?: string,
  words = '',
  banner = '',
): ProgramInvocation | null {
  if (program === undefined) return null
  const args = words.match(/'[^']*'|[^ ]+/g) ?? []
  return { program, args: args.map((word) => word.replaceAll("'", '')), banner }
}

/** The process of `warm.ts`, in a copy of the repository. */
export class WarmProcess {
  private readonly child: ReturnType<typeof startWarm>

  constructor(folder: string) {
    this.child = startWarm(folder)
  }

  /** Runs one command line at a time. */
  async run(invocation: ProgramInvocation): Promise<CommandResult> {
    const [result] = await Promise.all([
      this.child.getOneMessage(),
      this.child.sendMessage({ ...invocation }),
    ])
    return result as unknown as CommandResult
  }

  async end(): Promise<void> {
    this.child.kill()
    await this.child
  }
}

function startWarm(folder: string) {
  return execaNode(join(folder, 'tools/test/repo/docs/warm.ts'), {
    ...userShellOptions(folder),
    // The same V8 flags as `npm test`.
    nodeOptions: ['--no-turbo-inlining', '--single-threaded-gc', '--import', 'tsx'],
    ipc: true,
    stdio: 'inherit',
    reject: false,
  })
}

/** The working directory and environment that a user would have. */
export function userShellOptions(folder: string) {
  const env = Object.entries(process.env).filter(([name]) => isUserVariable(name))
  return {
    cwd: folder,
    env: {
      ...Object.fromEntries(env),
      NO_COLOR: '1',
      CI: 'true',
      // The chapters quote a terminal, even if this output goes to a pipe.
      RAFT_BRIEF: '1',
      // Without SHLVL, bash takes the command for a remote one and first runs ~/.bashrc.
      SHLVL: '1',
      // npm's warnings depend on its version and on the machine's .npmrc.
      npm_config_loglevel: 'error',
    },
    extendEnv: false,
  } as const
}

/** Excludes the variables that the test runner sets. */
function isUserVariable(name: string): boolean {
  return !/^(RAFT_|VITEST|NODE_ENV$|NODE_OPTIONS$|TEST$|FORCE_COLOR$|npm_)/.test(name)
}
