/** The CLI commands that inspect and control one server. */
import { printDone, printLine } from '../print.ts'
import {
  type ClientCommandOptions,
  fetchAppliedChanges,
  formatChange,
  parseResponse,
  requestFromServer,
} from './ask.ts'
import { type Cli, defineClientCommand } from './command-options.ts'

export function addAdminCommands(cli: Cli): void {
  const { part } = cli
  defineClientCommand(
    cli,
    'count [key]',
    'count the changes that a server has applied, optionally for one key',
  ).action(async (key: string | undefined, options: ClientCommandOptions) => {
    const changes = await fetchAppliedChanges(part, options, key)
    printLine(
      options.json ? JSON.stringify({ count: changes.length }) : `${changes.length}`,
    )
  })

  defineClientCommand(
    cli,
    'print [key]',
    'print the changes that this server has applied, in order',
  ).action(async (key: string | undefined, options: ClientCommandOptions) => {
    for (const change of await fetchAppliedChanges(part, options, key)) {
      printLine(options.json ? JSON.stringify(change) : formatChange(change))
    }
  })

  defineClientCommand(cli, 'status', 'print the state of a server and its peers').action(
    async (options: ClientCommandOptions) => {
      const status = parseResponse(
        part,
        await requestFromServer(part, options, 'GET', '/status'),
        options,
      )
      printLine(JSON.stringify(status, null, options.json ? undefined : 2))
    },
  )

  if (part.HAS.snapshots) addSnapshotCommand(cli)

  defineClientCommand(cli, 'block', 'isolate a server from its peers').action(
    async (options: ClientCommandOptions) => {
      const response = await requestFromServer(part, options, 'POST', '/block')
      printDone(
        options.json ? response : `${options.server[0]} is isolated from its peers`,
      )
    },
  )

  defineClientCommand(cli, 'unblock', 'reconnect a server to its peers').action(
    async (options: ClientCommandOptions) => {
      const response = await requestFromServer(part, options, 'POST', '/unblock')
      printDone(
        options.json ? response : `${options.server[0]} is reconnected to its peers`,
      )
    },
  )
}

function addSnapshotCommand(cli: Cli): void {
  const { part } = cli
  defineClientCommand(
    cli,
    'snapshot',
    'make a server take a snapshot and compact its log',
  ).action(async (options: ClientCommandOptions) => {
    const response = await requestFromServer(part, options, 'POST', '/snapshot')
    const { lastIncludedIndex } = parseResponse<{ lastIncludedIndex: number }>(
      part,
      response,
      options,
    )
    const text = `${options.server[0]} has a snapshot up to entry ${lastIncludedIndex}`
    printDone(options.json ? response : text)
  })
}
