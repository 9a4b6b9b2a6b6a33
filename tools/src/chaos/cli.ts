/** Breaks a cluster of real processes at random, and checks its clients' answers. */
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { InvalidArgumentError, Option } from 'commander'
import { program, wholeNumber } from '../cli/command.ts'
import { temporaryFolder } from '../cli/ending.ts'
import { exitCodeOf, UsageError } from '../cli/exit.ts'
import { complain } from '../cli/print.ts'
import { type ShardOptions, withShards } from '../cli/shard.ts'
import { Namespaces } from '../processes/namespaces.ts'
import { folderWithin, runWithin, whyNone } from '../processes/own-namespaces.ts'
import { checkPorts, parsePort } from '../processes/port-options.ts'
import { programOf, programWith } from '../processes/program.ts'
import type { ChaosOptions } from './chaos.ts'
import { keepSeen, merge, shareOfMinutes } from './shares.ts'

interface Options extends ChaosOptions, ShardOptions {
  readonly outDir: string
  readonly network?: 'namespaces' | 'relays'
}

const HELP = `
Servers are killed (kill -9) and started again, one or all; they stand still (SIGSTOP), are
cut off, or cannot send to the others; single links are cut one way, or slow; a partition
divides the cluster; snapshots are taken; where the cluster itself can change, servers join
and leave, and leaders hand over. For root on Linux, with iproute2 and nftables, each server
has a network namespace: then cables are pulled, packets get lost one way, links become
slow, disks are full, and with libfaketime clocks jump. Meanwhile clients are busy. A round
is some 20 seconds of that; then all is repaired, everything is read once more, all servers
must have the same data, and there must be an order of the operations that explains every
answer. A seed decides the faults and the operations, but real processes never do the same
twice.

What kill -9 cannot show is an answer that was given before the disk had it: what a process
has written survives it. For that, the laboratory has power failures: npm run explore.

Examples:
  npm run chaos -- part5
  npm run chaos -- part5 --minutes 5 --seed 7
  npm run chaos -- part5 --mistake sessions-at-the-leader
  npm run chaos -- part6 --network relays     as without root
  npm run chaos -- --minutes 60 --shard 2/8 --out 2.json      an eighth, on the second machine
  npm run chaos -- --merge *.json             the results of all machines

Exit codes:
  0  what the clients saw can be explained
  1  it cannot, a server ended by itself, or nothing was done, or servers did not agree,
     though nothing was broken
  2  the command line is wrong, a port is in use, or the platform is unsupported
  3  unknown: the check took too long`

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const chaos = program('npm run chaos --')
    .description('Breaks a cluster of real processes, and checks its clients’ answers.')
    .argument('[part]', 'a part that has a service (default: the last one)')
    .option('--minutes <n>', 'how long', minutes, 1)
    .option('--seed <n>', 'decides the faults and the operations', wholeNumber(0), 1)
    .option('--servers <n>', 'how many', wholeNumber(1), 3)
    .option('--clients <n>', 'number of busy clients', wholeNumber(1), 6)
    .option('--election-timeout <min-max>', 'in ms: raise it on a busy machine', range)
    .addOption(
      new Option('--network <kind>', 'the network between the servers')
        .choices(['namespaces', 'relays'])
        .default(undefined, 'namespaces if possible'),
    )
    .option('--raft-port <port>', 'Raft port of server 0; server N adds N', parsePort)
    .option('--http-port <port>', 'HTTP port of server 0; server N adds N', parsePort)
    .option('--mistake <name>', 'run servers with a mistake of the gallery')
    .option('--out-dir <folder>', 'where failures are saved', 'timelines/chaos')
    .option('--no-open', 'do not open the results in a browser')
    .option('--json', 'print a line of JSON for each round', false)
    .addHelpText('after', HELP)
  const others = ['minutes', 'seed', 'servers', 'clients', 'network', 'mistake']
  const command = withShards(chaos, others).parse()
  const asked = command.opts<Options>()
  if (asked.merge) return merge(asked.merge, asked.json)
  const part = programOf(command.args[0])
  const options = shareOfMinutes(asked)
  const within = folderWithin()
  if (within === null) await checkPorts(options, options.servers)
  if (within === null && mayRunWithin(options)) return runWithin()
  const folder = join(options.outDir, `${part.part}-seed-${options.seed}`)
  const chosen = options.mistake
    ? programWith(options.mistake, part, within ?? temporaryFolder('raft-chaos-'))
    : part
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const ids = Array.from({ length: options.servers }, (_, id) => id)
  const namespaces = within === null ? null : new Namespaces(ids)
  if (namespaces?.hasClocks === false) {
    complain('No clock jumps: libfaketime is not installed (Debian’s package faketime).')
  }
  // A browser started from within the namespaces would end with the command.
  const how = within === null ? options : { ...options, open: false }
  // The process that only starts this program again within namespaces needs none of it.
  const { Chaos } = await import('./chaos.ts')
  const all = new Chaos(chosen, folder, how, namespaces)
  const exitCode = await all.run()
  const { seed } = options
  await keepSeen(part.part, asked, { seed, rows: all.rows, exitCode })
  return exitCode
}

/** Whether namespaces can be used. @throws UsageError if they must be but cannot. */
function mayRunWithin({ network }: Options): boolean {
  if (network === 'relays') return false
  const why = whyNone()
  if (why === null) return true
  if (network) throw new UsageError(`namespaces are not available: ${why}`)
  complain(`The servers use relays, not network namespaces: ${why}.`)
  return false
}

function range(text: string): string {
  const [, from, to] = /^(\d{1,6})-(\d{1,6})$/.exec(text) ?? []
  if (Number(from) <= Number(to)) return text
  throw new InvalidArgumentError('It must be two numbers of milliseconds, like 150-300.')
}

function minutes(text: string): number {
  const value = Number(text)
  if (text !== '' && value > 0 && value <= 24 * 60) return value
  throw new InvalidArgumentError('It must be a number of minutes, above 0, up to a day.')
}
