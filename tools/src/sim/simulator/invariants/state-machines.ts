import { DEFINITIONS } from '../../../base/testlog/invariants.ts'
import type { Entry } from '../view.ts'
import { formatEntry, type Invariant, isSameEntry } from './invariant.ts'

export const stateMachineSafety: Invariant = {
  name: 'State Machine Safety',
  text: DEFINITIONS['State Machine Safety'],
  section: 'Figure 3; 5.4.3',
  ofLogs: true,
  watch() {
    /** Every entry that any server has committed, stored at index - 1. */
    const committed: Entry[] = []
    return {
      memory: committed,
      removed({ id, before, now }, firstIndex) {
        if (firstIndex > before.commitIndex) return
        for (let index = firstIndex; index <= before.commitIndex; index += 1) {
          if (isSameEntry(before.entryAt(index), now.entryAt(index))) continue
          return {
            message: `server ${id} removed entry ${index}, which it had already committed`,
            evidence: [{ kind: 'commit', server: id, index }],
          }
        }
        return {
          message:
            `server ${id} rewrote committed entry ${firstIndex} with an equal copy; ` +
            'on a disk, a crash during that write could lose the entries after it',
          evidence: [{ kind: 'commit', server: id, index: firstIndex }],
        }
      },
      committed({ id }, index, entry) {
        const existing = committed[index - 1] ?? entry
        committed[index - 1] = existing
        if (isSameEntry(existing, entry)) return
        return {
          message:
            `server ${id} committed ${formatEntry(entry)} as entry ${index}, ` +
            `but ${formatEntry(existing)} was already committed there`,
          evidence: [{ kind: 'commit', index, term: existing.term }],
        }
      },
      applied({ id, before: { lastApplied } }, index) {
        if (index === lastApplied + 1) return
        return (
          `server ${id} applied entry ${index} after entry ${lastApplied}; ` +
          'entries must be applied exactly once, in log order'
        )
      },
    }
  },
}

export const monotonicCommit: Invariant = {
  name: 'Monotonic Commit',
  text: DEFINITIONS['Monotonic Commit'],
  section: 'Figure 2; 5.3',
  ofLogs: true,
  watch: () => ({
    advanced({ id, now, before }) {
      const { commitIndex, lastApplied, lastIndex } = now
      if (commitIndex < before.commitIndex) {
        return (
          `server ${id}’s commit index decreased from ${before.commitIndex} ` +
          `to ${commitIndex}`
        )
      }
      if (commitIndex <= lastIndex && lastApplied <= commitIndex) return
      return (
        `server ${id} has lastApplied ${lastApplied} and commitIndex ${commitIndex}, ` +
        `and its log ends at ${lastIndex}; each must be at most the next`
      )
    },
  }),
}
