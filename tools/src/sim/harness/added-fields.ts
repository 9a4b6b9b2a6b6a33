/**
 * A learner may add fields to a reply or an entry, and rely on them. A rule test scripts
 * its messages with only our fields, so in an exercise we get the others by probing a
 * spare server that runs the learner's code.
 */
import { Console } from 'node:console'
import { Writable } from 'node:stream'
import { withoutCounting } from '../diagnose/guard.ts'
import type { Clock } from '../simulator/clock.ts'
import type { Entry } from '../simulator/view.ts'
import { isExercise } from './reference-only.ts'

/** The fields of all parts' requests and replies that matter here. */
interface Request {
  readonly term: number
  readonly prevLogIndex?: number
  readonly prevLogTerm?: number
  readonly entries?: readonly Entry[]
  readonly leaderCommit?: number
}

interface Reply {
  readonly term: number
  readonly success?: boolean
  readonly voteGranted?: boolean
  readonly conflictTerm?: number
  readonly conflictIndex?: number
}

/** A request to a peer. */
interface Call {
  readonly id: number
  readonly method: string
  readonly args: Request
  /** How many entries the peer had acknowledged by then. */
  readonly stored: number
}

interface Server {
  role: string
  currentTerm: number
  votedFor: number | null
  readonly log?: readonly Entry[]
  start(): void
  stop(): void
  submit?(command: string): unknown
  appendEntries(args: Request): unknown
}

type Send = (args: Request, onReply: (reply: Reply) => void) => void

type CreateServer = (options: { id: number; clock: Clock }) => {
  readonly server: Server
}

/** The RPCs whose replies an exercise handles. */
const METHODS = ['preVote', 'requestVote', 'appendEntries']

/** Its timers never fire. A server without a virtual clock also gets no test log. */
const STOPPED_CLOCK: Clock = { now: () => 0, setTimeout: () => 0, clearTimeout() {} }

const SILENT_CONSOLE = new Console(new Writable({ write: (_, __, done) => done() }))

/**
 * Each question fills a new log, so past this length we skip the kinds of question that
 * last found no field. Past the maximum, we skip them all.
 */
const LONG_LOG = 100
const MAX_LOG = 100_000

export class AddedFields {
  private readonly createServer: CreateServer
  private readonly ours: readonly string[]
  private readonly foundNone = new Map<string, boolean>()

  /** @param optional the part's own reply fields that a test may leave out. */
  constructor(createServer: CreateServer, optional: readonly string[] = []) {
    this.createServer = createServer
    this.ours = ['term', 'success', 'voteGranted', 'command', ...optional]
  }

  /** Makes a scripted peer's replies carry the fields that the learner's would. */
  toReplies<Peer extends { readonly id: number }>(peer: Peer): Peer {
    if (!isExercise()) return peer
    const wrapped = { ...peer }
    let acknowledged = 0
    for (const method of METHODS.filter((each) => each in peer)) {
      const send = Reflect.get(peer, method) as Send
      const sendAndAdd: Send = (args, onReply) => {
        // Fixed now, so that a duplicated reply is the same every time.
        const call = { id: peer.id, method, args, stored: acknowledged }
        send(args, (reply) => {
          if (reply.success) acknowledged = Math.max(acknowledged, lastIndexOf(args))
          onReply({ ...this.fieldsOfReply(call, reply), ...reply })
        })
      }
      Reflect.set(wrapped, method, sendAndAdd)
    }
    return wrapped
  }

  /** Makes the entries that a test sends carry the fields that `submit` would add. */
  toEntries(server: Server): void {
    if (!isExercise()) return
    const handle = server.appendEntries.bind(server)
    server.appendEntries = (args) => handle(this.withEntryFields(args))
  }

  private withEntryFields(args: Request): Request {
    const { prevLogIndex = 0, prevLogTerm = 0, entries = [] } = args
    if (entries.length === 0) return args
    const added = this.probe('entries', 0, lastIndexOf(args), (leader) => {
      const earlier = Array(prevLogIndex).fill({ term: prevLogTerm })
      leader.role = 'Leader'
      for (const { term } of [...earlier, ...entries]) {
        leader.currentTerm = term
        leader.submit?.('')
      }
      return leader.log?.slice(-entries.length) ?? []
    })
    if (added.length === 0) return args
    return { ...args, entries: entries.map((entry, i) => ({ ...added[i], ...entry })) }
  }

  /** Puts a follower in a state that leads to the scripted reply, and sends it the request. */
  private fieldsOfReply(call: Call, reply: Reply): object | undefined {
    const { id, method, args } = call
    const kind = `${method} ${reply.success}`
    const [added] = this.probe(kind, id, args.prevLogIndex ?? 0, (follower) => {
      const entries = termsBehind(call, reply).map((term) => ({ command: '', term }))
      const fromStart = { prevLogIndex: 0, prevLogTerm: 0, entries, leaderCommit: 0 }
      follower.start()
      if (entries.length > 0)
        follower.appendEntries(this.withEntryFields({ ...args, ...fromStart }))
      follower.currentTerm = reply.term
      if (reply.voteGranted === false) follower.votedFor = id
      const own = Reflect.get(follower, method).call(follower, args)
      follower.stop()
      return [own]
    })
    return added
  }

  /** @returns the added fields of each reply or entry; an empty list if none has any. */
  private probe(
    kind: string,
    id: number,
    logLength: number,
    collect: (server: Server) => readonly (object | null)[],
  ): object[] {
    if (logLength > (this.foundNone.get(kind) ? LONG_LOG : MAX_LOG)) return []
    const { console } = globalThis
    globalThis.console = SILENT_CONSOLE
    try {
      const { server } = this.createServer({ id, clock: STOPPED_CLOCK })
      const added = withoutCounting(() => collect(server)).map((value) =>
        Object.entries(value ?? {}).filter(([name]) => !this.ours.includes(name)),
      )
      const isNone = added.every((fields) => fields.length === 0)
      this.foundNone.set(kind, isNone)
      return isNone ? [] : added.map((fields) => Object.fromEntries(fields))
    } catch {
      // The method is a stub, or has a bug that its own tests report.
      return []
    } finally {
      globalThis.console = console
    }
  }
}

/** The terms in the log of a follower that would send this reply. */
function termsBehind({ args, stored }: Call, reply: Reply): number[] {
  const { prevLogIndex = 0, prevLogTerm = 0 } = args
  if (reply.success) return Array(prevLogIndex).fill(prevLogTerm)
  const { conflictTerm = 0, conflictIndex = Math.min(stored + 1, prevLogIndex) } = reply
  const length = conflictTerm > 0 ? prevLogIndex : conflictIndex - 1
  // The reply doesn't tell the earlier terms. Too low a guess only costs a longer resend.
  return Array.from({ length }, (_, i) => (i + 1 < conflictIndex ? 1 : conflictTerm))
}

function lastIndexOf({ prevLogIndex = 0, entries = [] }: Request): number {
  return prevLogIndex + entries.length
}
