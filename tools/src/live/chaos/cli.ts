/** Jepsen-style testing: injects faults into real servers and checks linearizability. */

import { join } from 'node:path'
import { InvalidArgumentError, Option } from 'commander'
import { createTempDir } from '../../base/cli/cleanup.ts'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { type ShardOptions, withShardOptions } from '../../base/cli/shard.ts'
import { printError } from '../../base/cli/terminal/print.ts'
import { Namespaces } from '../processes/namespaces.ts'
import { checkPorts, parsePort } from '../processes/port-options.ts'
import { findServerProgram, programWithBug } from '../processes/program.ts'
import { electionTimeoutOption } from '../processes/timeout-option.ts'
import {
  namespaceTempDir,
  rerunInNamespaces,
  whyNoNamespaces,
} from '../processes/unshare.ts'
import type { ChaosOptions } from './chaos.ts'
import { createNumberedFolder } from './output.ts'
import { mergeShardResults, optionsForShard, saveShardResult } from './shards.ts'

interface Options extends ChaosOptions, ShardOptions {
  readonly outDir: string
  readonly network?: 'namespaces' | 'relays'
}

const HELP = `
Clients send random operations while faults are injected: kill -9 and restart of
one or all servers, pauses (SIGSTOP), isolation, one-way partitions, slow links,
partitions and forced snapshots. Parts with membership changes also get joins,
removals and leadership transfers. As root on Linux, with iproute2 and nftables,
each server runs in a network namespace, which adds network outages, throttling,
full disks, and lost, delayed, duplicated and reordered packets, plus clock
jumps if libfaketime is installed.

After each round of about 20 seconds, the cluster is healed and every key is
read. All servers must then have the same data, and the history must be
linearizable. The seed fixes the faults and operations, but real processes never
run the same way twice. If round N fails, round-N-faults.ndjson lists each
fault's "kind" and "description".

kill -9 cannot expose a missing fsync, because written data survives in the page
cache. The simulator's power failures can: see npm run explore.

Examples:
  npm run chaos -- part5
  npm run chaos -- exercises/part5         test your own code
  npm run chaos -- part5 --minutes 5 --seed 7
  npm run chaos -- part5 --mistake sessions-at-the-leader
  npm run chaos -- part6 --network relays  use the network that needs no root
  npm run chaos -- --minutes 60 --shard 2/8 --out 2.json
                                           run the second of 8 shards
  npm run chaos -- --merge *.json          combine the results of all shards

Exit codes:
  0  the history is linearizable
  1  it is not, a server exited unexpectedly, your code threw, or the healed
     cluster made no progress or did not converge
  2  invalid command line, port in use, or unsupported platform
  3  unknown: the linearizability check hit its limit`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const baseCommand = createProgram('npm run chaos --')
    .description('Injects faults into a real cluster and checks linearizability.')
    .argument('[part]', 'part4 or later, or an exercise (default: the last part)')
    .option('--minutes <n>', 'how long to run', parseMinutes, 1)
    .option('--seed <n>', 'seed for the faults and the operations', integerOption(0), 1)
    .option('--servers <n>', 'number of servers', integerOption(1), 3)
    .option('--clients <n>', 'number of concurrent clients', integerOption(1), 6)
    .addOption(electionTimeoutOption())
    .addOption(
      new Option('--network <kind>', 'how the servers are connected')
        .choices(['namespaces', 'relays'])
        .default(undefined, 'namespaces if possible'),
    )
    .option('--raft-port <port>', 'Raft port of server 0; server N adds N', parsePort)
    .option('--http-port <port>', 'HTTP port of server 0; server N adds N', parsePort)
    .option('--mistake <name>', 'run the servers with a bug from the gallery')
    .option('--out-dir <folder>', 'where failures are saved', 'timelines/chaos')
    .option('--no-open', 'do not open the results in a browser')
    .option('--json', 'print a line of JSON for each round', false)
    .addHelpText('after', HELP)
  const runFlags = ['minutes', 'seed', 'servers', 'clients', 'network', 'mistake']
  const command = withShardOptions(baseCommand, runFlags).parse()
  const cliOptions = command.opts<Options>()
  if (cliOptions.merge) return mergeShardResults(cliOptions.merge, cliOptions.json)
  const part = findServerProgram(command.args[0])
  const options = optionsForShard(cliOptions)
  const sandboxDir = namespaceTempDir()
  if (sandboxDir === null) await checkPorts(options, options.servers)
  if (sandboxDir === null && shouldUseNamespaces(options)) return rerunInNamespaces()
  const serverProgram = options.mistake
    ? programWithBug(options.mistake, part, sandboxDir ?? createTempDir('raft-chaos-'))
    : part
  const name = join(options.outDir, `${part.part}-seed-${options.seed}`)
  // An earlier failure may never happen again, so keep it.
  const failureDir = createNumberedFolder((n) => (n === 1 ? name : `${name}-run-${n}`))
  const ids = Array.from({ length: options.servers }, (_, id) => id)
  const namespaces = sandboxDir === null ? null : new Namespaces(ids)
  if (namespaces?.hasClocks === false) {
    printError(
      'Skipping clock jumps: libfaketime is not installed (Debian package: faketime).',
    )
  }
  // A browser launched inside the namespaces would be killed when we exit.
  const runOptions = sandboxDir === null ? options : { ...options, open: false }
  // Loaded lazily: the outer process only re-executes itself in namespaces.
  const { ChaosRun } = await import('./chaos.ts')
  const chaosRun = new ChaosRun(serverProgram, failureDir, runOptions, namespaces)
  const exitCode = await chaosRun.run()
  const { seed } = options
  await saveShardResult(part.part, cliOptions, { seed, rows: chaosRun.rows, exitCode })
  return exitCode
}

/** @throws UsageError if namespaces were requested but are unavailable. */
function shouldUseNamespaces({ network }: Options): boolean {
  if (network === 'relays') return false
  const reason = whyNoNamespaces()
  if (reason === null) return true
  if (network) throw new UsageError(`namespaces are not available: ${reason}`)
  printError(`Using relays because network namespaces are unavailable: ${reason}.`)
  return false
}

function parseMinutes(text: string): number {
  const value = Number(text)
  if (text !== '' && value > 0 && value <= 24 * 60) return value
  throw new InvalidArgumentError('It must be greater than 0 and at most 1440 (a day).')
}
