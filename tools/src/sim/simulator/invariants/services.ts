/** Invariants on the state machines and responses of parts that serve clients. */
import { DEFINITIONS } from '../../../base/testlog/invariants.ts'
import type { Entry } from '../view.ts'
import type { Invariant, ObservedServer, ViolationMessage } from './invariant.ts'
import { describeDifference } from './state-difference.ts'

const equalStates: Invariant = {
  name: 'Equal States',
  text: DEFINITIONS['Equal States'],
  section: '2; 5.4.3',
  ofLogs: true,
  watch() {
    /** By index, the state of the first server that applied the entry. */
    const states = new Map<number, { readonly id: number; readonly state: string }>()
    const compareState = (
      { id, now: { state } }: ObservedServer,
      index: number,
    ): ViolationMessage => {
      if (state === undefined) return
      const first = states.get(index)
      if (!first) states.set(index, { id, state })
      else if (first.state !== state) {
        return {
          message: `after entry ${index}, ${describeDifference({ id, state }, first)}`,
          evidence: [{ kind: 'apply', index }],
        }
      }
      return
    }
    return {
      applied: compareState,
      /** A snapshot must produce the same state as the entries that it replaces. */
      advanced(server) {
        const { now, before } = server
        if (now.lastApplied > before.lastApplied)
          return compareState(server, now.lastApplied)
        return
      },
    }
  },
}

const notDoneNeverApplied: Invariant = {
  name: 'Definite Failure',
  text: DEFINITIONS['Definite Failure'],
  section: '8',
  ofLogs: true,
  watch() {
    const describeEntry = (index: number, { term }: Entry) => `${index} (term ${term})`
    const denied = new Set<string>()
    const committed = new Set<string>()
    return {
      denied({ id }, index, entry) {
        const entryLabel = describeEntry(index, entry)
        denied.add(entryLabel)
        if (!committed.has(entryLabel)) return
        return {
          message: `server ${id} told a client that entry ${entryLabel} was not done, but it was committed`,
          evidence: [{ kind: 'commit', index, term: entry.term }],
        }
      },
      committed({ id }, index, entry) {
        const entryLabel = describeEntry(index, entry)
        committed.add(entryLabel)
        if (!denied.has(entryLabel)) return
        return {
          message: `server ${id} committed entry ${entryLabel} after a client was told that it was not done`,
          evidence: [{ kind: 'denial', index, term: entry.term }],
        }
      },
    }
  },
}

export const SERVICE_INVARIANTS: readonly Invariant[] = [
  equalStates,
  notDoneNeverApplied,
]
