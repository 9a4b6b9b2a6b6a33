import { DEFINITIONS } from '../../../base/testlog/invariants.ts'
import type { Invariant } from './invariant.ts'

export const snapshotSafety: Invariant = {
  name: 'Snapshot Coverage',
  text: DEFINITIONS['Snapshot Coverage'],
  section: '7',
  ofLogs: true,
  needs: 'takeSnapshot',
  watch() {
    /** The last index in each server's latest snapshot, across restarts. */
    const snapshotIndexes = new Map<number, number>()
    return {
      memory: snapshotIndexes,
      advanced({ id, now }) {
        const { snapshots, firstIndex, commitIndex } = now
        if (!snapshots) return
        const { lastIndex } = snapshots
        const previousIndex = snapshotIndexes.get(id) ?? 0
        snapshotIndexes.set(id, lastIndex)
        if (lastIndex < previousIndex) {
          return {
            message: `server ${id}’s snapshot moved backward from entry ${previousIndex} to ${lastIndex}`,
            evidence: [{ kind: 'snapshot', server: id }],
            isIncidental: true,
          }
        }
        if (lastIndex > commitIndex) {
          return (
            `server ${id} has a snapshot up to entry ${lastIndex}, ` +
            `but has only committed up to ${commitIndex}`
          )
        }
        if (firstIndex <= lastIndex + 1) return
        return (
          `server ${id}’s log starts at entry ${firstIndex}, ` +
          `but its snapshot ends at ${lastIndex}`
        )
      },
    }
  },
}
