/** The CLI commands that back up and restore a cluster. */
import type { Command } from 'commander'
import type { Asking } from './ask.ts'
import { ask, defaultFolder, ownIn, type Placed, placed } from './command-options.ts'
import { UsageError } from './errors.ts'
import type { Member } from './members.ts'
import { say } from './print.ts'
import { readSecrets } from './tls.ts'
import { HttpTransport } from './transport.ts'

export function addBackupCommands(program: Command): void {
  ask(program, 'backup <file>', 'back up the cluster to a file', 60).action(
    async (file: string, { server: [server = ''], timeout, json, ...files }: Asking) => {
      const { backUp } = await import('./backup.ts')
      const transport = new HttpTransport(readSecrets(files))
      const signal = AbortSignal.timeout(timeout * 1000)
      const lastIndex = await backUp(file, server, transport, signal).finally(() =>
        transport.close(),
      )
      const text = `saved ${file} with entries up to ${lastIndex}`
      say(json ? JSON.stringify({ file, lastIndex }) : text)
    },
  )

  placed(
    program,
    'restore [file]',
    'start a new cluster from a backup or from the data of this server',
  )
    .option('--json', 'print JSON', false)
    .action(async (file, options: Placed & { json: boolean }, command: Command) => {
      const { id, data } = options
      const listed = ownIn(options)
      const isSaid =
        options.address !== undefined ||
        command.getOptionValueSource('cluster') !== 'default'
      if (!listed && (isSaid || !data))
        throw new UsageError(`the cluster has no server ${id}; give its --address`)
      const { restore } = await import('./backup.ts')
      const folder = data ?? defaultFolder(listed as Member)
      const said = isSaid ? listed : undefined
      const restored = restore({ id, said, listed }, folder, file ?? null)
      const { cluster, lastIndex } = restored
      say(
        options.json
          ? JSON.stringify(restored)
          : `restored server ${id} as new cluster ${cluster} at entry ${lastIndex}; ` +
              'other servers must join it with empty data directories',
      )
    })
}
