/** Invariants and coverage goals for membership changes. */

import {
  coverageGoal,
  type Entry,
  type Invariant,
  type ServerView,
} from 'tools/simulator'
import type { Configuration } from '../../src/messages.ts'
import type { LogEntry } from '../../src/raft.ts'

/** The server state that the membership invariants need. */
export interface MembersView extends ServerView {
  readonly members: readonly number[]
  readonly learner: number | null
  readonly isHandingOver: boolean
  /** Whether it knows that it was removed. */
  readonly isRemoved: boolean
  /** Whether a quorum has answered a round begun within the election timeout. */
  readonly hasRecentQuorum: boolean
}

const supportsMembership = (part: { readonly members?: unknown }) =>
  part.members !== undefined
const membershipGoal = (name: string) => coverageGoal(name, supportsMembership)

const markAdded = membershipGoal('a server becomes a member')
const markRemoved = membershipGoal('a member is removed')
const markRollback = membershipGoal('a configuration is undone, since it is overwritten')
const markChangeInherited = membershipGoal(
  'a leader goes on with a change of an earlier one',
)
const markRemovedStepDown = membershipGoal('a leader that was removed steps down')
const markRemovedCampaign = membershipGoal(
  'a server stands for election that its own log has removed',
)
const markSnapshotConfig = membershipGoal('a snapshot brings a configuration')
const markLearnerSnapshot = membershipGoal('a learner gets a snapshot')
const markCatchUpAborted = membershipGoal('a learner is given up, or its leader deposed')
export const markLeadershipTransfer = membershipGoal(
  'a leader hands over, and another leads',
)

/** Consecutive configurations differ by at most one server, or by an address. */
const majoritiesOverlap: Invariant = {
  name: 'Quorum Overlap',
  text: 'any quorum of a configuration overlaps any quorum of the next one',
  section: '6; thesis 4.1',
  ofLogs: true,
  needs: 'members',
  watch: () => ({
    added({ id, now }, index, entry) {
      const next = configurationOf(entry)
      if (!next) return
      const previous = configurationBefore(now as MembersView, index)
      if (!previous) return
      const joining = next.members.filter((each) => !hasMember(previous, each.id))
      const leaving = previous.members.filter((each) => !hasMember(next, each.id))
      if (joining.length > 0) markAdded()
      if (leaving.length > 0) markRemoved()
      if (joining.length + leaving.length > 1) {
        return (
          `entry ${index} on server ${id} changes the members from ${formatMembers(previous)} ` +
          `to ${formatMembers(next)}, whose majorities need not overlap`
        )
      }
      const reused = next.members.find((each) => previous.removed.includes(each.id))
      if (!reused) return
      return `entry ${index} on server ${id} reuses the removed ID ${reused.id}`
    },
    removed({ before }, index) {
      for (let at = index; at <= before.lastIndex; at += 1) {
        if (configurationOf(before.entryAt(at))) markRollback()
      }
      return undefined
    },
  }),
}

const oneChangeAtATime: Invariant = {
  name: 'One Change at a Time',
  text: 'a leader’s log has at most one uncommitted configuration',
  section: '6; thesis 4.1',
  ofLogs: true,
  needs: 'members',
  watch: () => ({
    added({ id, now }, index, entry) {
      if (now.role !== 'Leader' || !configurationOf(entry)) return
      if (!hasConfigurationAfter(now, now.commitIndex, index - 1)) return
      return {
        message: `leader ${id} started a change at entry ${index} with another uncommitted`,
        evidence: [citeConfiguration(id, now, index)],
      }
    },
  }),
}

/** Until then, an earlier leader's change may be in logs that it doesn't know about. */
const ownTermFirst: Invariant = {
  name: 'Own Term First',
  text: 'a leader commits an entry of its term before a membership change',
  section: 'thesis 4.1, as corrected in 2015',
  ofLogs: true,
  needs: 'members',
  watch: () => ({
    added({ id, now }, index, entry) {
      const { commitIndex, role, term } = now
      if (role !== 'Leader' || !configurationOf(entry)) return
      // The initial configuration is part of the term's first entry, so it's exempt.
      if (now.entryAt(index - 1)?.term !== term) return
      const isInLog = commitIndex >= now.firstIndex
      if (!isInLog || now.entryAt(commitIndex)?.term === term) return
      return `leader ${id} changed the members before committing anything in term ${term}`
    },
  }),
}

