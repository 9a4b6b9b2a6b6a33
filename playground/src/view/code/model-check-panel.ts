/** Model checks the user's change in the background and shows the result. */

import { describeTrace, summarizeModelCheck } from 'tools/model-check/describe'
import { presetTasks } from 'tools/model-check/presets'
import type { Trace } from 'tools/model-check/trace'
import { button, h } from 'tools/web/dom'
import { type CodeChange, createWorkerClient } from '../../own/index.ts'
import type { WorkerClient } from '../../own/remote.ts'
import { encodeTrace } from '../../sim/trace-codec.ts'
import type { ModelCheckActions } from './variant.ts'

/** The time limit per configuration, which also bounds the states kept in memory. */
const SEARCH_LIMIT_MS = 4_000

export class ModelCheckPanel {
  private readonly status = h('p', { role: 'status' })
  readonly element = h('div', { class: 'every' }, this.status)
  hasCounterexample = false
  private readonly change: CodeChange
  private readonly actions: ModelCheckActions
  private worker: WorkerClient | null = null
  private isStopped = false

  constructor(change: CodeChange, actions: ModelCheckActions) {
    this.change = change
    this.actions = actions
    this.search()
      .catch((error: Error) => {
        this.status.textContent = `Model checking failed: ${error.message}.`
      })
      .finally(() => this.stop())
  }

  stop(): void {
    this.isStopped = true
    this.worker?.close()
  }

  private async search(): Promise<void> {
    const worker = await createWorkerClient(this.change)
    this.worker = worker
    const problem = this.isStopped ? null : await worker.check()
    if (problem) throw new Error(problem.text)
    const tasks = presetTasks(`part${this.change.part}`, SEARCH_LIMIT_MS)
    const summaries: string[] = []
    const reasons: string[] = []
    for (const [i, task] of tasks.entries()) {
      if (this.isStopped) return
      this.status.textContent = `Model checking: search ${i + 1} of ${tasks.length} …`
      const report = await worker.search(task)
      if (typeof report === 'string') throw new Error(report)
      const summary = summarizeModelCheck(task, report).replaceAll('\n', ', ')
      const { story: trace, violation } = report
      if (trace && violation) {
        const label = report.isShortest
          ? 'Play the shortest run'
          : 'Play the counterexample'
        return this.showCounterexample(trace, violation.message, summary, label)
      }
      summaries.push(summary)
      if (report.inconclusive) reasons.push(report.inconclusive)
    }
    this.status.textContent =
      reasons.length > 0
        ? `No violation found, but ${reasons.length} of ${tasks.length} searches were inconclusive: ${[...new Set(reasons)].join('; ')}.`
        : `No violation found in ${tasks.length} searches of small clusters.`
    this.element.append(collapsible('Search details', orderedList(summaries)))
  }

  private showCounterexample(
    { servers, scenes }: Trace,
    violationMessage: string,
    summary: string,
    label: string,
  ): void {
    const { part } = this.change
    const recording = { part, servers, seed: 1, story: encodeTrace(scenes), actions: [] }
    this.status.textContent = `The model checker found a violation. ${violationMessage}.`
    this.element.append(
      button(label, () => this.actions.play(recording), { class: 'primary' }),
      collapsible('Trace', h('p', {}, summary), orderedList(describeTrace(scenes))),
    )
    this.hasCounterexample = true
    this.actions.onCounterexample()
  }
}

function collapsible(title: string, ...contents: readonly HTMLElement[]): HTMLElement {
  return h('details', {}, h('summary', {}, title), ...contents)
}

function orderedList(lines: readonly string[]): HTMLElement {
  return h('ol', { class: 'steps' }, ...lines.map((line) => h('li', {}, line)))
}
