/** Checks against real runs that each event's explanation shows the code behind it. */
import { RULE_NAMES, type RuleName } from 'tools/visualizer/narrative/paper-rules'
import { ruleNameForEvent } from 'tools/visualizer/narrative/rule-for-event'
import { expect, test } from 'vitest'
import type { Recording } from '../src/sim/action.ts'
import { excerptAtAnchor, excerptContaining, methodExcerpt } from '../src/sim/excerpt.ts'
import { explain } from '../src/sim/explain.ts'
import { loadedPart, type Part } from '../src/sim/part.ts'
import { Playback } from '../src/sim/playback.ts'
import { anchorForRule } from '../src/sim/rules.ts'
import { SCENES } from '../src/sim/scenes/scenes.ts'
import { isClientRpc } from '../src/sim/significance.ts'
import type { PlayEvent } from '../src/sim/simulation/event-recorder.ts'
import type { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'
import { recordingOf } from './cluster.ts'
import { testEachPart } from './each-part.ts'
import { PARTS } from './parts.ts'

interface TracedEvent {
  readonly event: PlayEvent
  /** The part's stack frames when the event was logged. */
  readonly lines: readonly StackFrame[]
}

interface StackFrame {
  readonly file: string
  readonly line: number
}

const STACK_DEPTH = 12
/** The frame of `trace` itself, plus its caller. */
const MIN_RAFT_FRAMES = 2
/** How long a recording continues after its last action. */
const SETTLE_MS = 1000

/** A run with seed 1. Its actions are spelled as in a link. */
function runOf(part: number, servers: number, ...actions: string[]): Recording {
  return recordingOf(`part=${part}&servers=${servers}&seed=1&do=${actions.join(';')}`)
}

const RECORDINGS = [
  // Two candidates compete in one term, and one wins.
  runOf(1, 5, '100,timeout,0;104,timeout,1'),
  // A deposed leader's heartbeat is rejected.
  runOf(1, 3, '0,timeout,0;200,disconnect,0;250,timeout,1;500,cut,0,1;500,reconnect,0'),
  // Covers all three client outcomes: done, not done and unknown.
  runOf(
    4,
    3,
    '50,ask,get,x,;100,timeout,1;300,ask,put,x,1',
    '1000,disconnect,1;1100,timeout,2;1500,reconnect,1',
    '1900,cut,2,0;1900,cut,2,1;1901,ask,append,x,2;2000,timeout,0;2300,mend,2,0',
    '3000,cut,0,1;3000,cut,0,2',
    ...[0, 1, 2].map((server) => `3000,crash,${server};3010,restart,${server}`),
    '3100,ask,put,y,3',
    // This keeps the run going until the clients give up.
    '7000,mend,0,1',
  ),
  runOf(5, 3, '50,ask,stale get at server,x,1'),
  // A follower returns after the leader has compacted the entries it needs.
  runOf(
    6,
    3,
    '100,timeout,1;500,disconnect,0',
    ...Array.from({ length: 30 }, (_, i) => `${600 + 50 * i},submit,1,${i}`),
    '3000,reconnect,0',
  ),
  // A leader loses contact with its quorum.
  runOf(7, 3, '100,timeout,1;1000,disconnect,1;3000,reconnect,1'),
  // A majority elects a new leader, while server 4 still hears the old one.
  runOf(7, 5, '100,timeout,1;400,cut,1,0;400,cut,1,2;400,cut,1,3'),
  // Servers join and leave, and leadership is transferred.
  runOf(7, 3, '100,timeout,1;600,add;2000,lead,2;3000,remove,0;4000,remove,2'),
  ...SCENES.map(({ recording }) => recording),
]

const traceCache = new Map<Part, Promise<TracedEvent[]>>()

/** Every event from the recordings and scenes, run with this part's code. */
function traceEvents(part: Part): Promise<TracedEvent[]> {
  const events = traceCache.get(part) ?? traceAllRecordings(part)
  traceCache.set(part, events)
  return events
}

async function traceAllRecordings(part: Part): Promise<TracedEvent[]> {
  const supported = RECORDINGS.filter((recording) => recording.part <= part.number)
  const all: TracedEvent[] = []
  for (const recording of supported) {
    all.push(...(await traceRecording({ ...recording, part: part.number })))
  }
  return all
}

async function traceRecording(recording: Recording): Promise<TracedEvent[]> {
  const prototype = Object.getPrototypeOf(consensusModule(new Playback(recording)))
  // By message, because a response is logged after the apply that sent it.
  const stacks = new Map<unknown, StackFrame[][]>()
  const { trace } = prototype
  prototype.trace = function (...args: unknown[]) {
    if (!stacks.has(args[1])) stacks.set(args[1], [])
    stacks.get(args[1])?.push(currentStack())
    trace.apply(this, args)
  }
  const playback = new Playback(recording)
  try {
    await playback.goTo(
      Math.max(0, ...recording.actions.map(({ at }) => at)) + SETTLE_MS,
    )
    if (loadedPart(recording.part).hasLog) {
      await playback.act({ do: 'submit', server: 0, command: 'late' })
    }
  } finally {
    prototype.trace = trace
  }
  return playback.simulation.events.map((event) => {
    return {
      event,
      lines: event.server === undefined ? [] : (stacks.get(event.msg)?.shift() ?? []),
    }
  })
}

const stackCache = new Map<string, StackFrame[]>()

/** Applying source maps is slow, so it's done once per distinct stack. */
function currentStack(): StackFrame[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  Error.stackTraceLimit = STACK_DEPTH
  Error.prepareStackTrace = (error, frames) => {
    const key = frames
      .map((frame) => `${frame.getFileName()}:${frame.getPosition()}`)
      .join()
    const stackFrames =
      stackCache.get(key) ?? parseStack(prepareStackTrace(error, frames))
    stackCache.set(key, stackFrames)
    return stackFrames
  }
  const stackFrames = new Error().stack as unknown as StackFrame[]
  Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  return stackFrames
}

/** One event of each kind, since most are heartbeats that differ only in numbers. */
async function distinctEvents(part: Part): Promise<TracedEvent[]> {
  const events = (await traceEvents(part)).map((traced) => {
    const { event, lines } = traced
    const signature = [
      ruleNameForEvent(event, part.hasLog),
      event.msg.replaceAll(/\d+/g, ''),
      event.rpc?.args.reason,
      ...lines.map(({ line }) => line),
    ]
    return [signature.join(), traced] as const
  })
  return [...new Map(events).values()]
}

/** From part 4 on, a server is a service that wraps the consensus module. */
function consensusModule({ simulation }: Playback): object {
  const server = (simulation as PlaygroundSimulation).server(0)
  return 'consensus' in server ? (server.consensus as object) : server
}

function parseStack(stack: string): StackFrame[] {
  const frames = stack.matchAll(/(part\d+\/src\/(?:raft|service)\.ts):(\d+)/g)
  return [...frames].map(([, file = '', line]) => ({ file, line: Number(line) }))
}

testEachPart('each explanation shows the code that logged the event', async (part) => {
  const events = await distinctEvents(part)
  expect(events.some(({ lines }) => lines.length >= MIN_RAFT_FRAMES)).toBe(true)
  for (const { event, lines } of events) {
    const { title, excerpt } = explain(event, part)
    // Skip events logged by the transport or the simulator.
    if (lines.length < MIN_RAFT_FRAMES || excerpt === null) continue
    const end = excerpt.firstLine + excerpt.lines.length
    const isOnStack = lines.some(({ file, line }) => {
      return file === excerpt.file && line >= excerpt.firstLine && line < end
    })
    const context = `${event.msg} (${lines.map(({ line }) => line).join(', ')})`
    expect(isOnStack, `${context}: “${title}” is in ${excerpt.symbol}`).toBe(true)
  }
})

testEachPart('every rule that fires highlights a line of code', async (part) => {
  for (const { event } of await distinctEvents(part)) {
    const name = ruleNameForEvent(event, part.hasLog)
    expect(name, `${event.event}: ${event.msg}`).not.toBeNull()
    const anchor = anchorForRule(name ?? 'world')
    const markedLine = explain(event, part).excerpt?.markedLine ?? 0
    // A server that is down runs no code.
    if (event.unaccepted === 'crashed' || event.unaccepted === 'paused') continue
    if (anchor) expect(markedLine, `${name} in ${anchor.symbol}`).toBeGreaterThan(0)
  }
})

testEachPart('only real term increases are explained as such', async (part) => {
  const terms = new Map<number, number>()
  for (const { event } of await traceEvents(part)) {
    const { server = -1, term = 0 } = event
    if (event.time === 0) terms.clear()
    const name = ruleNameForEvent(event, part.hasLog)
    const termIncreased = term > (terms.get(server) ?? 0)
    if (name === 'follower') expect(termIncreased, event.msg).toBe(true)
    if (name === 'giveUp') expect(termIncreased, event.msg).toBe(false)
    // A persist event in mid-transition already has the new term.
    if (event.event !== 'persist') terms.set(server, term)
  }
})

test('no explanation in part 1 cites a log', async () => {
  const part = loadedPart(1)
  const events = (await traceEvents(part)).map(({ event }) => event)
  for (const field of ['success', 'voteGranted'])
    expect(events.some(({ rpc }) => rpc?.args[field] === false)).toBe(true)
  for (const text of new Set(events.map((event) => explain(event, part).text)))
    expect(text).not.toMatch(/(?<!without (a )?)\b(log|entry|entries)\b/i)
})

test('every rule fires, and only for the expected kinds of event', {
  tags: 'slow',
}, async () => {
  const shapes = new Map<RuleName, Set<string>>()
  for (const part of PARTS) {
    for (const { event } of await traceEvents(part)) {
      const name = ruleNameForEvent(event, part.hasLog) ?? 'world'
      shapes.set(name, (shapes.get(name) ?? new Set()).add(eventShape(event)))
    }
  }
  const shapesByRule = RULE_NAMES.map((name) => [
    name,
    [...(shapes.get(name) ?? [])].join(', '),
  ])
  expect(Object.fromEntries(shapesByRule)).toEqual({
    start: 'start',
    timeout: 'timer',
    timeoutAgain: 'timer',
    candidate: 'role Candidate',
    requestVote: 'send RequestVote request',
    hearVoteRequest: 'receive RequestVote request',
    vote: 'vote',
    grant: 'send RequestVote reply',
    deny: 'send RequestVote reply',
    denyWithoutLog: 'send RequestVote reply',
    countVotes: 'receive RequestVote reply',
    requestPreVote: 'send PreVote request',
    hearPreVote: 'receive PreVote request',
    wouldVote: 'send PreVote reply',
    wouldNotVote: 'send PreVote reply',
    ignorePreVote: 'note',
    ignoreCandidate: 'note',
    countPreVotes: 'receive PreVote reply',
    transferLeadership: 'send TimeoutNow request',
    campaignAtOnce: 'receive TimeoutNow request, send TimeoutNow reply',
    transferAccepted: 'receive TimeoutNow reply',
    leader: 'role Leader',
    heartbeat: 'send AppendEntries request',
    sendEntries: 'send AppendEntries request',
    hearLeader: 'receive AppendEntries request, send AppendEntries reply',
    acceptEntries: 'send AppendEntries reply',
    rejectEntries: 'send AppendEntries reply',
    rejectHeartbeat: 'send AppendEntries reply',
    hearFollower: 'receive AppendEntries reply',
    progress: 'progress',
    hearHeartbeatReply: 'receive AppendEntries reply',
    follower: 'role Follower',
    giveUp: 'role Follower',
    stepDown: 'role Follower',
    leaveLead: 'role Follower',
    submit: 'submit',
    append: 'append',
    appendOwn: 'append',
    configure: 'append',
    truncate: 'truncate',
    commitAsLeader: 'commit Leader',
    commitAsFollower: 'commit Follower',
    apply: 'apply',
    skipRetry: 'apply',
    saveVote: 'persist',
    saveLog: 'persist',
    recover: 'append',
    stop: 'role Dead',
    lost: 'drop',
    world: 'fault',
    takeSnapshot: 'snapshot',
    dropEntries: 'snapshot',
    haveSnapshot: 'snapshot',
    sendSnapshot: 'send InstallSnapshot request',
    hearSnapshot: 'receive InstallSnapshot request',
    replyToSnapshot: 'send InstallSnapshot reply',
    hearReceived: 'receive InstallSnapshot reply',
    requestReadIndex: 'send ReadIndex request',
    hearReadIndex: 'receive ReadIndex request',
    replyWithReadIndex: 'send ReadIndex reply',
    haveReadIndex: 'receive ReadIndex reply',
    rejectCommand: 'submit',
    invoke: 'invoke',
    request: 'send request, receive request',
    read: 'send request, receive request',
    staleRead: 'send request, receive request',
    respondToRead: 'send reply, receive reply',
    respondDone: 'send reply, receive reply',
    respondNotDone: 'send reply, receive reply',
    respondUnknown: 'send reply, receive reply',
    returnDone: 'return',
    returnNotDone: 'return',
    returnUnknown: 'return',
    broken: 'check',
  })
})

function eventShape({ event, role, rpc }: PlayEvent): string {
  const isService = rpc && isClientRpc(rpc)
  if (isService) return `${event} ${rpc.kind}`
  if (rpc && event !== 'drop') return `${event} ${rpc.method} ${rpc.kind}`
  return event === 'role' || event === 'commit' ? `${event} ${role}` : event
}

/** A made-up part with an event and an RPC that no real part has. */
const FUTURE_PART: Part = {
  ...loadedPart(1),
  sources: [
    {
      file: 'part9/src/raft.ts',
      text: `interface Peer {
  wakeUp(args: Args): void
}
export class ConsensusModule {
  private wakePeers(): void {
    this.trace('alarm', 'wakes its peers', { upTo: 7 })
    for (const peer of this.peers) {
      peer.wakeUp({ upTo: 7 })
    }
  }

  wakeUp(args: Args): void {
    this.load(args)
  }
}
`,
    },
  ],
}
const [FUTURE_SOURCE = { file: '', text: '' }] = FUTURE_PART.sources

test('an event with no rule is explained by its fields and the code that logs it', () => {
  const event = { time: 0, event: 'alarm', server: 1, msg: 'wakes its peers', upTo: 7 }
  expect(explain(event, FUTURE_PART)).toMatchObject({
    title: 'alarm',
    text: 'upTo 7',
    paper: null,
    excerpt: { symbol: 'wakePeers', firstLine: 5, markedLine: 6 },
  })
  expect(explain({ ...event, event: 'constructor' }, FUTURE_PART)).toMatchObject({
    title: 'constructor',
    excerpt: null,
  })
})

test('an unknown RPC is explained by its call site and its handler', () => {
  const explainRpc = (event: string, kind: 'request' | 'reply') => {
    const args = { term: 2, upTo: 7 }
    const rpc = { id: '1', method: 'WakeUp', kind, from: 0, to: 1, args }
    const { title, text, excerpt } = explain(
      { time: 0, event, msg: '', rpc },
      FUTURE_PART,
    )
    return `${title}: ${text}, ${excerpt?.symbol}`
  }
  const fields = 'term 2, upTo 7'
  expect([explainRpc('send', 'request'), explainRpc('receive', 'request')]).toEqual([
    `WakeUp is sent: ${fields}, wakePeers`,
    `WakeUp arrives: ${fields}, wakeUp`,
  ])
  expect([explainRpc('send', 'reply'), explainRpc('receive', 'reply')]).toEqual([
    `The WakeUp reply is sent: ${fields}, wakeUp`,
    `The WakeUp reply arrives: ${fields}, wakePeers`,
  ])
})

test('a line that has moved to a helper is marked by the helper’s call', () => {
  const text = FUTURE_SOURCE.text.replace('this.load(args)', 'this.wakePeers()')
  const anchor = { symbol: 'wakeUp', line: 'this.trace(' }
  expect(excerptAtAnchor(anchor, [FUTURE_SOURCE])?.markedLine).toBeNull()
  expect(excerptAtAnchor(anchor, [{ ...FUTURE_SOURCE, text }])?.markedLine).toBe(13)
})

test('an excerpt is a whole method, or null', () => {
  expect(methodExcerpt(FUTURE_SOURCE, 'wakeUp', 'this.load')).toEqual({
    file: 'part9/src/raft.ts',
    symbol: 'wakeUp',
    lines: ['wakeUp(args: Args): void {', '  this.load(args)', '}'],
    firstLine: 12,
    markedLine: 13,
  })
  expect(methodExcerpt(FUTURE_SOURCE, 'x')).toBeNull()
  expect(excerptContaining(FUTURE_SOURCE, 'upTo: 7')).toBeNull()
})
