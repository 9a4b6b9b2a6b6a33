/** The page's side of the worker protocol. A worker that hangs is terminated. */
import type { ModelCheckReport, ModelCheckTask } from 'tools/model-check/task'
import { InvariantViolation } from 'tools/simulator/invariants/invariant'
import { type Action, type ClusterSetup, MAX_TIME_MS } from '../sim/action.ts'
import type { Part } from '../sim/part.ts'
import { WorkerLoadError } from '../sim/remote-part.ts'
import type { ClientRequest } from '../sim/simulation/client.ts'
import type { PlayEvent } from '../sim/simulation/event-recorder.ts'
import type { Run } from '../sim/simulation/simulation.ts'
import type {
  LoadProblem,
  ServerState,
  SourceFiles,
  WorkerReply,
  WorkerRequest,
} from './protocol.ts'

/** How long to wait for a keepalive, in real time: 100 times the usual interval. */
const WORKER_TIMEOUT_MS = 5_000

const TIMEOUT_MESSAGE = `the code is still running after ${WORKER_TIMEOUT_MS / 1000} s, and was stopped`

/** The subset of Worker that we use. */
export interface WorkerPort {
  postMessage(request: WorkerRequest): void
  onmessage: ((event: { readonly data: WorkerReply }) => void) | null
  onerror: ((event: { readonly message?: string }) => void) | null
  terminate(): void
}

type WorkerResult =
  Exclude<WorkerReply, { kind: 'works' }> | { readonly kind: 'stopped' }

/** Talks to one worker at a time, and terminates it if it stops responding. */
export class WorkerClient {
  private readonly openPort: () => WorkerPort
  private readonly part: number
  private readonly texts: SourceFiles
  private port: WorkerPort | null = null
  private queueTail: Promise<unknown> = Promise.resolve()

  constructor(part: number, texts: SourceFiles, openPort: () => WorkerPort) {
    this.part = part
    this.texts = texts
    this.openPort = openPort
  }

  /** @returns the load error, or null if the code loads. */
  async check(): Promise<LoadProblem | null> {
    const { part, texts } = this
    const result = await this.call({ do: 'load', part, texts })
    if (result.kind === 'loaded') return result.problem
    return { text: result.kind === 'failed' ? result.text : TIMEOUT_MESSAGE, line: null }
  }

  /** Runs the model checker; call `check` first. @returns the report or an error. */
  async search(task: ModelCheckTask): Promise<ModelCheckReport | string> {
    const result = await this.call({ do: 'search', task })
    if (result.kind === 'searched') return result.report
    return result.kind === 'failed' ? result.text : TIMEOUT_MESSAGE
  }

  /** Sends one request at a time. @throws WorkerLoadError */
  call(request: WorkerRequest): Promise<WorkerResult> {
    const result = this.queueTail.then(() => this.sendWithReload(request))
    this.queueTail = result.catch(() => {})
    return result
  }

  close(): void {
    this.port?.terminate()
    this.port = null
  }

  private async sendWithReload(request: WorkerRequest): Promise<WorkerResult> {
    if (this.port === null && request.do === 'begin') {
      const { part, texts } = this
      await this.send({ do: 'load', part, texts })
    }
    return this.send(request)
  }

  /** Has no time limit, because a slow download says nothing about the user's code. */
  private open(): Promise<WorkerPort> {
    const port = this.openPort()
    this.port = port
    return new Promise((resolve, reject) => {
      port.onmessage = () => resolve(port)
      port.onerror = ({ message = 'the worker could not be downloaded' }) => {
        this.close()
        reject(new WorkerLoadError(message))
      }
    })
  }

  private async send(request: WorkerRequest): Promise<WorkerResult> {
    const port = this.port ?? (await this.open())
    return new Promise((resolve) => {
      const settle = (result: WorkerResult) => {
        clearTimeout(timer)
        if (result.kind === 'stopped' && this.port === port) this.close()
        resolve(result)
      }
      const abort = () => settle({ kind: 'stopped' })
      let timer = setTimeout(abort, WORKER_TIMEOUT_MS)
      port.onerror = abort
      port.onmessage = ({ data }) => {
        if (data.kind !== 'works') return settle(data)
        clearTimeout(timer)
        timer = setTimeout(abort, WORKER_TIMEOUT_MS)
      }
      port.postMessage(request)
    })
  }
}

