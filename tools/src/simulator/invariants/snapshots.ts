import { DEFINITIONS } from '../../testlog/invariants.ts'
import type { Invariant } from './invariant.ts'

export const snapshotSafety: Invariant = {
  name: 'Snapshots Go On',
  text: DEFINITIONS['Snapshots Go On'],
  section: '7',
  ofLogs: true,
  watch() {
    /** The last index in each server's latest snapshot, across restarts. */
    const latest = new Map<number, number>()
    return {
      memory: latest,
      advanced({ id, now }) {
        const { snapshots, firstIndex, commitIndex } = now
        if (!snapshots) return
        const { lastIndex } = snapshots
        const before = latest.get(id) ?? 0
        latest.set(id, lastIndex)
        if (lastIndex < before) {
          return `server ${id}’s snapshot moved backward from entry ${before} to ${lastIndex}`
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
