import { expect, test } from 'vitest'
import { Meter } from '../../../src/live/cluster/meter.ts'

/** A GET /metrics response after `done` operations, of which `fast` took 1 ms. */
function metricsText(done: number, fast: number): string {
  return [
    `kv_operations_total{op="put",outcome="done"} ${done}`,
    'kv_operations_total{op="put",outcome="not done"} 7',
    'kv_operations_total{op="get",outcome="unknown"} 1',
    `kv_operation_duration_seconds_bucket{le="0.001",op="put"} ${fast}`,
    `kv_operation_duration_seconds_bucket{le="0.1",op="put"} ${done}`,
    `kv_operation_duration_seconds_bucket{le="+Inf",op="put"} ${done}`,
    '',
  ].join('\n')
}

function lastSampleAfter(...scrapes: readonly string[]) {
  const meter = new Meter()
  for (const text of scrapes) meter.add(new Map([[0, text]]))
  return meter.samples.at(-1)
}

test('the first scrape is only a baseline', () => {
  expect(lastSampleAfter(metricsText(10, 10))).toEqual({
    done: 0,
    unknown: 0,
    median: null,
    p99: null,
  })
})

test('a sample covers the operations since the previous scrape', () => {
  const sample = lastSampleAfter(metricsText(10, 10), metricsText(110, 100))
  expect(sample).toMatchObject({ done: 100, unknown: 0 })
  expect(sample?.median).toBeLessThan(1)
  expect(sample?.p99).toBeGreaterThan(50)
})

test('handles counters that reset when a server restarts', () => {
  expect(lastSampleAfter(metricsText(10, 10), metricsText(4, 4))).toMatchObject({
    done: 4,
  })
})
