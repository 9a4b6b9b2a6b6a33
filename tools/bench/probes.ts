/** Sends a steady stream of puts to every server, to detect when service resumes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from './benchmark.ts'
import type { KvCluster } from './clusters.ts'
import { parseStatusCode, RawHttpConnection } from './connection.ts'

/**
 * Puts go to the servers round-robin at this interval, without waiting for earlier ones,
 * so that an unresponsive server doesn't delay the others.
 */
const INTERVAL_MS = 3
/** A put is abandoned after this long. Newer ones are in flight by then. */
const REQUEST_TIMEOUT_MS = 1_000
const POLLING = { everyMs: 1, forMs: 60_000 }

interface Success {
  /** Times come from `performance.now()`. */
  readonly startedAt: number
  readonly completedAt: number
}

export class AvailabilityProbes {
  private readonly cluster: KvCluster
  private readonly timer: NodeJS.Timeout
  private sentCount = 0
  private successes: Success[] = []

  constructor(cluster: KvCluster) {
    this.cluster = cluster
    this.timer = setInterval(() => this.sendNext(), INTERVAL_MS)
  }

  /**
   * The completion time of the first successful put that started at or after `since`.
   * Earlier puts don't count, since their responses may already have been in flight.
   */
  async firstSuccess(since: number): Promise<number> {
    this.successes = []
    const message = `${this.cluster.name} was unavailable for ${POLLING.forMs / 1000} s`
    return eventually(message, POLLING, async () => {
      const first = this.successes.find(({ startedAt }) => startedAt >= since)
      return first?.completedAt ?? null
    })
  }

  stop(): void {
    clearInterval(this.timer)
  }

  private sendNext(): void {
    const { addresses } = this.cluster
    this.sentCount += 1
    const address = addresses[this.sentCount % addresses.length] as string
    void this.put(address, performance.now())
  }

  /** Follows redirects. A rejected put isn't retried, since the next is in flight. */
  private async put(address: string, startedAt: number): Promise<void> {
    const response = await this.send(address).catch(() => null)
    const redirect = /^location: http:\/\/([^/]+)/im.exec(response ?? '')?.[1]
    if (redirect) return this.put(redirect, startedAt)
    if (response && parseStatusCode(response) === 200) {
      this.successes.push({ startedAt, completedAt: performance.now() })
    }
  }

  private async send(address: string): Promise<string | null> {
    const connection = await RawHttpConnection.open(address)
    const request = this.cluster.put(address, 'probe', 'x')
    return Promise.race([
      connection.send(request),
      sleep(REQUEST_TIMEOUT_MS, null),
    ]).finally(() => connection.close())
  }
}
