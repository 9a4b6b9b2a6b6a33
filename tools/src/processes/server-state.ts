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
  /** Present in parts that support membership changes. */
  readonly members?: readonly { readonly id: number }[]
  readonly learner?: { readonly id: number } | null
  /** Servers that were permanently removed. */
  readonly removed?: readonly number[]
}
