// @module-tag slow
/** The user's own code changes: running them, stopping them and sharing them. */
import { runInThisContext } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ignoredEdits } from '../src/own/ignored-edits.ts'
import { createChange, decodeChange, originalSource } from '../src/own/index.ts'
import type { WorkerReply, WorkerRequest } from '../src/own/protocol.ts'
import { RemoteRun, WorkerClient, type WorkerPort } from '../src/own/remote.ts'
import { SKELETONS } from '../src/own/skeletons.ts'
import { loadSources } from '../src/own/sources.ts'
import { WorkerServer } from '../src/own/worker-server.ts'
import { LinkError } from '../src/sim/link.ts'
import { loadedPart, PART_NUMBERS } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { type RemotePart, WorkerLoadError } from '../src/sim/remote-part.ts'
import { testEachPart } from './each-part.ts'

/** A fake worker on this thread. Messages are cloned, as they are between threads. */
function inProcessPort(download = Promise.resolve()): WorkerPort {
  const server = new WorkerServer(
    (reply: WorkerReply) => {
      const data = structuredClone(reply)
      queueMicrotask(() => port.onmessage?.({ data }))
    },
    // As in the real worker, the code can't see this module's scope.
    (code) => {
      const [, filename = ''] = /sourceURL=(.*)$/.exec(code) ?? []
      return runInThisContext(code, { filename })
    },
  )
  const port: WorkerPort = {
    onmessage: null,
    onerror: null,
    postMessage: (request: WorkerRequest) =>
      void download.then(() => server.handle(structuredClone(request))),
    terminate: () => {},
  }
  download.then(
    () => port.onmessage?.({ data: { kind: 'works' } }),
    () => port.onerror?.({}),
  )
  return port
}

async function partWithSource(part: number, text: string, openPort = inProcessPort) {
  const file = `part${part}/src/raft.ts`
  const sources = { ...(await loadSources(part)), [file]: text }
  const worker = new WorkerClient(part, sources, openPort)
  const original = loadedPart(part)
  const edited: RemotePart = {
    ...original,
    variantLabel: 'as changed',
    begin: (setup) => new RemoteRun(setup, edited, worker),
    close: () => worker.close(),
  }
  return { edited, worker }
}

const editedPart = (part: number, from: string, to: string) =>
  partWithSource(part, originalSource(part).replace(from, to))

const BASE_RECORDING = { servers: 4, seed: 7, actions: [] }

testEachPart(
  'the worker produces the same events as the page',
  async ({ number: part }) => {
    const { edited, worker } = await editedPart(part, '', '')
    expect(await worker.check()).toBeNull()
    const actions = [
      { do: 'timeout', at: 100, server: 1 },
      { do: 'disconnect', at: 900, server: 1 },
      ...(edited.hasLog
        ? [{ do: 'submit', at: 500, server: 1, command: 'a' } as const]
        : []),
      { do: 'ask', at: 600, what: 'put', key: 'x', value: '1' },
      { do: 'reconnect', at: 2_000, server: 1 },
      { do: 'remove', at: 3_990, server: 2 },
    ] as const
    const playback = new Playback({ ...BASE_RECORDING, part, actions }, edited)
    for (let i = 0; i < 5; i += 1) await playback.step()
    await playback.goTo(4_000)
    const { simulation, modifiedRun } = playback
    expect(modifiedRun?.violation).toBeNull()
    expect(modifiedRun?.events).toEqual(structuredClone(simulation.events))
    for (const id of simulation.ids) {
      const { entryAt, ...view } = modifiedRun?.view(id) ?? simulation.view(id)
      expect(simulation.view(id)).toMatchObject(view)
      expect(entryAt(1)).toEqual(simulation.view(id).entryAt(1))
      expect(modifiedRun?.condition(id)).toEqual(simulation.condition(id))
      expect(modifiedRun?.buttonsAt(id)).toEqual(simulation.buttonsAt(id))
      expect(modifiedRun?.canTakeSnapshot(id)).toBe(simulation.canTakeSnapshot(id))
      expect(modifiedRun?.changesAt(id)).toEqual(simulation.changesAt(id))
      expect(modifiedRun?.nonMemberStatus(id)).toBe(simulation.nonMemberStatus(id))
    }
    expect(modifiedRun?.requests).toEqual(simulation.requests)
    expect(modifiedRun?.leader).toBe(simulation.leader)
    expect(modifiedRun?.members).toEqual(simulation.members)
    expect(modifiedRun?.waitingChanges).toEqual(simulation.waitingChanges)
  },
)

