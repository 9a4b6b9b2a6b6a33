/** The data that the cluster command sends to its page. */

import type { Outcome } from '../../base/testlog/event.ts'
import type { ClusterQuorum } from '../processes/quorum.ts'
import type { ProcessState, ServerStatus } from '../processes/server-state.ts'
import type { MembershipState } from './membership.ts'
import type { MeterSample } from './meter.ts'

export interface ServerView {
  readonly id: number
  readonly address: string
  readonly pid: number | null
  readonly processState: ProcessState
  /** How the process last exited, or null if it never has. */
  readonly ending: string | null
  readonly isBlocked: boolean
  /** Its membership state. Null if unknown, or if the part has fixed membership. */
  readonly standing: MembershipState | null
  /** The peers to which its outgoing link is cut or delayed. */
  readonly cutTo: readonly number[]
  readonly slowTo: readonly number[]
  /** Null if the server doesn't respond. */
  readonly status: ServerStatus | null
}

export interface RoundView {
  readonly number: number
  readonly verdict: string
  readonly counts: Readonly<Record<Outcome, number>>
  readonly faults: number
}

export interface ClusterView {
  readonly part: string
  readonly isLearnerCode: boolean
  /** Where that code has thrown, as sentences. */
  readonly exceptions: readonly string[]
  /** Whether the part supports membership changes and leadership transfer. */
  readonly hasMembers: boolean
  readonly servers: readonly ServerView[]
  readonly quorum: ClusterQuorum
  readonly seconds: readonly MeterSample[]
  /** The number of test log events so far. */
  readonly events: number
  /** Whether chaos is on, and its verdicts so far, oldest first. */
  readonly isChaos: boolean
  readonly rounds: readonly RoundView[]
}

/** The result of an operation sent from the console. */
export interface ConsoleResponse {
  readonly outcome: Outcome
  readonly ms: number
  readonly text: string
}

/** A directory, relative to the page's URL, and the pages in it. */
export interface SavedRun {
  readonly folder: string
  /** Where it is on disk. */
  readonly path: string
  readonly timeline: string
  /** Null if the console sent no operations. */
  readonly history: string | null
}
