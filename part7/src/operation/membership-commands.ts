/** The CLI commands that show and change the membership and the leader. */
import type { Command } from 'commander'
import { type Asking, withAdmin } from './ask.ts'
import { ask } from './command-options.ts'
import { UsageError } from './errors.ts'
import { memberText, parseMember } from './members.ts'
import type { View } from './membership.ts'
import { wholeNumber } from './options.ts'
import { say } from './print.ts'

type ChangeOptions = Asking & { readonly force?: boolean }
const FORCE_HELP = 'make the change even if it leaves no responsive quorum'

export function addMembershipCommands(program: Command): void {
  ask(program, 'members', 'print the members of the cluster').action(
    async (options: Asking) => {
      const view = await withAdmin(options, (admin) => admin.members())
      sayMembers(view, options)
    },
  )

  changeMembers(
    program,
    'add-server <server>',
    'add a server: ID=HOST:RAFTPORT/HTTPPORT',
  )
    .option('--force', FORCE_HELP)
    .action(async (text: string, options: ChangeOptions) => {
      const member = parseMember(text)
      const view = await withAdmin(options, (admin) => admin.add(member, options.force))
      sayMembers(view, options)
    })

  changeMembers(program, 'remove-server <id>', 'remove a server permanently')
    .option('--force', FORCE_HELP)
    .action(async (text: string, options: ChangeOptions) => {
      const id = serverId(text)
      const view = await withAdmin(options, (admin) => admin.remove(id, options.force))
      sayMembers(view, options)
    })

  changeMembers(program, 'transfer', 'transfer leadership to another server')
    .option('--to <id>', 'the ID of the new leader', wholeNumber)
    .action(async (options: Asking & { readonly to?: number }) => {
      const { to = null } = options
      const view = await withAdmin(options, (admin) => admin.transfer(to))
      say(options.json ? JSON.stringify(view) : `server ${view.leader} is the leader`)
    })
}

/** Prints one server per line, in the format of `--cluster`. */
function sayMembers(view: View, { json }: Asking): void {
  const { members, learner, leader } = view
  const lines = members.map((member) => {
    return `${memberText(member)}${member.id === leader ? ' (leader)' : ''}`
  })
  if (learner) lines.push(`${memberText(learner)} (learner)`)
  say(json ? JSON.stringify(view) : lines.join('\n'))
}

/** Defines a command that changes the membership or the leader. */
function changeMembers(program: Command, usage: string, description: string): Command {
  // A new server has to catch up first, so allow more time.
  return ask(program, usage, description, 60)
}

function serverId(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text)
  throw new UsageError(`invalid server ID: ${text}; expected a number, such as 3`)
}
