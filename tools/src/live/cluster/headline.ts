import { quorumSize } from '../../base/events/raft.ts'
import { type ClusterQuorum, hasQuorum } from '../processes/quorum.ts'

/** Says whether the cluster can commit, and gives the count that decides it. */
export function describeQuorum(quorum: ClusterQuorum): {
  readonly verdict: string
  readonly count: string
} {
  const { leader, stalledLeaders, members, available } = quorum
  if (members.length === 0) return { verdict: 'Waiting for the servers.', count: '' }
  const count = (qualifier: string) =>
    `${available.length} of ${members.length} available${qualifier}; a quorum is ${quorumSize(members.length)}.`
  if (leader) {
    const verdict = `Server ${leader.id} is the leader in term ${leader.term}.`
    return { verdict, count: count('') }
  }
  if (hasQuorum(quorum)) {
    const lack = stalledLeaders.length > 0 ? 'No leader has a quorum' : 'No leader'
    return { verdict: `${lack}, so nothing can commit.`, count: count(' to vote') }
  }
  return {
    verdict: 'No quorum, so nothing can commit.',
    count: available.length > 0 ? `At most ${count(' to any server')}` : count(''),
  }
}
