/** The CLI commands that back up and restore a cluster. */

import type { Command } from 'commander'
import { NotDone } from '../../../../part7/src/client.ts'
import type { ClientCommandOptions } from '../../cli/ask.ts'
import { type Cli, defineClientCommand } from '../../cli/command-options.ts'
import { defaultDataDirectory } from '../../cli/serve-options.ts'
import { UsageError } from '../../errors.ts'
import { HttpTransport } from '../../http/transport.ts'
import type { Member } from '../../members.ts'
import { printDone } from '../../print.ts'
import { readSecrets } from '../../tls.ts'
import {
  defineServerCommand,
  findOwnMember,
  type ServerLocationOptions,
} from './server-options.ts'

export function addBackupCommands(cli: Cli): void {
  const { part } = cli
  defineClientCommand(cli, 'backup <file>', 'back up the cluster to a file', 60).action(
    async (file: string, { server, timeout, json, ...files }: ClientCommandOptions) => {
      const transport = new HttpTransport(readSecrets(files))
      const signal = AbortSignal.timeout(timeout * 1000)
      const lastIndex = await backUpFromAny(file, server, transport, signal).finally(
        () => transport.close(),
      )
      const text = `saved ${file} with entries up to ${lastIndex}`
      printDone(json ? JSON.stringify({ file, lastIndex }) : text)
    },
  )

  defineServerCommand(
    cli,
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
        const { readLoggedCluster, restore } = await import('../backup/restore.ts')
        const { assertStopped } = await import('../backup/restore-check.ts')
        const folder = data ?? defaultDataDirectory(part, listedMember as Member)
        const explicitMember = hasExplicitAddress ? listedMember : undefined
        if (file === undefined) await assertStopped(readLoggedCluster(id, folder))
        const restored = restore(
          { id, explicit: explicitMember, listed: listedMember },
          folder,
          file ?? null,
        )
        const { cluster, lastIndex, oldFiles } = restored
        printDone(
          options.json
            ? JSON.stringify(restored)
            : `restored server ${id} as new cluster ${cluster} at entry ${lastIndex}; ` +
                'other servers must join it with empty data directories' +
                (oldFiles ? `\nits old files are in ${oldFiles}` : ''),
        )
      },
    )
}

/** How long a server may be silent before the next one is tried. */
const STALL_TIMEOUT_MS = 5_000

/** Tries each server once, starting with the quickest, which can't be a frozen one. */
async function backUpFromAny(
  file: string,
  servers: readonly string[],
  transport: HttpTransport,
  signal: AbortSignal,
): Promise<number> {
  const { backUp } = await import('../backup/backup.ts')
  const [first = ''] = servers
  if (servers.length === 1) return backUp(file, first, transport, signal)
  const probes = servers.map(async (server) => {
    await transport.request(server, { method: 'GET', path: '/ready' }, signal)
    return server
  })
  const quickest = await Promise.any(probes).catch(() => first)
  const others = servers.filter((server) => server !== quickest)
  if (others.length === 0) return backUp(file, quickest, transport, signal)
  const finished = new AbortController()
  const untilFinished = AbortSignal.any([signal, finished.signal])
  // A server sends nothing until its snapshot is written, which may take long. So we
  // keep waiting for it while we try the others, and the first complete download wins.
  let timer: NodeJS.Timeout | undefined
  const silence = new Promise<null>((resolve) => {
    timer = setTimeout(resolve, STALL_TIMEOUT_MS, null)
  })
  const stopTimer = () => clearTimeout(timer)
  const download = backUp(
    file,
    quickest,
    transport,
    untilFinished,
    STALL_TIMEOUT_MS,
    stopTimer,
  )
  const tryOthers = () => backUpFromAny(file, others, transport, untilFinished)
  const fallback = Promise.race([download, silence]).then(
    (lastIndex) => lastIndex ?? tryOthers(),
    (error) => (error instanceof NotDone && !signal.aborted ? tryOthers() : download),
  )
  try {
    return await Promise.any([download, fallback]).catch(() => fallback)
  } finally {
    stopTimer()
    finished.abort()
    // The loser deletes its partial file.
    await Promise.allSettled([download, fallback])
  }
}
