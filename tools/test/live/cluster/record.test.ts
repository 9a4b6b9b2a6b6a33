// @module-tag slow
// @module-tag real-time
/**
 * What the dashboard records, checked against real processes and their HTTP API.
 * RAFT_SEEDS sets the number of generated cases. Each has a cluster of its own.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Fault } from '../../../src/base/testlog/event.ts'
import { ClusterMonitor, type ClusterNotice } from '../../../src/live/cluster/monitor.ts'
import { startClusterWeb } from '../../../src/live/cluster/web.ts'
import {
  findServerProgram,
  programWithBug,
  type ServerProgram,
} from '../../../src/live/processes/program.ts'
import type { KvOperation } from '../../../src/live/processes/recorded-client.ts'
import { fetchStatus } from '../../../src/live/processes/requests.ts'
import { InvariantViolation } from '../../../src/sim/simulator/index.ts'
import { pick, type Random, randomStreams } from '../../../src/sim/simulator/random.ts'
import { keyMoments } from '../../../src/visualizer/narrative/key-moments.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { pageOf } from '../../visualizer/logs.ts'
import { isProcessRunning } from './command.ts'

const SEEDS = Number(process.env.RAFT_SEEDS ?? 1)
const STEPS = 16
/** Long enough for elections on a busy machine. */
const LONG_WAIT = { timeout: 60_000, interval: 100 }
vi.setConfig({ testTimeout: 300_000 })

/** A dashboard, and what has really happened to its servers. */
async function openDashboard(program: ServerProgram, folder: string, seed = 1) {
  const notices: ClusterNotice[] = []
  const monitor = await ClusterMonitor.start({
    ...{ program, servers: 3, folder, saveDir: folder, seed },
    onNotice: (notice) => notices.push(notice),
  })
  const web = await startClusterWeb(monitor, folder)
  let closing: Promise<void> | undefined
  const close = () => {
    web.close()
    closing ??= monitor.close()
    return closing
  }
  onTestFinished(close)
  const { cluster } = monitor
  await cluster.admin.waitForLeader()
  return {
    monitor,
    cluster,
    notices,
    close,
    /** The faults that took effect, such as "crash 1". */
    happened: [] as string[],
    paused: new Set<number>(),
    /** @returns whether the dashboard accepted the action. */
    async act(action: object): Promise<boolean> {
      const body = JSON.stringify(action)
      return (await fetch(`${web.address}act`, { method: 'POST', body })).ok
    },
  }
}
type Dashboard = Awaited<ReturnType<typeof openDashboard>>

/** Writes as `curl -L` does. @returns whether the write was done. */
function curl(address: string, { op, key, value }: KvOperation): Promise<boolean> {
  const method = { put: 'PUT', append: 'POST' }[op] ?? 'DELETE'
  const options = { method, body: value ?? null, signal: AbortSignal.timeout(2_000) }
  return fetch(`http://${address}/kv/${key}`, options).then(
    ({ ok }) => ok,
    () => false,
  )
}

async function save({ monitor }: Dashboard) {
  const { path, history } = await monitor.save()
  const read = (name: string) => readFileSync(join(path, name), 'utf8')
  const log = read('test-log.ndjson')
  const faults = log
    .split('\n')
    .filter((line) => line.includes('"event":"fault"'))
    .map((line) => JSON.parse(line).fault as Fault)
  const verdict = history && /<title>.*\((.*)\)/.exec(read(history))?.[1]
  return { log, faults, verdict }
}

/** The faults so far, in the words of the terminal. */
function printedFaults({ cluster, notices }: Dashboard): string[] {
  cluster.flushLog()
  return notices.flatMap(({ event, text }) => (event === 'fault' ? `${text}` : []))
}

async function observe({ cluster, paused }: Dashboard, id: number) {
  const pid = cluster.pid(id)
  const isAlive = pid !== null && isProcessRunning(pid)
  const responds = isAlive && !paused.has(id)
  return {
    pid,
    isAlive,
    status: responds ? await fetchStatus(cluster.address(id)) : null,
  }
}

