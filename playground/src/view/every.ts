/** Model checks the user's change in the background and shows the result. */
import type { Story } from 'tools/every/story'
import { sentenceOf, tellStory } from 'tools/every/tell'
import { tasksFor } from 'tools/every/worlds'
import { button, h } from 'tools/viz/page/dom'
import { type Change, workshopFor } from '../own/index.ts'
import type { Workshop } from '../own/remote.ts'
import type { Recording } from '../sim/action.ts'
import { storyText } from '../sim/story.ts'

/** The time limit per configuration, which also bounds the states kept in memory. */
const LIMIT_MS = 4_000

export class EveryOrder {
  private readonly status = h('p', { role: 'status' })
  readonly element = h('div', { class: 'every' }, this.status)
  private readonly change: Change
  private readonly play: (recording: Recording) => void
  private workshop: Workshop | null = null
  private isStopped = false

  constructor(change: Change, play: (recording: Recording) => void) {
    this.change = change
    this.play = play
    this.search()
      .catch((error: Error) => {
        this.status.textContent = `Model checking failed: ${error.message}.`
      })
      .finally(() => this.stop())
  }

  stop(): void {
    this.isStopped = true
    this.workshop?.close()
  }

  private async search(): Promise<void> {
    const workshop = await workshopFor(this.change)
    this.workshop = workshop
    const problem = this.isStopped ? null : await workshop.check()
    if (problem) throw new Error(problem.text)
    const tasks = tasksFor(`part${this.change.part}`, LIMIT_MS)
    const tried: string[] = []
    const reasons: string[] = []
    for (const [i, task] of tasks.entries()) {
      if (this.isStopped) return
      this.status.textContent = `Model checking: search ${i + 1} of ${tasks.length} …`
      const report = await workshop.search(task)
      if (typeof report === 'string') throw new Error(report)
      const sentence = sentenceOf(task, report).replaceAll('\n', ', ')
      const { story, violation } = report
      if (story && violation) {
        const label = report.isShortest
          ? 'Play the shortest run'
          : 'Play the counterexample'
        return this.offer(story, violation.message, sentence, label)
      }
      tried.push(sentence)
      if (report.inconclusive) reasons.push(report.inconclusive)
    }
    this.status.textContent =
      reasons.length > 0
        ? `No violation found, but ${reasons.length} of ${tasks.length} searches were inconclusive: ${[...new Set(reasons)].join('; ')}.`
        : `No violation found in ${tasks.length} searches of small clusters.`
    this.element.append(folded('Search details', listOf(tried)))
  }

  private offer(
    { servers, scenes }: Story,
    broken: string,
    sentence: string,
    label: string,
  ): void {
    const { part } = this.change
    const recording = { part, servers, seed: 1, story: storyText(scenes), actions: [] }
    this.status.textContent = `The model checker found a violation. ${broken}.`
    this.element.append(
      button(label, () => this.play(recording), { class: 'primary' }),
      folded('Trace', h('p', {}, sentence), listOf(tellStory(scenes))),
    )
  }
}

function folded(title: string, ...contents: readonly HTMLElement[]): HTMLElement {
  return h('details', {}, h('summary', {}, title), ...contents)
}

function listOf(lines: readonly string[]): HTMLElement {
  return h('ol', { class: 'steps' }, ...lines.map((line) => h('li', {}, line)))
}