/** If the log has no configuration, the last one committed before its start applies. */
const latestConfigApplies: Invariant = {
  name: 'Latest Configuration',
  text: 'a server uses the latest configuration in its log',
  section: '6; thesis 4.1',
  ofLogs: true,
  watch() {
    const committed = new Map<number, Configuration>()
    const expectedConfiguration = (view: ServerView) => {
      const fromLog = configurationBefore(view, view.lastIndex + 1)
      if (fromLog) return fromLog
      const compactedIndexes = [...committed.keys()].filter(
        (index) => index < view.firstIndex,
      )
      return committed.get(Math.max(...compactedIndexes))
    }
    const checkMembers = (
      { id, now }: { readonly id: number; readonly now: ServerView },
      isIncidental: boolean,
    ) => {
      const { members } = now as MembersView
      const expected = expectedConfiguration(now)
      if (!expected || formatMembers(expected) === members.join(', ')) return
      const source = citeConfiguration(id, now, now.lastIndex + 1)
      return {
        message:
          `server ${id} uses the members ${members.join(', ') || '(none)'}, ` +
          `but the latest configuration in its log is ${formatMembers(expected)}`,
        evidence: isIncidental ? [source] : [],
        isIncidental,
      }
    }
    return {
      changed: (server) =>
        server.now.role === 'Dead' ? undefined : checkMembers(server, true),
      committed(_server, index, entry) {
        const configuration = configurationOf(entry)
        if (configuration) committed.set(index, configuration)
        return undefined
      },
      elected: (server) => checkMembers(server, true),
      removed: (server) => checkMembers(server, false),
    }
  },
}

/** Learners, removed servers and other non-members never count toward a quorum. */
const onlyMembersCount: Invariant = {
  name: 'Only Members Count',
  text: 'elections and commits need a quorum of the current members',
  section: '6; thesis 4.1, 4.2.1',
  ofLogs: true,
  watch: (servers) => ({
    elected({ id, now }) {
      const { members, isRemoved } = now as MembersView
      if (hasConfigurationAfter(now, now.commitIndex, lastInheritedIndex(now)))
        markChangeInherited()
      if (isRemoved) return `server ${id} became leader although it knows it was removed`
      const voters = members.filter((member) => {
        const view = servers.get(member)?.now
        const hasVoted = view?.term === now.term && view.votedFor === id
        return hasVoted || (view?.term ?? 0) > now.term
      })
      if (voters.length > members.length / 2) return
      return (
        `server ${id} won term ${now.term} with votes from ${voters.join(', ')}, ` +
        `which is not a majority of ${members.join(', ')}`
      )
    },
    advanced({ id, now, before }) {
      if (now.role !== 'Leader' || now.commitIndex === before.commitIndex) return
      const { members } = now as MembersView
      const term = now.entryAt(now.commitIndex)?.term
      const replicas = members.filter((member) => {
        const view = servers.get(member)?.now
        if (!view || term === undefined) return view !== undefined
        return now.commitIndex < view.firstIndex || hasEntry(view, now.commitIndex, term)
      })
      if (replicas.length > members.length / 2) return
      return (
        `leader ${id} committed entry ${now.commitIndex}, but it is stored on ` +
        `${replicas.join(', ') || 'no server'}, not a majority of ${members.join(', ')}`
      )
    },
  }),
}

/** A pre-vote only proposes a term, so nobody may adopt it (thesis §9.6). */
const termsBeginWithCandidates: Invariant = {
  name: 'Terms Begin with Candidates',
  text: 'only an election starts a term, never a pre-vote',
  section: 'thesis 9.6',
  ofLogs: false,
  watch() {
    const startedTerms = new Set([0])
    return {
      changed({ id, now: { term, votedFor }, before }) {
        // A restarting server may load a term from before the checks began.
        if (votedFor === id || before.role === 'Dead') startedTerms.add(term)
        if (startedTerms.has(term)) return
        return `server ${id} is in term ${term}, but no server has been a candidate in it`
      },
    }
  },
}

/** Limits what a server may do after its removal or during a leadership transfer. */
const leavingServersStepAside: Invariant = {
  name: 'Clean Step-Down',
  text:
    'a server that knows its removal has committed neither leads nor campaigns, and ' +
    'a leader accepts no commands during a leadership transfer',
  section: 'thesis 3.10, 4.2.2',
  ofLogs: true,
  watch: () => ({
    changed({ id, now }) {
      const { isRemoved, role, term } = now as MembersView
      if (!isRemoved || role !== 'Candidate') return
      return `server ${id} is a candidate in term ${term} but knows it was removed`
    },
    advanced({ id, now }) {
      if (!(now as MembersView).isRemoved || now.role !== 'Leader') return
      return `server ${id} still leads term ${now.term} after its removal committed`
    },
    added({ id, now }, index, { command }) {
      const { isHandingOver, role } = now as MembersView
      if (!isHandingOver || role !== 'Leader' || command === null) return
      return `leader ${id} accepted entry ${index} during a leadership transfer`
    },
  }),
}

