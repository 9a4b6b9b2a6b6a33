import { quorumSize } from 'tools/events/raft'
import { h, setText } from 'tools/web/dom'
import type { Run } from '../../sim/simulation/simulation.ts'
import type { Outage, WaitingChange } from '../../sim/simulation/waiting-changes.ts'

/** Lists the membership changes that haven't committed, each with the reason. */
export class WaitingChangeList {
  readonly element = h('p', { class: 'waiting', role: 'status', hidden: true })

  /** @param cluster says whose changes they are if there are two clusters. */
  render({ waitingChanges }: Run, cluster: string): void {
    this.element.hidden = waitingChanges.length === 0
    const lines = waitingChanges.map((change) => describeWaitingChange(change, cluster))
    setText(this.element, lines.join('\n'))
  }
}

export function describeWaitingChange(change: WaitingChange, cluster = ''): string {
  const { kind, server } = change
  return `Waiting to ${kind} server ${server}${cluster}: ${describeReason(change)}.`
}

const OUTAGES: Readonly<Record<Outage, string>> = {
  crashed: 'it has crashed',
  paused: 'it is paused',
  disconnected: 'it is disconnected',
  'link cut': 'its link to the leader is cut',
}

function describeReason({ reason }: WaitingChange): string {
  switch (reason.is) {
    case 'no leader':
      return 'there is no leader'
    case 'leader paused':
      return `the leader, server ${reason.leader}, is paused`
    case 'no quorum': {
      const { leader, members, available } = reason
      const count = `${available.length} of the members (${members.join(', ')})`
      const quorum = `a quorum is ${quorumSize(members.length)}`
      if (leader !== null) return `leader ${leader} can count on ${count}, and ${quorum}`
      const verb = available.length === 1 ? 'is' : 'are'
      return `there is no leader; ${count} ${verb} available, and ${quorum}`
    }
    case 'unreachable':
      return `${OUTAGES[reason.outage]}, so it can’t catch up`
    case 'other learner':
      return `the leader adds one server at a time, and is waiting for server ${reason.learner}`
    case 'committing':
      return 'the new configuration is in the leader’s log, but hasn’t committed'
    case 'earlier change':
      return 'another change has to commit first'
    case 'transfer':
      return 'the leader is transferring leadership'
    case 'new leader':
      return 'the leader must first commit an entry from its own term'
    case 'catching up':
      return 'it is catching up as a learner'
    case 'not a member':
      return 'it isn’t a member yet'
    case 'queued':
      return 'the operator is about to ask the leader again'
  }
}
