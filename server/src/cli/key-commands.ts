/** The CLI commands that read and write keys. */

import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import type { Command } from 'commander'
import { EXIT_NOT_DONE, UsageError } from '../errors.ts'
import type { Changed, ChangeOptions, Client, Part, ReadOptions } from '../part.ts'
import { escapeInline, printDone, printError, printLine, printRaw } from '../print.ts'
import type { Condition } from '../protocol.ts'
import { type ClientCommandOptions, withClient } from './ask.ts'
import { type Cli, defineClientCommand } from './command-options.ts'
import { parseWholeNumber } from './options.ts'

interface WriteCommandOptions extends ClientCommandOptions {
  readonly ifVersion?: number
  readonly ifAbsent?: true
}

interface ReadCommandOptions extends ClientCommandOptions {
  readonly stale: boolean
  readonly follower?: boolean
}

export function addKeyCommands(cli: Cli): void {
  const { part } = cli
  defineWriteCommand(
    cli,
    'put <key> [value]',
    'set a key (at most 1,024 bytes); reads the value from stdin if omitted',
  ).action(
    async (key: string, value: string | undefined, options: WriteCommandOptions) => {
      const text = value ?? (await readStdin())
      await runWrite(part, options, key, (client, requestOptions) =>
        client.put(key, text, requestOptions),
      )
    },
  )

  defineWriteCommand(cli, 'append <key> [value]', 'append to the value of a key').action(
    async (key: string, value: string | undefined, options: WriteCommandOptions) => {
      const text = value ?? (await readStdin())
      await runWrite(part, options, key, (client, requestOptions) =>
        client.append(key, text, requestOptions),
      )
    },
  )

  defineWriteCommand(cli, 'delete <key>', 'remove a key').action(
    async (key: string, options: WriteCommandOptions) => {
      await runWrite(part, options, key, (client, requestOptions) =>
        client.delete(key, requestOptions),
      )
    },
  )

  defineReadCommand(cli, 'get <key>', 'print the value of a key')
    .option('--raw', 'print only the bytes of the value, without a newline', false)
    .action(
      async (key: string, options: ReadCommandOptions & { readonly raw: boolean }) => {
        const found = await withClient(part, options, (client) =>
          client.get(key, toReadOptions(options)),
        )
        if (!found) return reportNotDone(`key not found: ${key}`)
        if (options.raw) printRaw(found.value)
        else printLine(options.json ? JSON.stringify({ key, ...found }) : found.value)
      },
    )

  defineReadCommand(
    cli,
    'list [prefix]',
    'print all keys with this prefix, and their values',
  )
    .option('--limit <n>', 'maximum number of keys to print', parseWholeNumber)
    .action(
      async (prefix = '', options: ReadCommandOptions & { readonly limit?: number }) => {
        const { limit } = options
        const listOptions = {
          ...toReadOptions(options),
          ...(limit !== undefined && { limit }),
        }
        const pairs = await withClient(part, options, (client) =>
          client.list(prefix, listOptions),
        )
        for (const pair of pairs) {
          const line = `${escapeInline(pair.key)}\t${escapeInline(pair.value)}`
          printLine(options.json ? JSON.stringify(pair) : line)
        }
      },
    )
}

function toReadOptions({ stale, follower }: ReadCommandOptions): ReadOptions {
  if (stale && follower) throw new UsageError('use --stale or --follower, not both')
  return { consistency: stale ? 'stale' : follower ? 'follower' : 'linearizable', stale }
}

/** Defines a command that reads keys. */
function defineReadCommand(cli: Cli, usage: string, description: string): Command {
  const command = defineClientCommand(cli, usage, description).option(
    '--stale',
    'read local state, which may be out of date',
    false,
  )
  if (!cli.part.HAS.readIndex) return command
  return command.option(
    '--follower',
    'linearizable read from a follower (ReadIndex)',
    false,
  )
}

/** Defines a command that writes a key. */
function defineWriteCommand(cli: Cli, usage: string, description: string): Command {
  return defineClientCommand(cli, usage, description)
    .option('--if-version <n>', 'only if the key has this version', parseWholeNumber)
    .option('--if-absent', 'only if the key does not exist')
}

async function runWrite(
  part: Part,
  options: WriteCommandOptions,
  key: string,
  work: (client: Client, requestOptions: ChangeOptions) => Promise<Changed>,
): Promise<void> {
  const { ifVersion, ifAbsent } = options
  if (ifVersion !== undefined && ifAbsent) {
    throw new UsageError('use --if-version or --if-absent, not both')
  }
  const condition: Condition | null =
    ifVersion !== undefined ? { version: ifVersion } : ifAbsent ? { absent: true } : null
  const requestOptions = condition ? { if: condition } : {}
  const result = await withClient(part, options, (client) =>
    work(client, requestOptions),
  )
  const { held, version, previous } = result
  const json = options.json && JSON.stringify({ key, ...result })
  if (held && version !== null) {
    const previousText = previous === null ? 'nothing' : JSON.stringify(previous)
    return printDone(json || `version ${version}, previous: ${previousText}`)
  }
  const detail =
    version === null ? 'the key does not exist' : `its version is ${version}`
  reportNotDone(held ? `key not found: ${key}` : `condition failed: ${detail}`)
  if (json) printLine(json)
}

async function readStdin(): Promise<string> {
  if (process.stdin.isTTY)
    printError('Type the value, then press Enter and Ctrl-D. Newlines are stored too.')
  const bytes = await buffer(process.stdin)
  if (isUtf8(bytes)) return bytes.toString()
  throw new UsageError('the value on stdin is not valid UTF-8')
}

function reportNotDone(reason: string): void {
  printError(`not done: ${reason}`)
  process.exitCode = EXIT_NOT_DONE
}
