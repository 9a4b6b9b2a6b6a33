import { DEFINITIONS } from '../../../base/testlog/invariants.ts'
import type { Invariant } from './invariant.ts'

export const electionSafety: Invariant = {
  name: 'Election Safety',
  text: DEFINITIONS['Election Safety'],
  section: 'Figure 3; 5.2',
  ofLogs: false,
  watch() {
    /** The leader of each term, over the whole run. */
    const leaders = new Map<number, number>()
    return {
      memory: leaders,
      elected({ id, now: { term } }) {
        const firstLeader = leaders.get(term) ?? id
        leaders.set(term, id)
        if (firstLeader === id) return
        return {
          message: `servers ${firstLeader} and ${id} were both elected leader of term ${term}`,
          evidence: [{ kind: 'election', server: firstLeader, term }],
        }
      },
    }
  },
}

export const oneVotePerTerm: Invariant = {
  name: 'One Vote per Term',
  text: DEFINITIONS['One Vote per Term'],
  section: 'Figure 2; 5.2',
  ofLogs: false,
  watch: () => ({
    changed({ id, now, before }) {
      const { term, votedFor } = before
      if (votedFor === null || now.term !== term || now.votedFor === votedFor) return
      return {
        message:
          `server ${id} voted for ${votedFor} in term ${term}, ` +
          `then changed its vote to ${now.votedFor}`,
        evidence: [{ kind: 'vote', server: id, term }],
      }
    },
  }),
}

export const monotonicTerm: Invariant = {
  name: 'Monotonic Term',
  text: DEFINITIONS['Monotonic Term'],
  section: 'Figure 2; 5.1',
  ofLogs: false,
  watch: () => ({
    changed({ id, now, before }) {
      if (now.term >= before.term) return
      if (!Number.isInteger(now.term)) {
        return `server ${id}’s term changed from ${before.term} to ${now.term}, which is not an integer`
      }
      return `server ${id}’s term decreased from ${before.term} to ${now.term}`
    },
  }),
}

export const leaseSafety: Invariant = {
  name: 'Lease Safety',
  text: DEFINITIONS['Lease Safety'],
  section: 'thesis 6.4.1',
  ofLogs: false,
  needs: 'leases',
  watch: (servers) => ({
    elected({ id, now: { term } }) {
      for (const { id: otherId, now } of servers.values()) {
        if (now.term >= term || !now.hasLease) continue
        return {
          message:
            `server ${id} became leader of term ${term} while server ${otherId} ` +
            `still held its lease from term ${now.term}`,
          evidence: [{ kind: 'election', server: id, term, leaseHolder: otherId }],
        }
      }
      return undefined
    },
  }),
}
