import { DEFINITIONS } from '../../../base/testlog/invariants.ts'
import type { Entry } from '../view.ts'
import { formatEntry, type Invariant, isSameEntry } from './invariant.ts'

export const leaderAppendOnly: Invariant = {
  name: 'Leader Append-Only',
  text: DEFINITIONS['Leader Append-Only'],
  section: 'Figure 3; 5.3',
  ofLogs: true,
  watch: () => ({
    removed({ id, now, before }, index) {
      const isStillLeader = now.role === 'Leader' && now.term === before.term
      if (!isStillLeader || before.role !== 'Leader') return
      return (
        `server ${id} removed entry ${index} from its own log while it was leader of ` +
        `term ${before.term}`
      )
    },
  }),
}

/** By induction, logs are identical so far if each entry and its previous term match. */
export const logMatching: Invariant = {
  name: 'Log Matching',
  text: DEFINITIONS['Log Matching'],
  section: 'Figure 3; 5.3',
  ofLogs: true,
  watch() {
    type KnownEntry = Entry & { readonly prevTerm: number | undefined }
    /** Every entry that was ever in a log, by index and term. */
    const entries = new Map<string, KnownEntry>()
    return {
      memory: entries,
      added({ id, before }, index, { term, command }) {
        const key = `${index} of ${term}`
        const existing = entries.get(key)
        // The previous term is unknown if that entry has been compacted.
        const prevTerm = index === 1 ? 0 : before.entryAt(index - 1)?.term
        if (!existing) {
          entries.set(key, { term, command, prevTerm })
          return
        }
        const isPrevUnknown = prevTerm === undefined || existing.prevTerm === undefined
        if (
          existing.command === command &&
          (isPrevUnknown || existing.prevTerm === prevTerm)
        )
          return
        return {
          message:
            `server ${id} and another server both have entry ${index} with ` +
            `term ${term}, but their logs differ at or before that index`,
          evidence: [{ kind: 'append', index, term }],
        }
      },
    }
  },
}

export const leaderCompleteness: Invariant = {
  name: 'Leader Completeness',
  text: DEFINITIONS['Leader Completeness'],
  section: 'Figure 3; 5.4',
  ofLogs: true,
  watch(servers) {
    /** Each committed entry, at index - 1, with the term in which it was committed. */
    const committed: (Entry & { readonly inTerm: number })[] = []
    return {
      memory: committed,
      committed({ id, now: { term } }, index, entry) {
        if (committed[index - 1]) return
        committed[index - 1] = { term: entry.term, command: entry.command, inTerm: term }
        for (const { id: leader, before } of servers.values()) {
          if (before.role !== 'Leader' || before.term <= term) continue
          if (isSameEntry(before.entryAt(index), entry)) continue
          return {
            message:
              `server ${id} committed ${formatEntry(entry)} as entry ${index} in term ${term}, ` +
              `but server ${leader} is leader of term ${before.term} without it`,
            evidence: [{ kind: 'election', server: leader, term: before.term }],
          }
        }
      },
      /** By Log Matching, a log with the last committed entry has them all. */
      elected({ id, now }) {
        let index = committed.length
        while (index > 0 && (committed[index - 1]?.inTerm ?? 0) >= now.term) index -= 1
        const lastCommitted = committed[index - 1]
        if (
          !lastCommitted ||
          index < now.firstIndex ||
          isSameEntry(now.entryAt(index), lastCommitted)
        )
          return
        return {
          message:
            `server ${id} is leader of term ${now.term} without entry ${index}, ` +
            `which was committed in term ${lastCommitted.inTerm}`,
          evidence: [{ kind: 'commit', index, term: lastCommitted.term }],
        }
      },
    }
  },
}
