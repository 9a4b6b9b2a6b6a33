/** The CLI commands that read and write keys. */
import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import type { Command } from 'commander'
import type { Changed, KeyValueClient } from '../client.ts'
import type { Condition } from '../kv.ts'
import { type Asking, withClient } from './ask.ts'
import { ask } from './command-options.ts'
import { EXIT_NOT_DONE, UsageError } from './errors.ts'
import { wholeNumber } from './options.ts'
import { inLine, say, warn } from './print.ts'

interface Changing extends Asking {
  readonly ifVersion?: number
  readonly ifAbsent?: true
}

interface Listing {
  readonly limit?: number
  readonly stale: boolean
}

export function addKeyCommands(program: Command): void {
  change(
    program,
    'put <key> [value]',
    'set a key (at most 1,024 bytes); reads the value from stdin if omitted',
  ).action(async (key: string, value: string | undefined, options: Changing) => {
    const text = value ?? (await readInput())
    await changing(options, key, (client, requestOptions) =>
      client.put(key, text, requestOptions),
    )
  })

  change(program, 'append <key> [value]', 'append to the value of a key').action(
    async (key: string, value: string | undefined, options: Changing) => {
      const text = value ?? (await readInput())
      await changing(options, key, (client, requestOptions) =>
        client.append(key, text, requestOptions),
      )
    },
  )

  change(program, 'delete <key>', 'remove a key').action(
    async (key: string, options: Changing) => {
      await changing(options, key, (client, requestOptions) =>
        client.delete(key, requestOptions),
      )
    },
  )

  ask(program, 'get <key>', 'print the value of a key')
    .option('--raw', 'print only the bytes of the value, without a newline', false)
    .option('--stale', 'read local state, which may be out of date', false)
    .action(
      async (
        key: string,
        options: Asking & { readonly stale: boolean; readonly raw: boolean },
      ) => {
        const { stale } = options
        const found = await withClient(options, (client) => client.get(key, { stale }))
        if (!found) return notDone(`key not found: ${key}`)
        if (options.raw) process.stdout.write(found.value)
        else say(options.json ? JSON.stringify({ key, ...found }) : found.value)
      },
    )

  ask(program, 'list [prefix]', 'print all keys with this prefix, and their values')
    .option('--limit <n>', 'maximum number of keys to print', wholeNumber)
    .option('--stale', 'read local state, which may be out of date', false)
    .action(async (prefix = '', options: Asking & Listing) => {
      const { stale, limit } = options
      const requestOptions = { stale, ...(limit !== undefined && { limit }) }
      const pairs = await withClient(options, (client) =>
        client.list(prefix, requestOptions),
      )
      for (const pair of pairs) {
        const line = `${inLine(pair.key)}\t${inLine(pair.value)}`
        say(options.json ? JSON.stringify(pair) : line)
      }
    })
}

/** Defines a command that writes a key. */
function change(program: Command, usage: string, description: string): Command {
  return ask(program, usage, description)
    .option('--if-version <n>', 'only if the key has this version', wholeNumber)
    .option('--if-absent', 'only if the key does not exist')
}

async function changing(
  options: Changing,
  key: string,
  work: (client: KeyValueClient, requestOptions: { if?: Condition }) => Promise<Changed>,
): Promise<void> {
  const { ifVersion, ifAbsent } = options
  if (ifVersion !== undefined && ifAbsent) {
    throw new UsageError('use --if-version or --if-absent, not both')
  }
  const condition: Condition | null =
    ifVersion !== undefined ? { version: ifVersion } : ifAbsent ? { absent: true } : null
  const requestOptions = condition ? { if: condition } : {}
  const changed = await withClient(options, (client) => work(client, requestOptions))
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

async function readInput(): Promise<string> {
  const bytes = await buffer(process.stdin)
  if (isUtf8(bytes)) return bytes.toString()
  throw new UsageError('the value on stdin is not valid UTF-8')
}

function notDone(reason: string): void {
  warn(`not done: ${reason}`)
  process.exitCode = EXIT_NOT_DONE
}