/** Presses a server's button, whatever state the server is in, and notes the effect. */
async function press(dashboard: Dashboard, act: string, server: number): Promise<void> {
  const { cluster, happened, paused } = dashboard
  const before = await observe(dashboard, server)
  const members = act === 'remove' ? await cluster.admin.members() : null
  const wasRemoved = members !== null && !members.includes(server)
  const isAccepted = await dashboard.act({ act, server })
  const after = await observe(dashboard, server)
  const note = (kind: string) => happened.push(`${kind} ${server}`)
  if (act === 'kill' && before.isAlive) {
    expect(isProcessRunning(before.pid as number)).toBe(false)
    paused.delete(server)
    note('crash')
  }
  if (act === 'restart' && after.isAlive && after.pid !== before.pid) note('restart')
  if (act === 'stop' && after.isAlive && !paused.has(server)) {
    paused.add(server)
    note('pause')
  }
  if (act === 'continue' && paused.delete(server)) note('resume')
  if (act === 'block' && !before.status?.blocked && after.status?.blocked)
    note('disconnect')
  if (act === 'unblock' && before.status?.blocked && isAccepted) note('reconnect')
  if (act === 'remove' && isAccepted && !wasRemoved) note('remove-server')
  if (act === 'lead' && isAccepted) {
    const hadLed =
      before.status?.role === 'Leader' && before.status.term === after.status?.term
    if (!hadLed) note('transfer')
  }
}

function randomOperation(random: Random, ops: readonly string[]): KvOperation {
  const op = pick(random, ops)
  const key = pick(random, ['color', 'color', 'size'])
  const hasValue = op === 'put' || op === 'append'
  return { op, key, ...(hasValue && { value: pick(random, ['blue', 'red']) }) }
}

const WRITES = ['put', 'put', 'append', 'delete']
const BUTTONS = ['kill', 'restart', 'stop', 'continue', 'block', 'unblock']

async function takeStep(dashboard: Dashboard, random: Random): Promise<void> {
  const { cluster, monitor, happened, paused } = dashboard
  // A removed server may exit at any moment, which would blur a button's effect.
  const staying = cluster.ids.filter((id) => !happened.includes(`remove-server ${id}`))
  const server = pick(random, staying)
  const write = randomOperation(random, WRITES)
  const request = {
    ...randomOperation(random, ['get', 'get', 'get', 'get', ...WRITES]),
    key: write.key,
  }
  const startsAt = pick(random, [null, server])
  const button = pick(random, BUTTONS)
  const writeOutside = () => curl(cluster.address(server), write)
  const ask = () => monitor.execute(request, startsAt)
  const pressButton = async () => {
    // A paused server would act on these at some unknown time after it resumes.
    if (!(paused.has(server) && button.endsWith('block')))
      await press(dashboard, button, server)
  }
  const pressAll = async (...acts: string[]) => {
    for (const act of paused.has(server) ? [] : acts) await press(dashboard, act, server)
  }
  await pick<() => Promise<unknown>>(random, [
    pressButton,
    pressButton,
    () => pressAll('block', 'kill'),
    // The server is still starting, so the second request finds nobody.
    () => pressAll('kill', 'restart', 'block'),
    () => press(dashboard, 'lead', server),
    async () => staying.length > 2 && press(dashboard, 'remove', server),
    async () => {
      if (cluster.ids.length < 4 && (await dashboard.act({ act: 'add' })))
        happened.push(`add-server ${cluster.allIds.at(-1)}`)
    },
    () => repair(dashboard),
    () => repair(dashboard),
    ask,
    () => writeOutside().then(ask),
    () => writeOutside().then(ask),
    () => Promise.all([writeOutside(), ask(), writeOutside()]),
  ])()
}

async function repair(dashboard: Dashboard): Promise<void> {
  for (const act of ['continue', 'restart', 'unblock'])
    for (const id of dashboard.cluster.ids) await press(dashboard, act, id)
}

/** How a summary words each kind of fault. */
const VERBS = {
  crash: /crashed/,
  pause: /paused/,
  resume: /resumed/,
  disconnect: /(was|were) isolated/,
  reconnect: /reconnected/,
}

async function checkSavedRun(dashboard: Dashboard): Promise<void> {
  const { happened } = dashboard
  const { log, faults, verdict } = await save(dashboard)
  const listed = faults
    // These follow from a server's exit, not from a button.
    .filter(({ kind, over }) => kind !== 'removed' && !(over && kind === 'disconnect'))
    .map(({ kind, peer }) => `${kind} ${peer}`)
  expect.soft(listed, 'the saved faults').toEqual(happened)
  const moments = keyMoments((await pageOf(log)).timeline).filter(
    ({ kind }) => kind === 'fault',
  )
  for (const [kind, verb] of Object.entries(VERBS)) {
    const named = moments.flatMap(({ text }) =>
      verb.test(text) ? (text.match(/\d+/g) ?? []) : [],
    )
    const affected = happened.flatMap((fault) =>
      fault.startsWith(`${kind} `) ? fault.slice(kind.length + 1) : [],
    )
    expect.soft(new Set(named), `the summary's ${kind}`).toEqual(new Set(affected))
  }
  if (verdict === 'not linearizable')
    throw new InvariantViolation('Linearizability', 'the saved history is condemned')
  expect(verdict).toBe('linearizable')
}

