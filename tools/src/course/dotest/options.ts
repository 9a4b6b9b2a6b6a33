import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import {
  dotestCommand,
  quoteTestName,
  relativePath,
  slashed,
  unquotePattern,
} from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { resolvePart } from '../../base/parts/find.ts'
import { readSettings, type Settings } from '../../sim/harness/settings.ts'
import {
  type InspectorAddress,
  parseAddress,
  withDefaultAddress,
} from './debug/address.ts'

/** The argument FILE:LINE, with which an editor passes the position of its cursor. */
export interface Cursor {
  /** Relative to the part. */
  readonly file: string
  readonly line: number
  /** Whether the user chose a seed, which overrides a remembered one. */
  readonly hasSeed: boolean
}

export interface DotestOptions {
  readonly part: string
  /** Empty for all tests. */
  readonly pattern: string
  /** Before the first run, `resolveCursor` turns this into `names` and `isRepeat`. */
  readonly cursor?: Cursor | undefined
  /** Selects exactly these tests, in place of the pattern. */
  readonly names?: readonly string[]
  /** Whether this is the run that the folder already remembers. */
  readonly isRepeat?: boolean
  readonly seed: number
  /** Tries seeds 1 to `seeds`, until one fails. */
  readonly seeds: number | null
  readonly network: Settings['network']
  /** Shows every event and field of the test log. */
  readonly verbose: boolean
  readonly open: boolean
  /** Leaves out the tests that are tagged slow. */
  readonly quick?: boolean | undefined
  /** Runs the test again whenever a file of the part is saved. */
  readonly watch: boolean | undefined
  /** Waits for a debugger on this address before the test starts. */
  readonly inspect: InspectorAddress | undefined
}

/** An argument that was meant as a part, even if there is no such part. */
const PART_LIKE = /(^|\/)part\d\S*$/

/** A stack trace adds a column. */
const FILE_AND_LINE = /^(.+?):(\d+)(?::\d+)?$/

const EXAMPLE = dotestCommand(`part1 ${quoteTestName('comes back')}`)

const HELP = `
The pattern is a full test name, or a case-insensitive substring or regular
expression. The test names of the Go original work too, such as
TestElectionBasic (see docs/go.md). Every matching test runs and prints its
servers' events. Without a pattern, the part's quick tests run with logging off,
single-server tests first, and one failure is shown in full. If they pass, the
slow tests follow. A pipe or file also gets a PASS line for each test.

FILE:LINE, in place of the part and the pattern, runs the test at that line, or
the tests of a loop. Anywhere else, such as in raft.ts, it repeats that folder's
last test and seed, which a failed grade also sets.

Each line shows what changed. Heartbeats are folded into a count, and so is
routine replication from part 4 on. Past 400 lines, only the start and the end
are printed, along with your own log lines and the events before a failure. With
a pattern, a shell pipe gets every event except heartbeats.

Test logs and timelines are written to timelines/<part>/<seed>/. A single-server
test's timeline is only linked, and not opened.

With --watch, the test reruns whenever you save a file in the part, until you
press Ctrl-C. The open timeline reloads and keeps your selected event. Watch
mode runs one test with one seed, so the pattern must match a single test and
--seeds is not allowed. With --network grpc, every run happens in real time.

With --inspect-brk, one test waits for a debugger, pauses before it starts, and
never times out. Port 0 picks a free port. It needs virtual time and a single
run, so it can't be combined with --network grpc, --seeds or --watch. See
docs/debugging.md.

Examples:
  ${dotestCommand('part1 --quick')}                      the quick tests of part 1
  ${EXAMPLE}                 one test, and its timeline
  ${dotestCommand('part1/test/election.test.ts:20')}     the test at that line
  ${EXAMPLE} --watch         rerun on every save
  ${EXAMPLE} --verbose       with every event and field
  ${EXAMPLE} --seed 7        with a different seed
  ${EXAMPLE} --seeds 1000    search for a failing seed
  ${EXAMPLE} --network grpc  in real time, over real sockets
  ${EXAMPLE} --inspect-brk   step through it in a debugger

Environment (or pass a RAFT_ variable as an argument, before the part):
  RAFT_UNRELIABLE_RPC=1         drop 10% of RPCs and delay another 10%
  RAFT_FORCE_MORE_REELECTION=1  use the minimum for a third of election timeouts
  RAFT_SEED, RAFT_NETWORK       defaults for --seed and --network
  RAFT_BRIEF=1                  give a pipe the same short output as a terminal
  NO_COLOR=1                    disable colors

Exit codes:
  0  the tests passed
  1  a test failed
  2  unknown part, test or option, no test to repeat, or a busy debugger port`

