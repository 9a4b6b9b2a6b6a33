/** Queries and operator commands, sent over the servers' HTTP API. */
import { setTimeout as sleep } from 'node:timers/promises'
import { UsageError } from '../../base/cli/exit.ts'
import type { ClusterHandle } from './cluster-handle.ts'
import { type AdminRequest, fetchText, sendRequest } from './requests.ts'

const POLL_MS = 50
/** A leader responds to a membership change or a transfer within 5 s. */
const CHANGE_TIMEOUT_MS = 6_000
const START_TIMEOUT_MS = 120_000

/** Why a request failed, or why its outcome is unknown. Null if it succeeded. */
export type Problem = string | { readonly unknown: string } | null

export class ClusterAdmin {
  private readonly cluster: ClusterHandle

  constructor(cluster: ClusterHandle) {
    this.cluster = cluster
  }

  /** The leader that a quorum follows, or null if there is none. */
  async leader(): Promise<number | null> {
    const { cluster } = this
    return cluster.quorum(await cluster.statuses()).leader?.id ?? null
  }

  /** @throws UsageError if no leader is elected in time. */
  async waitForLeader(signal?: AbortSignal): Promise<number> {
    const deadline = performance.now() + START_TIMEOUT_MS
    while (performance.now() < deadline) {
      signal?.throwIfAborted()
      const leader = await this.leader()
      if (leader !== null) return leader
      await sleep(POLL_MS)
    }
    throw new UsageError(
      `no leader was elected within ${START_TIMEOUT_MS / 1000} s; the servers’ output is ` +
        `in ${this.cluster.folder}`,
    )
  }

  /** The members according to the leader, or null if there is no leader. */
  async members(): Promise<readonly number[] | null> {
    const leader = await this.leader()
    const status = leader === null ? null : await this.cluster.status(leader)
    return status?.members.map(({ id }) => id) ?? null
  }

  /** A stale read of a server's whole store. Null if the server doesn't respond. */
  dumpStore(id: number): Promise<string | null> {
    return fetchText(this.cluster.address(id), 'GET', '/kv?consistency=stale')
  }

  /** Has no effect in a part without snapshots. */
  async takeSnapshot(id: number): Promise<void> {
    if ((await fetchText(this.cluster.address(id), 'POST', '/snapshot')) === null) return
    this.cluster.logFault(`snapshot server ${id}`, { kind: 'snapshot', peer: id })
  }

  /** Asks the leader to remove a server. */
  async remove(id: number): Promise<Problem> {
    const wasMember = (await this.members())?.includes(id)
    const error = await this.sendToLeader({ method: 'DELETE', path: `/members/${id}` })
    if (error !== null) return error
    const fault = { kind: 'remove-server', peer: id, over: true } as const
    if (wasMember !== false) this.cluster.logFault(`removed server ${id}`, fault)
    this.cluster.markRemoved([id])
    return null
  }

  async transferLeadership(to: number): Promise<Problem> {
    if ((await this.leader()) === to) return null
    const request = { method: 'POST', path: '/transfer', body: { to } } as const
    const error = await this.sendToLeader(request)
    const fault = { kind: 'transfer', peer: to, over: true } as const
    if (error === null) this.cluster.logFault(`made server ${to} the leader`, fault)
    return error
  }

  private async sendToLeader(request: AdminRequest): Promise<Problem> {
    const leader = await this.leader()
    if (leader === null) return 'there is no leader'
    const address = this.cluster.address(leader)
    const response = await sendRequest(address, request, CHANGE_TIMEOUT_MS)
    if (!response || response.statusCode === 504)
      return { unknown: `server ${leader} could not confirm it` }
    if (response.statusCode === 200) return null
    return (JSON.parse(response.text) as { error: string }).error
  }
}
