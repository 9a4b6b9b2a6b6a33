/** The CLI commands that back up and restore a cluster. */
import type { Command } from 'commander'
import { NotDone } from '../client.ts'
import type { ClientCommandOptions } from './ask.ts'
import {
  defaultDataDirectory,
  defineClientCommand,
  defineServerCommand,
  findOwnMember,
  type ServerLocationOptions,
} from './command-options.ts'
import { UsageError } from './errors.ts'
import type { Member } from './members.ts'
import { printLine } from './print.ts'
import { readSecrets } from './tls.ts'
import { HttpTransport } from './transport.ts'

export function addBackupCommands(program: Command): void {
  defineClientCommand(
    program,
    'backup <file>',
    'back up the cluster to a file',
    60,
  ).action(
    async (file: string, { server, timeout, json, ...files }: ClientCommandOptions) => {
      const transport = new HttpTransport(readSecrets(files))
      const signal = AbortSignal.timeout(timeout * 1000)
      const lastIndex = await backUpFromAny(file, server, transport, signal).finally(
        () => transport.close(),
      )
      const text = `saved ${file} with entries up to ${lastIndex}`
      printLine(json ? JSON.stringify({ file, lastIndex }) : text)
    },
  )

  defineServerCommand(
    program,
    'restore [file]',
    'start a new cluster from a backup or from the data of this server',
  )
    .option('--json', 'print JSON', false)
    .action(
      async (
        file,
        options: ServerLocationOptions & { json: boolean },
        command: Command,
      ) => {
        const { id, data } = options
        const listedMember = findOwnMember(options)
        const hasExplicitAddress =
          options.address !== undefined ||
          command.getOptionValueSource('cluster') !== 'default'
        if (!listedMember && (hasExplicitAddress || !data))
          throw new UsageError(`the cluster has no server ${id}; give its --address`)
        const { restore } = await import('./restore.ts')
        const folder = data ?? defaultDataDirectory(listedMember as Member)
        const explicitMember = hasExplicitAddress ? listedMember : undefined
        const restored = restore(
          { id, said: explicitMember, listed: listedMember },
          folder,
          file ?? null,
        )
        const { cluster, lastIndex } = restored
        printLine(
          options.json
            ? JSON.stringify(restored)
            : `restored server ${id} as new cluster ${cluster} at entry ${lastIndex}; ` +
                'other servers must join it with empty data directories',
        )
      },
    )
}

/** A download that stalls this long is abandoned, if there is another server to try. */
const STALL_TIMEOUT_MS = 5_000

/** Tries each server once, starting with the quickest, which can't be a frozen one. */
async function backUpFromAny(
  file: string,
  servers: readonly string[],
  transport: HttpTransport,
  signal: AbortSignal,
): Promise<number> {
  const { backUp } = await import('./backup.ts')
  const [first = ''] = servers
  if (servers.length === 1) return backUp(file, first, transport, signal)
  const probes = servers.map(async (server) => {
    await transport.request(server, { method: 'GET', path: '/ready' }, signal)
    return server
  })
  const quickest = await Promise.any(probes).catch(() => first)
  return backUp(file, quickest, transport, signal, STALL_TIMEOUT_MS).catch(
    (error: Error) => {
      const others = servers.filter((server) => server !== quickest)
      if (!(error instanceof NotDone) || signal.aborted || others.length === 0)
        throw error
      return backUpFromAny(file, others, transport, signal)
    },
  )
}
