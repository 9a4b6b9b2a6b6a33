/** The CLI's entry point. It runs a server of this part, or sends requests to one. */
import { isUtf8 } from 'node:buffer'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { Command } from 'commander'
import type { Changed, KeyValueClient, ReadOptions } from '../client.ts'
import type { Condition } from '../kv.ts'
import { type Asking, askOne, changesAt, lineOf, parsed, withClient } from './ask.ts'
import { EXIT_NOT_DONE, EXIT_USAGE, exitCodeFor, UsageError } from './errors.ts'
import { areNear, parseMembers } from './members.ts'
import {
  addresses,
  all,
  LOCAL_CLUSTER,
  LOCAL_SERVERS,
  range,
  seconds,
  wholeNumber,
} from './options.ts'
import { inLine, say, warn } from './print.ts'
import type { Change } from './status.ts'

/** Taken from this file's path, which includes the part even when compiled. */
const PART = /part\d+(?!.*part\d)/.exec(import.meta.dirname)?.[0] ?? ''

const HELP = `
Examples:
  ./raft.sh ${PART} serve --id 0              start server 0 of 3 (repeat for 1 and 2)
  ./raft.sh ${PART} put color blue
  ./raft.sh ${PART} get color --server 127.0.0.1:8001
  ./raft.sh ${PART} put color green --if-version 3
  curl -L -X PUT -d blue http://127.0.0.1:8000/kv/color

Put IPv6 addresses in brackets: [::1]:8000.

Exit codes:
  0  done
  1  not done: the operation was definitely not executed, its condition failed, or the
     key does not exist
  2  invalid command line
  3  unknown: the operation may have been executed, or may be executed later`

interface Changing extends Asking {
  readonly ifVersion?: number
  readonly ifAbsent?: true
}

interface Serving {
  readonly id: number
  readonly cluster: string
  readonly data?: string
  readonly timeout: number
  readonly electionTimeout?: readonly [number, number]
  readonly allowOrigin: readonly string[]
  readonly allowHost: readonly string[]
  readonly insecure: boolean
  readonly lease: boolean
  readonly print: boolean
  readonly json: boolean
}

const program = new Command(`./raft.sh ${PART}`)
  .description('A key/value service built on Raft. Run a server, or send requests to one.')
  .addHelpText('after', HELP)
  .configureOutput({
    outputError: (text, write) => {
      write(
        `${text.trim().replaceAll('\n', ' ')} (see ./raft.sh ${PART} --help)\n`,
      )
    },
  })
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))

program
  .command('serve')
  .description('run a server until SIGTERM or Ctrl-C')
  .requiredOption('--id <n>', 'the server ID', wholeNumber)
  .option('--cluster <list>', 'all servers: ID=HOST:RAFTPORT/HTTPPORT,…', LOCAL_CLUSTER)
  .option('--data <folder>', `data directory (default: ~/.raft-tutorial/${PART}/HOST_PORT)`)
  .option('--timeout <s>', 'seconds before a request times out', seconds, 5)
  .option('--election-timeout <min-max>', 'in ms (default: 150-300)', range)
  .option('--allow-origin <origin>', 'allow requests from this web origin', all, [])
  .option('--allow-host <host>', 'accept this additional Host name', all, [])
  .option('--insecure', 'allow unencrypted traffic outside loopback', false)
  .option(
    '--lease',
    'serve reads under a leader lease; enable on all servers or none',
    false,
  )
  .option('--print', 'print each change as it is applied', false)
  .option('--json', 'log as JSON, even in a terminal', false)
  .action(serve)

change(
  'put <key> [value]',
  'set a key (at most 1,024 bytes); reads the value from stdin if omitted',
).action(async (key: string, value: string | undefined, options: Changing) => {
  const text = value ?? (await readInput())
  await changing(options, key, (client, how) => client.put(key, text, how))
})

change('append <key> [value]', 'append to the value of a key').action(
  async (key: string, value: string | undefined, options: Changing) => {
    const text = value ?? (await readInput())
    await changing(options, key, (client, how) => client.append(key, text, how))
  },
)

change('delete <key>', 'remove a key').action(async (key: string, options: Changing) => {
  await changing(options, key, (client, how) => client.delete(key, how))
})

read('get <key>', 'print the value of a key')
  .option('--raw', 'print only the bytes of the value, without a newline', false)
  .action(async (key: string, options: Reading & { readonly raw: boolean }) => {
    const found = await withClient(options, (client) => client.get(key, how(options)))
    if (!found) return notDone(`key not found: ${key}`)
    if (options.raw) process.stdout.write(found.value)
    else say(options.json ? JSON.stringify({ key, ...found }) : found.value)
  })

read('list [prefix]', 'print all keys with this prefix, and their values')
  .option('--limit <n>', 'maximum number of keys to print', wholeNumber)
  .action(async (prefix = '', options: Reading & { readonly limit?: number }) => {
    const { limit } = options
    const asked = { ...how(options), ...(limit !== undefined && { limit }) }
    const pairs = await withClient(options, (client) => client.list(prefix, asked))
    for (const pair of pairs) {
      const line = `${inLine(pair.key)}\t${inLine(pair.value)}`
      say(options.json ? JSON.stringify(pair) : line)
    }
  })

