/** The CLI commands that show and change the membership and the leader. */

import type { Command } from 'commander'
import {
  type ClientCommandOptions,
  createRedirectReporter,
  requestFromServer,
} from '../../cli/ask.ts'
import { type Cli, defineClientCommand } from '../../cli/command-options.ts'
import { parseWholeNumber } from '../../cli/options.ts'
import { UsageError } from '../../errors.ts'
import { HttpTransport } from '../../http/transport.ts'
import { formatMember, type Member, parseMember } from '../../members.ts'
import type { Part } from '../../part.ts'
import { printDone, printError, printLine } from '../../print.ts'
import { readSecrets } from '../../tls.ts'
import type { MembershipView } from '../cluster/membership.ts'
import { Admin } from '../http/admin.ts'

type ChangeOptions = ClientCommandOptions & { readonly force?: boolean }
const FORCE_HELP = 'make the change even if it leaves no responsive quorum'
const PROBE_TIMEOUT_S = 3

export function addMembershipCommands(cli: Cli): void {
  const { part } = cli
  defineClientCommand(cli, 'members', 'print the members of the cluster').action(
    async (options: ClientCommandOptions) => {
      const view = await withAdmin(options, (admin) => admin.members())
      printLine(formatMembers(view, options))
    },
  )

  defineMembershipCommand(
    cli,
    'add-server <server>',
    'add a server: ID=HOST:RAFTPORT/HTTPPORT',
  )
    .option('--force', `${FORCE_HELP}, or the member isn't at its new address`)
    .action(async (text: string, options: ChangeOptions) => {
      const member = parseMember(text)
      const view = await withAdmin(options, (admin) => admin.add(member, options.force))
      printDone(formatMembers(view, options))
      await warnIfUnreachable(part, member, view, options)
    })

  defineMembershipCommand(cli, 'remove-server <id>', 'remove a server permanently')
    .option('--force', `${FORCE_HELP}, or cancels a learner's catch-up`)
    .action(async (text: string, options: ChangeOptions) => {
      const id = parseServerIdArgument(text)
      const view = await withAdmin(options, (admin) => admin.remove(id, options.force))
      printDone(formatMembers(view, options))
    })

  defineMembershipCommand(cli, 'transfer', 'transfer leadership to another server')
    .option('--to <id>', 'the ID of the new leader', parseWholeNumber)
    .action(async (options: ClientCommandOptions & { readonly to?: number }) => {
      const { to = null } = options
      const view = await withAdmin(options, (admin) => admin.transfer(to))
      printDone(
        options.json ? JSON.stringify(view) : `server ${view.leader} is the leader`,
      )
    })
}

async function withAdmin<T>(
  { server, timeout, ...files }: ClientCommandOptions,
  work: (admin: Admin) => Promise<T>,
): Promise<T> {
  const transport = new HttpTransport(readSecrets(files))
  const admin = new Admin({
    servers: server,
    transport,
    signal: AbortSignal.timeout(timeout * 1000),
    onRedirect: createRedirectReporter(),
    onRetry: (reason) => printError(`retrying: ${reason}`),
  })
  try {
    return await work(admin)
  } finally {
    await transport.close()
  }
}

/** One server per line, in the format of `--cluster`. */
function formatMembers(view: MembershipView, { json }: ClientCommandOptions): string {
  const { members, learner, leader } = view
  const lines = members.map((member) => {
    return `${formatMember(member)}${member.id === leader ? ' (leader)' : ''}`
  })
  if (learner) lines.push(`${formatMember(learner)} (learner)`)
  return json ? JSON.stringify(view) : lines.join('\n')
}

/** Catching up uses only the Raft port, so it succeeds even if the HTTP port is wrong. */
async function warnIfUnreachable(
  part: Part,
  member: Member,
  view: MembershipView,
  options: ClientCommandOptions,
): Promise<void> {
  const responds = ({ id, http }: Member) => {
    const probe = { ...options, server: [http], timeout: PROBE_TIMEOUT_S }
    return requestFromServer(part, probe, 'GET', '/status')
      .then((text) => JSON.parse(text).id === id)
      .catch(() => false)
  }
  const leader = view.members.find(({ id }) => id === view.leader)
  // From outside the cluster's network, even the correct addresses may be unreachable.
  if (!leader || !(await responds(leader)) || (await responds(member))) return
  const { id, http } = member
  printError(`warning: server ${id} does not respond at its HTTP address, ${http}`)
  printError('Clients are redirected there whenever it leads. If the address is wrong,')
  printError(`repeat add-server with the right one. If server ${id} already leads, also`)
  printError('pass --server with its right HTTP address.')
}

/** Defines a command that changes the membership or the leader. */
function defineMembershipCommand(cli: Cli, usage: string, description: string): Command {
  // A new server has to catch up first, so allow more time.
  return defineClientCommand(cli, usage, description, 60)
}

function parseServerIdArgument(text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text)
  throw new UsageError(`invalid server ID: ${text}; expected a number, such as 3`)
}
