/** The worker's side of the protocol: runs the user's code on request. */
import { type ModelCheckTask, recheck, search } from 'tools/model-check/task'
import { PlaygroundSimulation } from '../sim/simulation/simulation.ts'
import { LoadError, loadPart } from './compile.ts'
import type { RunState, ServerState, WorkerReply, WorkerRequest } from './protocol.ts'

/** In simulated time. */
const KEEPALIVE_INTERVAL_MS = 250

export class WorkerServer {
  private readonly reply: (reply: WorkerReply) => void
  private readonly evaluate: (code: string) => unknown
  private adapter: ReturnType<typeof loadPart> | null = null
  private reload: (() => ReturnType<typeof loadPart>) | null = null
  private combinedSource = ''
  private run: PlaygroundSimulation | null = null
  private sentEventCount = 0

  constructor(reply: (reply: WorkerReply) => void, evaluate: (code: string) => unknown) {
    this.reply = reply
    this.evaluate = evaluate
  }

  async handle(request: WorkerRequest): Promise<void> {
    try {
      await this.execute(request)
    } catch (error) {
      this.reply({ kind: 'failed', text: (error as Error)?.message ?? String(error) })
    }
  }

  private async execute(request: WorkerRequest): Promise<void> {
    switch (request.do) {
      case 'load':
        this.reply({ kind: 'loaded', problem: this.load(request) })
        return
      case 'search':
        this.search(request.task)
        return
      case 'begin':
        this.begin(request.setup)
        break
      case 'perform':
        this.run?.perform(request.action)
        break
      case 'runTo':
        await this.runTo(request.time)
        break
      case 'step':
        this.replyState((await this.run?.step(request.end)) ?? false)
        return
    }
    this.replyState(false)
  }

  private load({ part, texts }: WorkerRequest & { do: 'load' }) {
    try {
      this.adapter = loadPart(part, texts, this.evaluate)
      this.combinedSource = Object.values(texts).join('\n')
      this.reload = () => loadPart(part, texts, this.evaluate)
      return null
    } catch (error) {
      if (error instanceof LoadError) return error.problem
      throw error
    }
  }

  private search(task: ModelCheckTask): void {
    if (!this.reload) throw new Error('no part is loaded')
    // Reloading discards any module-level state that an earlier search left behind.
    const report = search(
      this.reload(),
      task,
      () => this.reply({ kind: 'works' }),
      this.combinedSource,
    )
    this.reply({ kind: 'searched', report: recheck(this.reload(), report) })
  }

  private begin(setup: PlaygroundSimulation['setup']): void {
    if (!this.adapter) throw new Error('no part is loaded')
    this.sentEventCount = 0
    this.run = new PlaygroundSimulation(setup, {
      number: setup.part,
      sources: [],
      adapter: this.adapter,
      variantLabel: null,
      hasLog: this.adapter.submit !== undefined,
    })
  }

  private async runTo(time: number): Promise<void> {
    const { run } = this
    if (!run) return
    while (run.now + KEEPALIVE_INTERVAL_MS < time && !run.isOver) {
      await run.runTo(run.now + KEEPALIVE_INTERVAL_MS)
      this.reply({ kind: 'works' })
    }
    await run.runTo(time)
  }

  private replyState(hasHappened: boolean): void {
    const { run } = this
    if (!run) return
    const state = captureRunState(run, this.sentEventCount)
    this.sentEventCount = run.events.length
    const reply = { kind: 'state', state, hasHappened } as const
    try {
      this.reply(reply)
    } catch {
      // Some values, such as functions, can't be cloned. JSON drops them.
      this.reply(JSON.parse(JSON.stringify(reply)))
    }
  }
}

function captureRunState(run: PlaygroundSimulation, sentEventCount: number): RunState {
  const { now, inFlight, requests, isReliable, clientId, heldResponses, violation } = run
  return {
    now,
    inFlight,
    requests,
    isReliable,
    clientId,
    heldResponses,
    events: run.events.slice(sentEventCount),
    servers: run.ids.map((id) => captureServerState(run, id)),
    members: [...run.members],
    waitingChanges: run.waitingChanges,
    violation: violation && {
      invariant: violation.invariant,
      // Strip the invariant's name, which InvariantViolation will prepend again.
      text: violation.message.slice(`${violation.invariant}: `.length),
    },
  }
}

function captureServerState(run: PlaygroundSimulation, id: number): ServerState {
  const view = run.view(id)
  const { term, votedFor, role, commitIndex, lastApplied } = view
  const { firstIndex, lastIndex, members, snapshots, waiting } = view
  const count = Math.max(0, lastIndex - firstIndex + 1)
  return {
    view: {
      term,
      votedFor,
      role,
      commitIndex,
      lastApplied,
      firstIndex,
      lastIndex,
      ...(waiting !== undefined && { waiting }),
      ...(members && { members: [...members] }),
      ...(snapshots && { snapshots }),
    },
    entries: Array.from({ length: count }, (_, i) => view.entryAt(firstIndex + i)),
    condition: run.condition(id),
    keys: run.keysAt(id),
    buttons: run.buttonsAt(id),
    canTakeSnapshot: run.canTakeSnapshot(id),
    changes: run.changesAt(id),
    nonMemberStatus: run.nonMemberStatus(id),
    linkedTo: run.ids.filter((to) => to !== id && run.hasLink(id, to)),
  }
}