interface Reading extends Asking {
  readonly stale: boolean
  readonly follower: boolean
}

function how({ stale, follower }: Reading): ReadOptions {
  if (stale && follower) throw new UsageError('use --stale or --follower, not both')
  return { consistency: stale ? 'stale' : follower ? 'follower' : 'linearizable' }
}

ask(
  'count [key]',
  'count the changes that a server has applied, optionally for one key',
).action(async (key: string | undefined, options: Asking) => {
  const changes = await changesAt(options, key)
  say(options.json ? JSON.stringify({ count: changes.length }) : `${changes.length}`)
})

ask('print [key]', 'print the changes that this server has applied, in order').action(
  async (key: string | undefined, options: Asking) => {
    for (const change of await changesAt(options, key)) {
      say(options.json ? JSON.stringify(change) : lineOf(change))
    }
  },
)

ask('status', 'print the state of a server and its peers').action(
  async (options: Asking) => {
    const status = parsed(await askOne(options, 'GET', '/status'), options)
    say(JSON.stringify(status, null, options.json ? undefined : 2))
  },
)

ask('block', 'isolate a server from its peers').action(async (options: Asking) => {
  const answer = await askOne(options, 'POST', '/block')
  say(options.json ? answer : `${options.server[0]} is isolated from its peers`)
})

ask('unblock', 'reconnect a server to its peers').action(async (options: Asking) => {
  const answer = await askOne(options, 'POST', '/unblock')
  say(options.json ? answer : `${options.server[0]} is reconnected to its peers`)
})

/** Defines a command that sends a request to a server. */
function ask(usage: string, description: string): Command {
  return program
    .command(usage)
    .description(description)
    .option(
      '--server <address>',
      'any server of the cluster, as HOST:PORT; can be repeated',
      addresses,
      LOCAL_SERVERS,
    )
    .option('--timeout <s>', 'seconds to keep trying', seconds, 5)
    .option('--json', 'print JSON', false)
}

/** Defines a command that reads keys. */
function read(usage: string, description: string): Command {
  return ask(usage, description)
    .option('--stale', 'read local state, which may be out of date', false)
    .option('--follower', 'linearizable read from a follower (ReadIndex)', false)
}

/** Defines a command that writes a key. */
function change(usage: string, description: string): Command {
  return ask(usage, description)
    .option('--if-version <n>', 'only if the key has this version', wholeNumber)
    .option('--if-absent', 'only if the key does not exist')
}

async function changing(
  options: Changing,
  key: string,
  work: (client: KeyValueClient, how: { if?: Condition }) => Promise<Changed>,
): Promise<void> {
  const { ifVersion, ifAbsent } = options
  if (ifVersion !== undefined && ifAbsent) {
    throw new UsageError('use --if-version or --if-absent, not both')
  }
  const condition: Condition | null =
    ifVersion !== undefined ? { version: ifVersion } : ifAbsent ? { absent: true } : null
  const how = condition ? { if: condition } : {}
  const changed = await withClient(options, (client) => work(client, how))
  if (options.json) say(JSON.stringify({ key, ...changed }))
  const { held, version, previous } = changed
  if (!held) {
    const is = version === null ? 'the key does not exist' : `its version is ${version}`
    return notDone(`condition failed: ${is}`)
  }
  if (version === null) return notDone(`key not found: ${key}`)
  if (!options.json) {
    const before = previous === null ? 'nothing' : JSON.stringify(previous)
    say(`version ${version}, previous: ${before}`)
  }
}

async function serve(options: Serving): Promise<void> {
  const members = parseMembers(options.cluster)
  const own = members.find(({ id }) => id === options.id)
  if (!own) throw new UsageError(`the cluster has no server ${options.id}`)
  if (!areNear(members) && !options.insecure) {
    throw new UsageError(
      'some addresses are not on loopback, so traffic could be read or modified in ' +
        'transit; pass --insecure to accept the risk',
    )
  }
  const folder =
    options.data ??
    join(homedir(), '.raft-tutorial', PART, own.raft.replace(/[:[\]]+/g, '_'))
  const { electionTimeout } = options
  // Imported lazily, because no other command needs it.
  const { runServer } = await import('./process.ts')
  const server = {
    id: own.id,
    members,
    folder,
    timeoutMs: options.timeout * 1000,
    allowOrigins: options.allowOrigin,
    allowHosts: options.allowHost,
    lease: options.lease,
    ...(electionTimeout && { timing: { electionTimeout } }),
    ...(options.print && { onApply: (change: Change) => say(lineOf(change)) }),
  }
  await runServer(server, options.json)
}

async function readInput(): Promise<string> {
  const bytes = await buffer(process.stdin)
  if (isUtf8(bytes)) return bytes.toString()
  throw new UsageError('the value on stdin is not valid UTF-8')
}

function notDone(reason: string): void {
  warn(`not done: ${reason}`)
  process.exitCode = EXIT_NOT_DONE
}

// A reader such as `| head` may close the pipe early, which isn't an error.
process.stdout.on('error', () => process.exit())
try {
  await program.parseAsync()
} catch (error) {
  process.exit(exitCodeFor(error))
}
