/** The state of a server process, as seen from outside and as it reports itself. */

/** Running, paused, down but restartable, or removed from the cluster and exited. */
export type ProcessState = 'runs' | 'stands still' | 'is down' | 'is gone'

/** The fields of a GET /status response that we use. */
export interface ServerStatus {
  readonly id: number
  readonly term: number
  readonly role: string
  readonly leader: number | null
  readonly commitIndex: number
  readonly lastApplied: number
  readonly log: { readonly first: number; readonly last: number }
  readonly blocked: boolean
  /** The latest configuration in its log. Empty on a server that is yet to join. */
  readonly members: readonly { readonly id: number }[]
  readonly peers: readonly { readonly id: number; readonly heardMsAgo: number | null }[]
  /** The rest are present in parts that support membership changes. */
  readonly lastLogTerm?: number
  readonly learner?: { readonly id: number } | null
  /** The servers that its configuration, committed or not, has removed. */
  readonly removed?: readonly number[]
}
