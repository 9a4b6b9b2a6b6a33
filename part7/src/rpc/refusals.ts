/**
 * Detects requests that no correct server would send, because the message is corrupt or
 * its sender has lost data or is malicious. Raft assumes that such Byzantine faults
 * don't happen and never checks for them. We reject the request and alert the operator.
 */
import type {
  AppendEntriesArgs,
  Configuration,
  InstallSnapshotArgs,
  RequestVoteArgs,
} from '../messages.ts'
import type { ConsensusModule } from '../raft.ts'

/** The local state that requests are checked against. */
type LocalState = Pick<ConsensusModule, 'currentTerm' | 'commitIndex' | 'base' | 'log'>

type RpcArgs = Partial<RequestVoteArgs & AppendEntriesArgs & InstallSnapshotArgs>

/** In any other RPC, a field of the same name may mean something else. */
export const VALIDATED_RPCS = [
  'PreVote',
  'RequestVote',
  'AppendEntries',
  'InstallSnapshot',
]

/** A minimal sanity check for an address. */
const ADDRESS_PATTERN = /^[^\s/]\S*$/

/** @returns what is wrong with the request, or null if it is valid. */
export function validateRpcRequest(
  args: RpcArgs,
  from: number,
  state: LocalState,
): string | null {
  const { candidateId = from, leaderId = from } = args
  const claimedId = [candidateId, leaderId].find((id) => id !== from)
  if (claimedId !== undefined) return `it claims to come from server ${claimedId}`
  if ('lastIncludedIndex' in args) {
    const { index, configuration } = args.placed ?? {}
    if (!configuration) return 'it does not include the cluster configuration'
    // Snapshots written by part 6 have no configuration; the log after them does.
    return index === 0 ? null : validateConfiguration(configuration)
  }
  for (const { configuration } of args.entries ?? []) {
    const problem = configuration && validateConfiguration(configuration)
    if (problem) return problem
  }
  return findContradiction(args, state)
}

function validateConfiguration({ members }: Configuration): string | null {
  if (members.length === 0) return 'its configuration has no members'
  const ids = new Set(members.map(({ id }) => id))
  if (ids.size !== members.length) return 'its configuration lists a server twice'
  const unaddressable = members.find(({ address }) => !ADDRESS_PATTERN.test(address))
  return unaddressable
    ? `server ${unaddressable.id} in its configuration has no valid address`
    : null
}

/** Leader Completeness (§5.4): a current leader never contradicts a committed entry. */
function findContradiction(args: RpcArgs, state: LocalState): string | null {
  const { term = 0, prevLogIndex = 0, entries = [] } = args
  const { currentTerm, commitIndex, base, log } = state
  // A deposed leader's log may differ. Let it through, so that it learns the new term.
  if (term < currentTerm) return null
  const committedCount = Math.min(entries.length, commitIndex - prevLogIndex)
  for (let i = 0; i < committedCount; i += 1) {
    const index = prevLogIndex + 1 + i
    const theirTerm = entries[i]?.term
    const ourTerm = index === base.index ? base.term : log[index - 1 - base.index]?.term
    if (ourTerm !== undefined && ourTerm !== theirTerm) {
      return `its entry ${index} has term ${theirTerm}, but the committed one has ${ourTerm}`
    }
  }
  return null
}