/** Exits the process after a usage error or --help. */
export function parseDotestOptions(
  argv: readonly string[],
  parts: readonly string[],
): DotestOptions {
  const command: Command = createCommand(parts)
  command.parse(withDefaultAddress(argv))
  const options = command.opts<{
    seed?: number
    seeds?: number
    network?: Settings['network']
    verbose: boolean
    open: boolean
    quick?: boolean
    watch?: boolean
    inspectBrk?: InspectorAddress
  }>()
  const settings = settingsOrError(command)
  const hasSeed = (options.seed ?? options.seeds ?? settings.seed) !== null
  const target = parseCursor(command, parts, hasSeed) ?? parsePattern(command, parts)
  const network = options.network ?? settings.network
  if (options.seeds !== undefined && network === 'grpc') {
    command.error(
      'error: --seeds needs virtual time, which makes runs deterministic; ' +
        'remove either --seeds or --network grpc',
    )
  }
  if (options.inspectBrk && network === 'grpc') {
    command.error(
      'error: --inspect-brk needs virtual time: over gRPC, every pause would cause ' +
        'election timeouts; use --network simulated',
    )
  }
  return {
    ...target,
    seed: options.seed ?? settings.seed ?? 1,
    seeds: options.seeds ?? null,
    network,
    verbose: options.verbose,
    open: options.open,
    quick: options.quick,
    watch: options.watch,
    inspect: options.inspectBrk,
  }
}

type Target = Pick<DotestOptions, 'part' | 'pattern' | 'cursor'>

function parseCursor(
  command: Command,
  parts: readonly string[],
  hasSeed: boolean,
): Target | null {
  const [, given, line] = FILE_AND_LINE.exec(command.args[0] ?? '') ?? []
  if (!given) return null
  const path = [given, given.replaceAll('\\', '/')]
    .flatMap((each) => [resolve(each), resolve(ROOT, each)])
    .find((each) => existsSync(each) && statSync(each).isFile())
  // Inside a part, it may be a pattern, such as "localhost:7000".
  if (!path && !given.endsWith('.ts') && enclosingPart(process.cwd(), parts)) return null
  if (!path) command.error(`error: there is no file "${given}"; check its path`)
  if (command.args.length > 1)
    command.error('error: FILE:LINE selects the test, so leave out the pattern')
  // VS Code spells a Windows drive in lower case, which only the native call corrects.
  for (const spelling of [realpathSync.native(path), path]) {
    const part = enclosingPart(dirname(spelling), parts)
    if (!part) continue
    const file = relativePath(join(ROOT, part), spelling)
    const cursor = { file, line: Number(line), hasSeed }
    return { part, pattern: `${basename(file)}:${line}`, cursor }
  }
  command.error(
    `error: ${basename(path)} is not in a part or an exercise; ` +
      'put the cursor in a test, such as one in part1/test/election.test.ts',
  )
}

function parsePattern(command: Command, parts: readonly string[]): Target {
  const [part, ...words] = withPart(command, parts)
  return { part, pattern: unquotePattern(words.join(' ')) }
}

/** The arguments, starting with the part. It defaults to the one that the user is in. */
function withPart(command: Command, parts: readonly string[]): [string, ...string[]] {
  const [first = '', ...rest] = command.args
  // Replay commands give a path from the top of the repository.
  const named =
    first && (resolvePart(first, parts) ?? resolvePart(resolve(ROOT, first), parts))
  if (named) return [named, ...rest]
  const current = enclosingPart(process.cwd(), parts)
  if (current && !PART_LIKE.test(slashed(first))) return [current, ...command.args]
  if (!first) command.error("error: missing required argument 'part'")
  command.error(`error: there is no part "${first}"; there are ${parts.join(', ')}`)
}

function enclosingPart(folder: string, parts: readonly string[]): string | null {
  if (folder === dirname(folder)) return null
  return resolvePart(folder, parts) ?? enclosingPart(dirname(folder), parts)
}

function createCommand(parts: readonly string[]): Command {
  const seed = new Option('--seed <n>', 'the random seed for the run (default: 1)')
  const seeds = new Option(
    '--seeds <n>',
    'try seeds 1 to n, and replay the first failure',
  )
  const network = new Option(
    '--network <kind>',
    'simulated in virtual time, or gRPC in real time',
  )
  const watch = new Option('--watch', 'run again when a file of the part is saved')
  const inspect = new Option(
    '--inspect-brk [[host:]port]',
    'wait for a debugger (default: 127.0.0.1:9229)',
  )
  return createProgram(dotestCommand())
    .description(
      "Runs a part's tests, prints the servers' events, and opens the timeline.",
    )
    .argument('[part]', `${parts.join(', ')}; optional inside a part or an exercise`)
    .argument('[pattern...]', 'a test name, substring or regular expression')
    .addOption(seed.argParser(integerOption(0)))
    .addOption(seeds.argParser(integerOption(1)).conflicts('seed'))
    .addOption(network.choices(['simulated', 'grpc']))
    .addOption(watch.conflicts('seeds'))
    .addOption(inspect.argParser(parseAddress).conflicts(['seeds', 'watch']))
    .option('--quick', 'leave out the slow tests')
    .option('-v, --verbose', 'show every event and field, however many', false)
    .option('--no-open', 'do not open the timeline in the browser')
    .addHelpText('after', HELP)
}

function settingsOrError(command: Command): Settings {
  try {
    return readSettings(process.env)
  } catch (error) {
    command.error(`error: ${(error as Error).message}`)
  }
}
