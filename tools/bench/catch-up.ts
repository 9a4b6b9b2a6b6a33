/**
 * Measures how a server behind slow links catches up while the cluster is under load.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Link } from './link.ts'
import { formatMs, formatTable } from './report.ts'
import { latencies } from './statistics.ts'

/** The server behind the slow links, out of three. */
export const THROTTLED_SERVER = 2

/** The background load: command interval, command length and minimum duration. */
const INTERVAL_MS = 5
export const COMMAND_LENGTH = 100
const LOAD_MS = 3_000

/** The links between the far server and the others, whichever side connects. */
export class ThrottledLinks {
  private readonly links = [new Link(), new Link()] as const
  private readonly routes = new Map<string, Promise<string>>()

  /** The address that `from` should use to reach `to`. */
  readonly route = async (
    from: number,
    to: number,
    address: string,
  ): Promise<string> => {
    const link = this.links[Math.min(from, to)]
    if (from === to || Math.max(from, to) !== THROTTLED_SERVER || !link) return address
    const route =
      this.routes.get(`${from}-${to}`) ?? link.listen(to === THROTTLED_SERVER, address)
    this.routes.set(`${from}-${to}`, route)
    return route
  }

  limit(bytesPerSecond: number): void {
    for (const link of this.links) link.limit(bytesPerSecond)
  }

  blackHole(): void {
    for (const link of this.links) link.blackHole()
  }

  /** The number of bytes sent to the far server. */
  get sentBytes(): number {
    return this.links.reduce((sum, { forward }) => sum + forward.bytes, 0)
  }

  close(): void {
    for (const link of this.links) link.close()
  }
}

/** Three servers, the last of which is behind the slow links. */
export interface CatchUpCluster {
  readonly links: ThrottledLinks
  term(): Promise<number>
  /** Commits one background command. @returns whether it succeeded. */
  commit(): Promise<boolean>
  /** Makes the far server fall behind. */
  fallBehind(): Promise<void>
  /** Brings it online. @returns whether it caught up with every committed entry. */
  rejoin(): Promise<boolean>
}

export type CatchUpResult = Awaited<ReturnType<typeof measureCatchUpUnderLoad>>

export async function measureCatchUpUnderLoad(
  cluster: CatchUpCluster,
  bytesPerSecond: number,
) {
  const { links } = cluster
  const loadBefore = await startLoad(cluster).until(sleep(LOAD_MS))
  const term = await cluster.term()
  await cluster.fallBehind()
  links.limit(bytesPerSecond)
  const startedAt = performance.now()
  const bytesBefore = links.sentBytes
  const backgroundLoad = startLoad(cluster)
  const caughtUp = cluster.rejoin().then((didCatchUp) => ({
    tookMs: didCatchUp ? performance.now() - startedAt : null,
    sentBytes: links.sentBytes - bytesBefore,
    /** How many background commands had been submitted by then. */
    taken: backgroundLoad.submitted,
  }))
  const load = await backgroundLoad.until(Promise.all([caughtUp, sleep(LOAD_MS)]))
  /** How far the term advanced. */
  const depositions = (await cluster.term()) - term
  return { bytesPerSecond, ...(await caughtUp), depositions, loadBefore, load }
}

/** An open-loop load: commands go out on schedule, however slow earlier ones are. */
function startLoad({ commit }: CatchUpCluster) {
  const timesMs: number[] = []
  const submitOne = async () => {
    const startedAt = performance.now()
    if (await commit()) timesMs.push(performance.now() - startedAt)
  }
  return {
    submitted: 0,
    async until(end: Promise<unknown>) {
      const stop = new AbortController()
      const ended = end.finally(() => stop.abort())
      const startedAt = performance.now()
      const pending: Promise<void>[] = []
      while (!stop.signal.aborted) {
        const dueMs = startedAt + this.submitted * INTERVAL_MS
        await sleep(Math.max(0, dueMs - performance.now()))
        this.submitted += 1
        pending.push(submitOne())
      }
      await ended
      await Promise.race([Promise.all(pending), sleep(LOAD_MS)])
      const { submitted } = this
      return { submitted, committed: timesMs.length, ...latencies(timesMs) }
    },
  }
}

/** @param leadingColumns say which case each row is, as in `formatColumns`. */
export function formatLoadTable<Row extends CatchUpResult>(
  rows: readonly Row[],
  leadingColumns: Readonly<Record<string, (row: Row) => string>>,
): string {
  return [
    `Background load of ${1000 / INTERVAL_MS} commands/s (in parentheses: before throttling):`,
    '',
    formatTable([
      [...Object.keys(leadingColumns), 'committed', 'p50', '', 'p99', ''],
      ...rows.map((row) => [
        ...Object.values(leadingColumns).map((cell) => cell(row)),
        `${row.load.committed} of ${row.load.submitted}`,
        formatMs(row.load.p50Ms),
        `(${formatMs(row.loadBefore.p50Ms)})`,
        formatMs(row.load.p99Ms),
        `(${formatMs(row.loadBefore.p99Ms)})`,
      ]),
    ]),
  ].join('\n')
}

export function formatBandwidth({ bytesPerSecond }: CatchUpResult): string {
  return `${bytesPerSecond / 1e6} MB/s`
}

export function msOrNever(value: number | null): string {
  return value === null ? 'forever' : formatMs(value)
}