/** Stops a round early. One fault can print several kills or cuts. */
async function checkChaos(dashboard: Dashboard, ms: number): Promise<void> {
  const from = printedFaults(dashboard).length
  await dashboard.act({ act: 'chaos', on: true })
  await sleep(ms)
  await dashboard.act({ act: 'chaos', on: false })
  const round = await vi.waitUntil(() => dashboard.monitor.pageData.rounds[0], {
    timeout: 180_000,
  })
  const printed = printedFaults(dashboard).slice(from)
  const count = (pattern: RegExp) => printed.filter((text) => pattern.test(text)).length
  const single = count(/^(pause|isolate|delay|snapshot|made|start|removed)/)
  const [kills, cuts] = [count(/^kill/), count(/^cut/)]
  const fewest = single + Math.sign(kills) + Math.sign(cuts)
  expect.soft(round.faults, `${printed}`).toBeGreaterThanOrEqual(fewest)
  expect.soft(round.faults, `${printed}`).toBeLessThanOrEqual(single + kills + cuts)
  expect.soft(round.verdict).toBe('linearizable')
}

async function readUntilDone({ monitor }: Dashboard, key: string): Promise<void> {
  const get = async () => (await monitor.execute({ op: 'get', key }, null)).outcome
  await expect.poll(get, LONG_WAIT).toBe('done')
}

async function runCase(dashboard: Dashboard, random: Random, steps: number) {
  for (let step = 0; step < steps; step += 1) await takeStep(dashboard, random)
  await repair(dashboard)
  await readUntilDone(dashboard, 'color')
  await checkSavedRun(dashboard)
}

const seeds = Array.from({ length: SEEDS }, (_, i) => i + 1)

test.each(seeds)('the record is what happened, with seed %i', async (seed) => {
  const random = randomStreams(seed)()
  const [program, folder] = [findServerProgram('part7'), tempFolder()]
  const first = await openDashboard(program, folder, seed)
  await runCase(first, random, STEPS)
  expect(first.happened).not.toEqual([])
  await checkChaos(first, pick(random, [0, 2_500, 5_000]))
  const remaining = first.cluster.ids
  // After a snapshot, no server can tell which writes the earlier run made.
  if (random() < 0.5)
    for (const id of remaining) await first.cluster.admin.takeSnapshot(id)
  await first.close()

  const second = await openDashboard(program, folder, seed)
  expect.soft(second.cluster.allIds, 'the servers that are launched').toEqual(remaining)
  await runCase(second, random, STEPS / 4)
})

test('the console finds a cluster whose first servers have all left', async () => {
  const dashboard = await openDashboard(findServerProgram('part7'), tempFolder())
  const { cluster, monitor } = dashboard
  await dashboard.act({ act: 'add' })
  await expect.poll(() => cluster.admin.members(), LONG_WAIT).toContain(3)
  for (const server of [0, 1, 2]) {
    await expect
      .poll(() => dashboard.act({ act: 'remove', server }), LONG_WAIT)
      .toBe(true)
    await cluster.kill(server)
  }
  expect(cluster.ids).toEqual([3])
  await cluster.admin.waitForLeader()
  const { outcome } = await monitor.execute({ op: 'get', key: 'color' }, null)
  expect(outcome).toBe('done')
})

test('a read that misses a write by curl is condemned', async () => {
  const folder = tempFolder()
  const program = programWithBug('reads-beside-log', findServerProgram('part4'), folder)
  const dashboard = await openDashboard(program, folder)
  const { cluster, monitor } = dashboard
  const put = (value: string) => ({ op: 'put', key: 'color', value })
  const putBlue = async () => (await monitor.execute(put('blue'), null)).outcome
  await expect.poll(putBlue, LONG_WAIT).toBe('done')
  // An election may depose the leader before it is isolated.
  const deposed = await vi.waitUntil(async () => {
    await cluster.faults.heal()
    const id = await cluster.admin.waitForLeader()
    await cluster.faults.block(id)
    return (await cluster.status(id))?.role === 'Leader' && { id }
  }, LONG_WAIT)
  const putRed = async () =>
    curl(cluster.address(await cluster.admin.waitForLeader()), put('red'))
  await expect.poll(putRed, LONG_WAIT).toBe(true)
  const { text } = await monitor.execute({ op: 'get', key: 'color' }, deposed.id)
  expect(text).not.toContain('red')
  expect((await save(dashboard)).verdict).toBe('not linearizable')
})
