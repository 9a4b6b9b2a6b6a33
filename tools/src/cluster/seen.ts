/** The data that the cluster command sends to its page. */

import type { Condition, Status } from '../processes/server.ts'
import type { Outcome } from '../testlog/event.ts'
import type { Second } from './meter.ts'
import type { Standing } from './standing.ts'

export interface SeenServer {
  readonly id: number
  readonly address: string
  readonly pid: number | null
  readonly condition: Condition
  /** How the process last exited, or null if it never has. */
  readonly ending: string | null
  readonly isBlocked: boolean
  /** Its membership state. Null if unknown, or if the part has fixed membership. */
  readonly standing: Standing | null
  /** The peers to which its outgoing link is cut or delayed. */
  readonly cutTo: readonly number[]
  readonly slowTo: readonly number[]
  /** Null if the server doesn't respond. */
  readonly status: Status | null
}

export interface SeenRound {
  readonly number: number
  readonly verdict: string
  readonly counts: Readonly<Record<Outcome, number>>
  readonly faults: number
}

export interface Seen {
  readonly part: string
  /** Whether the part supports membership changes and leadership transfer. */
  readonly hasMembers: boolean
  readonly servers: readonly SeenServer[]
  readonly seconds: readonly Second[]
  /** The number of test log events so far. */
  readonly events: number
  /** Whether chaos is on, and its verdicts so far, oldest first. */
  readonly isChaos: boolean
  readonly rounds: readonly SeenRound[]
}

/** The result of an operation sent from the console. */
export interface Answered {
  readonly outcome: Outcome
  readonly ms: number
  readonly text: string
}

/** A directory, relative to the page's URL, and the pages in it. */
export interface Saved {
  readonly folder: string
  readonly timeline: string
  /** Null if the console sent no operations. */
  readonly history: string | null
}