test('the worker reports violations the same way as the page', async () => {
  const { edited } = await editedPart(
    1,
    'Math.floor(servers / 2) + 1',
    'Math.ceil(servers / 2)',
  )
  const actions = [0, 1].map((server) => ({ do: 'timeout', at: 100, server }) as const)
  const playback = new Playback({ ...BASE_RECORDING, part: 1, actions }, edited)
  await playback.runToViolation()
  expect(playback.modifiedRun?.violation?.message).toMatch(
    /^Election Safety: servers . and . were both elected leader of term 1$/,
  )
  expect(playback.modifiedRun?.now).toBe(playback.simulation.now)
})

test.each([
  [
    'private majority(): number {',
    'private majority(: number {',
    'Unexpected token',
    true,
  ],
  [
    "import type { Logger } from 'pino'",
    "import { pino } from 'pino'; pino()",
    'only files of the part',
    true,
  ],
  [
    "import type { Logger } from 'pino'",
    "import { a } from './none.ts'; a()",
    'there is no part1/src/none.ts',
    false,
  ],
  [
    'export class ConsensusModule {',
    "throw new Error('oh')\nexport class ConsensusModule {",
    'oh',
    true,
  ],
])('a load error is reported with its line: %s', async (from, to, text, hasLine) => {
  const { worker } = await editedPart(1, from, to)
  const sourceLines = originalSource(1).split('\n')
  const line = sourceLines.findIndex((line) => line.includes(from)) + 1
  expect(line).toBeGreaterThan(0)
  const problem = await worker.check()
  expect(problem?.text).toContain(text)
  expect(problem?.line).toBe(hasLine ? line : null)
})

test('code may import a file from where it used to be, but no unknown file', async () => {
  const loadProblem = async (file: string) => {
    const code = `import { Hedger } from './${file}'\nvoid Hedger.name\n`
    return (await editedPart(4, '', code)).worker.check()
  }
  expect(await loadProblem('hedger.ts')).toBeNull()
  expect(await loadProblem('kv/hedger.ts')).toBeNull()
  expect(await loadProblem('lab.ts')).toMatchObject({
    text: 'there is no part4/src/lab.ts',
  })
})

test('an exception is reported with its line', async () => {
  const { edited } = await editedPart(
    1,
    'private majority(): number {',
    'private majority(): number { throw new Error("oh")',
  )
  const playback = new Playback({ ...BASE_RECORDING, part: 1 }, edited)
  await playback.runToViolation()
  const line = originalSource(1)
    .split('\n')
    .findIndex((line) => line.includes('private majority()'))
  expect(playback.modifiedRun?.violation?.message).toMatch(
    new RegExp(`a server threw oh, at part1/src/raft\\.ts:${line + 1}$`),
  )
})

test('an infinite loop is stopped, and the next run gets a new worker', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  let openCount = 0
  const openPort = () => {
    openCount += 1
    const port = inProcessPort()
    const send = port.postMessage
    // The first worker hangs.
    if (openCount === 1) {
      port.postMessage = (request) => {
        if (request.do !== 'runTo' || request.time < 100) send(request)
        else vi.runOnlyPendingTimers()
      }
    }
    return port
  }
  const { edited } = await partWithSource(1, originalSource(1), openPort)
  const playback = new Playback({ ...BASE_RECORDING, part: 1 }, edited)
  await playback.goTo(50)
  await playback.goTo(200)
  expect(playback.modifiedRun?.violation?.message).toMatch(
    /^Termination: the code is still running after 5 s, and was stopped$/,
  )
  await playback.goTo(0)
  await playback.goTo(1_000)
  expect(playback.modifiedRun?.violation).toBeNull()
  expect(openCount).toBe(2)
})