/** A placeholder until the worker's first report arrives. */
const INITIAL_SERVER_STATE: ServerState = {
  view: {
    term: 0,
    votedFor: null,
    role: 'Follower',
    commitIndex: 0,
    lastApplied: 0,
    firstIndex: 1,
    lastIndex: 0,
  },
  entries: [],
  condition: {
    isCrashed: false,
    isPaused: false,
    isConnected: true,
    electionTimer: null,
    votes: [],
    progress: null,
    skipped: {},
  },
  keys: null,
  buttons: [],
  canTakeSnapshot: null,
  changes: null,
  nonMemberStatus: null,
  linkedTo: [],
}

/** A local mirror of a run in the worker, as of its last report. */
export class RemoteRun implements Run {
  readonly setup: ClusterSetup
  readonly part: Part
  readonly events: PlayEvent[] = []
  inFlight: Run['inFlight'] = []
  requests: ClientRequest[] = []
  violation: InvariantViolation | null = null
  clientId: number | null = null
  heldResponses: number | null = null
  isReliable = true
  now = 0
  members: readonly number[]
  waitingChanges: Run['waitingChanges'] = []
  private servers: readonly ServerState[] = []
  private readonly worker: WorkerClient
  private lastCall: Promise<unknown>

  constructor(setup: ClusterSetup, part: Part, worker: WorkerClient) {
    this.setup = setup
    this.part = part
    this.worker = worker
    this.members = this.ids
    this.lastCall = this.call({ do: 'begin', setup })
  }

  get ids(): number[] {
    const { length } = this.servers
    return Array.from({ length: length || this.setup.servers }, (_, id) => id)
  }

  get isOver(): boolean {
    return this.violation !== null || this.now >= MAX_TIME_MS
  }

  get leader(): number | null {
    const leaders = this.ids
      .filter((id) => this.view(id).role === 'Leader')
      .sort((a, b) => this.view(b).term - this.view(a).term)
    return leaders[0] ?? null
  }

  view(id: number): ReturnType<Run['view']> {
    const { view, entries } = this.serverState(id)
    return { ...view, entryAt: (index) => entries[index - view.firstIndex] }
  }

  condition(id: number): ReturnType<Run['condition']> {
    return this.serverState(id).condition
  }

  keysAt(id: number): ReturnType<Run['keysAt']> {
    return this.serverState(id).keys
  }

  buttonsAt(id: number): ReturnType<Run['buttonsAt']> {
    return this.serverState(id).buttons
  }

  canTakeSnapshot(id: number): ReturnType<Run['canTakeSnapshot']> {
    return this.serverState(id).canTakeSnapshot
  }

  changesAt(id: number): ReturnType<Run['changesAt']> {
    return this.serverState(id).changes
  }

  nonMemberStatus(id: number): ReturnType<Run['nonMemberStatus']> {
    return this.serverState(id).nonMemberStatus
  }

  hasLink(from: number, to: number): boolean {
    return this.serverState(from).linkedTo.includes(to)
  }

  async runTo(time: number): Promise<void> {
    await this.lastCall
    await this.call({ do: 'runTo', time })
  }

  async step(end: number): Promise<boolean> {
    await this.lastCall
    return this.call({ do: 'step', end })
  }

  perform(action: Action): void {
    // The next request waits for this one, and its reply reflects both.
    this.lastCall = this.call({ do: 'perform', action })
  }

  private serverState(id: number): ServerState {
    return this.servers[id] ?? INITIAL_SERVER_STATE
  }

  /** @returns whether anything visible has happened. */
  private async call(request: WorkerRequest): Promise<boolean> {
    if (this.violation) return false
    const result = await this.worker.call(request)
    if (result.kind === 'stopped') this.fail('Termination', TIMEOUT_MESSAGE)
    else if (result.kind === 'failed') {
      this.fail('No Exceptions', `a server threw ${result.text}`)
    } else if (result.kind === 'state') {
      const { events, servers, violation, ...rest } = result.state
      this.events.push(...events)
      this.servers = servers
      Object.assign(this, rest)
      if (violation) {
        this.violation = new InvariantViolation(violation.invariant, violation.text)
      }
      return result.hasHappened
    }
    return false
  }

  private fail(invariant: string, text: string): void {
    this.violation = new InvariantViolation(invariant, text)
    const { message: msg } = this.violation
    const event = { time: this.now, event: 'check', msg, invariant }
    this.events.push(event as unknown as PlayEvent)
  }
}
