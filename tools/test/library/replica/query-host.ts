/** One replica's queries, on a clock that ticks only when it's read. */
import { onTestFinished, vi } from 'vitest'
import { realClock } from '../../../../server/src/http/transport.ts'
import { Trust } from '../../../src/library/replica/checks/trust.ts'
import { Queries, type Query } from '../../../src/library/replica/queries.ts'
import { decode } from '../../../src/library/replica/values/encoding.ts'
import { WorkQueue } from '../../../src/library/replica/work-queue.ts'
import { createServer } from './shared-log.ts'

let now = 0

/** A check then costs the same in every run. Call this once per test. */
export function useTickingClock(): void {
  const [realNow, realUsage] = [performance.now, process.cpuUsage]
  performance.now = () => (now += 0.001)
  process.cpuUsage = () => ({ user: 1e9, system: 0 })
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => {
    Object.assign(performance, { now: realNow })
    Object.assign(process, { cpuUsage: realUsage })
    spy.mockRestore()
  })
}

export function hostQueries<S extends object>(state: S, hasWitness = false) {
  const { events, warnings, lines } = createServer()
  const trust = new Trust(0, false)
  const work = new WorkQueue(realClock)
  const queries = new Queries({
    ...{ events, warnings, trust, work, state: () => state },
    whyNoResults: () => trust.whyNoResults(),
    hasWitness: () => hasWitness,
  })
  const { signal } = new AbortController()
  return {
    ...{ state, lines, trust, queries },
    read: (query: Query<S>) => queries.read(query).then(decode),
    watch: (query: Query<S>) => queries.watcher(query)(signal).then(decode),
    command(change: (state: S) => unknown = () => {}) {
      change(state)
      events.emit('change')
    },
    /** Lets enough time pass for another check. */
    rest() {
      now += 1000
    },
  }
}
