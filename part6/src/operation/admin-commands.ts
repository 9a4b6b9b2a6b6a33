/** The CLI commands that inspect and control one server. */
import type { Command } from 'commander'
import { type Asking, askOne, changesAt, lineOf, parsed } from './ask.ts'
import { ask } from './command-options.ts'
import { say } from './print.ts'

export function addAdminCommands(program: Command): void {
  ask(
    program,
    'count [key]',
    'count the changes that a server has applied, optionally for one key',
  ).action(async (key: string | undefined, options: Asking) => {
    const changes = await changesAt(options, key)
    say(options.json ? JSON.stringify({ count: changes.length }) : `${changes.length}`)
  })

  ask(
    program,
    'print [key]',
    'print the changes that this server has applied, in order',
  ).action(async (key: string | undefined, options: Asking) => {
    for (const change of await changesAt(options, key)) {
      say(options.json ? JSON.stringify(change) : lineOf(change))
    }
  })

  ask(program, 'status', 'print the state of a server and its peers').action(
    async (options: Asking) => {
      const status = parsed(await askOne(options, 'GET', '/status'), options)
      say(JSON.stringify(status, null, options.json ? undefined : 2))
    },
  )

  ask(program, 'snapshot', 'make a server take a snapshot and compact its log').action(
    async (options: Asking) => {
      const answer = await askOne(options, 'POST', '/snapshot')
      const { lastIncludedIndex } = parsed<{ lastIncludedIndex: number }>(
        answer,
        options,
      )
      const text = `${options.server[0]} has a snapshot up to entry ${lastIncludedIndex}`
      say(options.json ? answer : text)
    },
  )

  ask(program, 'block', 'isolate a server from its peers').action(
    async (options: Asking) => {
      const answer = await askOne(options, 'POST', '/block')
      say(options.json ? answer : `${options.server[0]} is isolated from its peers`)
    },
  )

  ask(program, 'unblock', 'reconnect a server to its peers').action(
    async (options: Asking) => {
      const answer = await askOne(options, 'POST', '/unblock')
      say(options.json ? answer : `${options.server[0]} is reconnected to its peers`)
    },
  )
}
