/** Replicas' stores and monitors around one array as their log, in fake time. */
import { EventEmitter } from 'node:events'
import { join } from 'node:path'
import { pino } from 'pino'
import { onTestFinished, vi } from 'vitest'
import type { Operation } from '../../../../part7/src/kv.ts'
import { realClock } from '../../../../server/src/http/transport.ts'
import { LoggedChecks } from '../../../src/library/replica/checks/logged-checks.ts'
import { OutcomeRecord } from '../../../src/library/replica/checks/outcome-record.ts'
import { ReplayGuard } from '../../../src/library/replica/checks/replay.ts'
import { StateCheck } from '../../../src/library/replica/checks/state-check.ts'
import { Trust } from '../../../src/library/replica/checks/trust.ts'
import {
  type CheckEntry,
  MachineStore,
  type StoreEvents,
  toCheckOperation,
  toOperation,
} from '../../../src/library/replica/machine-store.ts'
import { stampsFor } from '../../../src/library/replica/stamp.ts'
import { encode } from '../../../src/library/replica/values/encoding.ts'
import { Warnings } from '../../../src/library/replica/warnings.ts'
import { WorkQueue } from '../../../src/library/replica/work-queue.ts'
import { tempFolder } from '../../support/temp-folder.ts'

export type List = { items: unknown[] }
export type Apply = (state: List, command: never) => unknown
export const push = (state: List, item: unknown) => void state.items.push(item)

export const toCommand = (item: unknown) =>
  toOperation(encode(item, ''), stampsFor(push)())

const EMPTY = { index: 0, state: encode({ items: [] }, '') }

export function createServer(id = 0, apply: Apply = push, state = EMPTY.state) {
  const events: StoreEvents = new EventEmitter()
  const machine = { name: 'list', initial: { items: [] }, apply }
  const store = new MachineStore(machine as never, state, events)
  const lines: string[] = []
  const logger = pino({}, { write: (line) => lines.push(JSON.parse(line).msg) })
  const { items } = store.state as List
  return { id, events, store, items, lines, logger, warnings: new Warnings(id, logger) }
}

/** A cluster has at least three members. Those without an `apply` are down. */
export const createCluster = (...applies: Apply[]) =>
  createClusterOf(Math.max(3, applies.length), applies)

export async function createClusterOf(size: number, applies: Apply[]) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const directory = tempFolder()
  const log: Operation[] = []
  const raft = { base: { index: 0, term: 0 }, log: [] as never[] }
  const members = new Set(Array(size).keys())
  const clock = { ...realClock, setTimeout, clearTimeout: clearTimeout as never }
  const transfers: string[] = []
  const unheard = new Set<number>()
  const running = new Map<number, ReturnType<typeof boot>>()
  const snapshots = new Map<number, typeof EMPTY>()
  const fileOf = (id: number) => join(directory, `${id}`)
  const commit = (operation: Operation) => {
    const index = log.push(operation)
    raft.log.push({ term: 1, command: JSON.stringify(operation) } as never)
    for (const { store, work } of running.values())
      work.inTurn(
        () => store.apply(operation, index),
        (error) => void Promise.reject(error),
      )
  }
  function boot(id: number, apply: Apply, { budgetMs = 50, accept = false }) {
    const { index: snapshotIndex, state } = snapshots.get(id) ?? EMPTY
    const server = createServer(id, apply, state)
    const trust = new Trust(id, accept)
    const record = new OutcomeRecord({
      ...{ file: fileOf(id), snapshotIndex, lastLogIndex: log.length },
      isLeader: () => id === 0,
      onError: (error) => void Promise.reject(error),
    })
    const options = {
      ...{ ...server, trust, record, budgetMs, lastReplayedIndex: log.length },
      checks: new LoggedChecks(raft),
      ...{ clock, work: new WorkQueue(clock) },
      state: () => server.store.state,
      memberIds: () => [...members],
      snapshotIndex: () => snapshots.get(id)?.index ?? 0,
      propose: async (entry: CheckEntry) =>
        !unheard.has(id) && !!setTimeout(() => commit(toCheckOperation(entry)), 1),
      transferLeadership: (to: number) => transfers.push(`${id} to ${to}`),
    }
    const [replay, check] = [new ReplayGuard(options), new StateCheck(options)]
    for (let i = snapshotIndex; i < log.length; i += 1)
      server.store.apply(log[i] as Operation, i + 1)
    replay.finish()
    check.start()
    return { ...server, trust, record, replay, check, work: options.work }
  }
  const crash = (id: number) => {
    const server = running.get(id)
    running.delete(id)
    server?.replay.stop()
    server?.check.stop()
    server?.record.close()
  }
  const start = (id: number, apply: Apply, options = {}) => {
    crash(id)
    running.set(id, boot(id, apply, options))
  }
  const at = (id: number) => running.get(id) as ReturnType<typeof boot>
  const settle = (ms = 10_000) => vi.advanceTimersByTimeAsync(ms)
  onTestFinished(() => [...running.keys()].forEach(crash))
  for (const [id, apply] of applies.entries()) start(id, apply)
  await settle()
  return {
    members,
    ...{ log, transfers, unheard, running, fileOf, commit, at, start, crash, settle },
    /** By default, it then waits for a state check. */
    submit(item: unknown, ms?: number) {
      commit(toCommand(item))
      return settle(ms)
    },
    snapshot(id: number) {
      const { trust, store } = at(id)
      if (trust.whyNoSnapshots()) return
      store.pairs()
      snapshots.set(id, { index: log.length, state: store.encodeState() })
    },
    /** For each running server, by ID. */
    verdicts: () =>
      [...running.keys()].sort().map((id) => {
        const { trust } = at(id)
        return trust.whyNoResults() ? 'wrong' : trust.whyNoSnapshots() ? 'held' : 'ok'
      }),
  }
}
