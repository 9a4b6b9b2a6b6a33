/** Two views of a real server: what has become of its process, and what it reports. */

/**
 * A `paused` process has been sent SIGSTOP. A server that is `down` has exited or was
 * killed, and can be restarted. A `removed` one has left the cluster and exited for good.
 */
export type ProcessState = 'running' | 'paused' | 'down' | 'removed'

/** A response to `GET /status` (see docs/http.md), without the fields that we don't use. */
export interface ServerStatus {
  readonly id: number
  readonly term: number
  readonly role: string
  /** The ID of the server that it believes to be the leader. */
  readonly leader: number | null
  readonly commitIndex: number
  readonly lastApplied: number
  /** The indexes of the first and last entries in its log. */
  readonly log: { readonly first: number; readonly last: number }
  /** Whether `POST /block` has isolated it from its peers. */
  readonly blocked: boolean
  /** The latest configuration in its log. Empty on a server that is yet to join. */
  readonly members: readonly { readonly id: number }[]
  /** How long ago it last heard from each peer, or null if it never has. */
  readonly peers: readonly { readonly id: number; readonly heardMsAgo: number | null }[]

  // Only parts that support membership changes report the remaining fields.

  readonly lastLogTerm?: number
  /** The new server that this leader is catching up before it adds it. */
  readonly learner?: { readonly id: number } | null
  /** The servers that its configuration, committed or not, has removed. */
  readonly removed?: readonly number[]
}
