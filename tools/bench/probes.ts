/** Sends a steady stream of puts to every server, to detect when service resumes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { BenchError } from './benchmark.ts'
import type { KvCluster } from './clusters.ts'
import { Connection, statusOf } from './connection.ts'

/**
 * Puts go to the servers round-robin at this interval, without waiting for earlier ones,
 * so that an unresponsive server doesn't delay the others.
 */
const INTERVAL_MS = 3
/** A put is abandoned after this long. Newer ones are in flight by then. */
const PATIENCE_MS = 1_000
const GIVE_UP_MS = 60_000
const LOOK_MS = 1

interface Done {
  /** Times come from `performance.now()`. */
  readonly begunAt: number
  readonly answeredAt: number
}

export class Probes {
  private readonly cluster: KvCluster
  private readonly timer: NodeJS.Timeout
  private begun = 0
  private done: Done[] = []

  constructor(cluster: KvCluster) {
    this.cluster = cluster
    this.timer = setInterval(() => this.begin(), INTERVAL_MS)
  }

  /**
   * The completion time of the first successful put that started at or after `since`.
   * Earlier puts don't count, since their responses may already have been in flight.
   */
  async firstDone(begunFrom: number): Promise<number> {
    this.done = []
    while (performance.now() < begunFrom + GIVE_UP_MS) {
      const first = this.done.find(({ begunAt }) => begunAt >= begunFrom)
      if (first) return first.answeredAt
      await sleep(LOOK_MS)
    }
    throw new BenchError(
      `${this.cluster.name} was unavailable for ${GIVE_UP_MS / 1000} s`,
    )
  }

  stop(): void {
    clearInterval(this.timer)
  }

  private begin(): void {
    const { addresses } = this.cluster
    this.begun += 1
    const address = addresses[this.begun % addresses.length] as string
    void this.put(address, performance.now())
  }

  /** Follows redirects. A rejected put isn't retried, since the next is in flight. */
  private async put(address: string, begunAt: number): Promise<void> {
    const answer = await this.ask(address).catch(() => null)
    const next = /^location: http:\/\/([^/]+)/im.exec(answer ?? '')?.[1]
    if (next) return this.put(next, begunAt)
    if (answer && statusOf(answer) === 200) {
      this.done.push({ begunAt, answeredAt: performance.now() })
    }
  }

  private async ask(address: string): Promise<string | null> {
    const connection = await Connection.open(address)
    const request = this.cluster.put(address, 'probe', 'x')
    return Promise.race([connection.ask(request), sleep(PATIENCE_MS, null)]).finally(
      () => connection.close(),
    )
  }
}