test('a slow download does not count toward the time limit', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const download = new Promise<void>((resolve) => setTimeout(resolve, 60_000))
  const { edited } = await partWithSource(1, originalSource(1), () =>
    inProcessPort(download),
  )
  const run = edited.begin({ part: 1, ...BASE_RECORDING })
  await vi.advanceTimersByTimeAsync(60_000)
  await run.runTo(1_000)
  expect(run).toMatchObject({ violation: null, now: 1_000 })
})

test('a failed download is not a violation, and can be retried', async () => {
  const openPort = vi
    .fn(inProcessPort)
    .mockImplementationOnce(() => inProcessPort(Promise.reject()))
  const { edited, worker } = await partWithSource(1, originalSource(1), openPort)
  const run = edited.begin({ part: 1, ...BASE_RECORDING })
  await expect(run.runTo(1_000)).rejects.toThrow(WorkerLoadError)
  expect(run.violation).toBeNull()
  expect(await worker.check()).toBeNull()
})

test('a code change round-trips through a link', async () => {
  const text = originalSource(2).replace('+ 1', '+ 1 // é ✓')
  const change = await createChange(2, text)
  expect(change?.packed).toMatch(/^[\w-]{50,400}$/)
  expect(await decodeChange(change?.packed ?? '', 2)).toEqual(change)
  expect(await createChange(2, originalSource(2))).toBeNull()
})

test.each([
  ['AAAA', 2, 'cannot be read'],
  ['%', 2, 'cannot be read'],
  ['', 2, 'cannot be read'],
])('the encoded change %j is rejected', async (packed, part, reason) => {
  await expect(decodeChange(packed, part)).rejects.toThrow(LinkError)
  await expect(decodeChange(packed, part)).rejects.toThrow(reason)
})

test('a change that is too long or no longer applies is rejected', async () => {
  const editedText = originalSource(1).replace(
    'Part 1: leader election',
    'Part 1: elections',
  )
  const change = await createChange(1, editedText)
  const oversized = await createChange(
    3,
    `${originalSource(3)}${'// long\n'.repeat(100_000)}`,
  )
  await expect(decodeChange(oversized?.packed ?? '', 3)).rejects.toThrow('is too long')
  await expect(decodeChange(change?.packed ?? '', 3)).rejects.toThrow('does not apply')
})

test.each(Object.entries(SKELETONS))(
  'the exercise skeleton for part %s loads',
  async (number, skeleton) => {
    expect(skeleton).toContain("throw new Error('not yet: ")
    const { worker } = await partWithSource(Number(number), skeleton)
    expect(await worker.check()).toBeNull()
  },
)

test('calling an unimplemented method reports its name', async () => {
  const { edited } = await partWithSource(1, SKELETONS[1] ?? '')
  const run = edited.begin({ part: 1, ...BASE_RECORDING })
  await run.runTo(1_000)
  expect(run.violation?.message).toMatch(/^No Exceptions: .*not yet: resetElectionTimer/)
})

test('an edit to the timing is noticed in every part, and no other edit is', () => {
  for (const part of PART_NUMBERS) {
    const original = originalSource(part)
    const after = (from: string | RegExp, to: string) => {
      expect(original).toMatch(from)
      return ignoredEdits(original, original.replace(from, to))
    }
    const declaration = /const DEFAULT_TIMING.*/
    expect(after(/(?<=electionTimeout: \[)\d+/, '3')).toEqual(['DEFAULT_TIMING'])
    expect(after(declaration, '// $&\nconst DEFAULT_TIMING = FAST')).toEqual([
      'DEFAULT_TIMING',
    ])
    expect(after(/(heartbeatInterval: \d+) \}/, '\n $1, // ms\n};')).toEqual([])
    expect(after(declaration, '$&\nconst MORE = { a: 1 }')).toEqual([])
    expect(ignoredEdits(original, SKELETONS[part] ?? original)).toEqual([])
    if (part >= 5)
      expect(after(/(?<=LEASE_PROMISE_MS = )\d+/, '1')).toEqual(['LEASE_PROMISE_MS'])
  }
})
