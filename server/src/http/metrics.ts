/** Prometheus metrics, served at GET /metrics. */

import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client'
import type { Gauges, Report } from '../part.ts'
import type { Answer } from '../protocol.ts'
import { type Reply, textReply } from './reply.ts'

export interface Metrics {
  /** Starts timing an operation. Call the returned function with its outcome. */
  start(op: string): (outcome: Answer['outcome']) => void
  reply(): Promise<Reply>
}

/** Latency buckets in seconds, from a fast fsync to the request timeout. */
const BUCKETS_S = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 5]
const BATCH_SIZE = 256

export interface MetricsOptions {
  readonly service: { gauge(): Gauges }
  readonly report: () => Report
  /** The number of members of the cluster, if it can change. */
  readonly members?: () => number | undefined
  /** Milliseconds since an arbitrary starting point. */
  readonly now: () => number
  /** Leaves out the process's metrics, whose monitors can never be stopped. */
  readonly isEmbedded?: boolean
}

export function createMetrics({
  service,
  report,
  members = () => undefined,
  now,
  isEmbedded,
}: MetricsOptions): Metrics {
  const registry = new Registry()
  const registers = [registry]
  if (!isEmbedded) collectDefaultMetrics({ register: registry })
  const operations = new Counter({
    name: 'kv_operations_total',
    help: 'Completed operations, by type and outcome',
    labelNames: ['op', 'outcome'],
    registers,
  })
  const durations = new Histogram({
    name: 'kv_operation_duration_seconds',
    help: 'Latency from the arrival of an operation to its response',
    labelNames: ['op'],
    buckets: BUCKETS_S,
    registers,
  })
  const gauges: readonly [
    name: string,
    help: string,
    value: () => number | undefined,
  ][] = [
    ['raft_term', 'Current term', () => report().term],
    [
      'raft_is_leader',
      '1 if this server is the leader',
      () => Number(report().isLeader),
    ],
    [
      'raft_commit_index',
      'Index of the last entry known to be committed',
      () => report().commitIndex,
    ],
    ['raft_last_applied', 'Index of the last applied entry', () => report().lastApplied],
    ['raft_first_log_index', 'Index of the first entry', () => report().firstLogIndex],
    [
      'raft_snapshot_index',
      'Index of the last entry covered by the snapshot',
      () => report().snapshotIndex,
    ],
    ['raft_last_log_index', 'Index of the last entry', () => report().lastLogIndex],
    ['raft_members', 'Cluster members in the latest configuration', members],
    ['kv_keys', 'Keys in the store', () => service.gauge().keys],
    ['kv_waiting_clients', 'Waiting clients', () => service.gauge().clients],
    ['kv_waiting_entries', 'Accepted, unapplied entries', () => service.gauge().entries],
    ['kv_waiting_reads', 'Pending reads', () => service.gauge().reads],
    ['kv_sessions', 'Open client sessions', () => service.gauge().sessions],
    [
      'kv_answer_bytes',
      'Size of the responses cached for retries',
      () => service.gauge().answerBytes,
    ],
  ]
  for (const [name, help, value] of gauges) {
    // The part lacks the feature.
    if (value() === undefined) continue
    new Gauge({
      name,
      help,
      registers,
      collect() {
        this.set(value() as number)
      },
    })
  }
  // Recording in batches is cheaper, and no response has to wait for its own metrics.
  const finished: { op: string; outcome: string; seconds: number }[] = []
  const record = () => {
    for (const { op, outcome, seconds } of finished.splice(0)) {
      operations.inc({ op, outcome })
      durations.observe({ op }, seconds)
    }
  }
  return {
    start(op) {
      const startedAt = now()
      return (outcome) => {
        finished.push({ op, outcome, seconds: (now() - startedAt) / 1000 })
        if (finished.length === BATCH_SIZE) setImmediate(record)
      }
    },
    async reply() {
      record()
      return textReply(200, registry.contentType, await registry.metrics())
    },
  }
}