/** Within a term, a leader steps down only for CheckQuorum or its own removal. */
const leaderStability: Invariant = {
  name: 'Leader Stability',
  text: 'CheckQuorum never deposes a leader that a quorum has just answered',
  section: 'thesis 6.2',
  ofLogs: false,
  watch: () => ({
    changed({ id, now, before }) {
      if (before.role !== 'Leader' || now.role !== 'Follower') return
      const { term, isRemoved, hasRecentQuorum } = now as MembersView
      if (term !== before.term || isRemoved || !hasRecentQuorum) return
      return (
        `leader ${id} stepped down in term ${term}, although a quorum had answered ` +
        'a round begun within the election timeout'
      )
    },
  }),
}

/** Not a real invariant: it only records coverage goals. */
const membershipCoverage: Invariant = {
  name: 'Changes',
  text: 'coverage goals for membership changes',
  section: 'thesis 4',
  ofLogs: true,
  isCoverage: true,
  watch() {
    let currentLearner: number | null = null
    return {
      changed({ id, now, before }) {
        const { isRemoved, members } = now as MembersView
        const isCandidate = now.role === 'Candidate' && before.role !== 'Candidate'
        if (isCandidate && !members.includes(id)) markRemovedCampaign()
        const stepsDown = before.role === 'Leader' && now.role === 'Follower'
        if (stepsDown && isRemoved) markRemovedStepDown()
        if (stepsDown && currentLearner !== null) markCatchUpAborted()
        return undefined
      },
      advanced({ id, now, before }) {
        const { learner } = now as MembersView
        if (now.role === 'Leader') currentLearner = learner
        const snapshotIndex = now.snapshots?.lastIndex ?? 0
        const isNewSnapshot = snapshotIndex > (before.snapshots?.lastIndex ?? 0)
        if (isNewSnapshot && now.lastIndex === snapshotIndex) markSnapshotConfig()
        if (now.snapshots?.isArriving && id === currentLearner) markLearnerSnapshot()
        return undefined
      },
    }
  },
}

export const membershipInvariants: readonly Invariant[] = [
  majoritiesOverlap,
  oneChangeAtATime,
  ownTermFirst,
  latestConfigApplies,
  onlyMembersCount,
  termsBeginWithCandidates,
  leavingServersStepAside,
  leaderStability,
  membershipCoverage,
]

/** Whether the log has a configuration after `index`, up to `lastIndex`. */
function hasConfigurationAfter(
  view: ServerView,
  index: number,
  lastIndex = view.lastIndex,
): boolean {
  for (let at = Math.max(index + 1, view.firstIndex); at <= lastIndex; at += 1) {
    if (configurationOf(view.entryAt(at))) return true
  }
  return false
}

function lastInheritedIndex(view: ServerView): number {
  let index = view.lastIndex
  while (index >= view.firstIndex && view.entryAt(index)?.term === view.term) index -= 1
  return index
}

function hasEntry(view: ServerView, index: number, term: number): boolean {
  return view.entryAt(index)?.term === term
}

function configurationOf(entry: Entry | undefined): Configuration | undefined {
  return (entry as LogEntry | undefined)?.configuration
}

function configurationBefore(
  view: ServerView,
  index: number,
): Configuration | undefined {
  for (let at = index - 1; at >= view.firstIndex; at -= 1) {
    const found = configurationOf(view.entryAt(at))
    if (found) return found
  }
  return undefined
}

/** Where a server got its last configuration before `index`. */
function citeConfiguration(server: number, view: ServerView, index: number) {
  for (let at = index - 1; at >= view.firstIndex; at -= 1) {
    const entry = view.entryAt(at)
    if (entry && configurationOf(entry))
      return { kind: 'append', server, index: at, term: entry.term } as const
  }
  return { kind: 'snapshot', server } as const
}

function hasMember({ members }: Configuration, id: number): boolean {
  return members.some((member) => member.id === id)
}

function formatMembers({ members }: Configuration): string {
  return members.map(({ id }) => id).join(', ') || 'nobody'
}
