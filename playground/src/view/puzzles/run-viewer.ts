import { h, setText } from 'tools/web/dom'
import type { Playback } from '../../sim/playback.ts'
import type { PlayEvent } from '../../sim/simulation/event-recorder.ts'
import { LogTable } from '../cluster/logs.ts'
import { Stage } from '../cluster/stage.ts'
import {
  isPlaybackKey,
  PLAYBACK_KEYS,
  PlaybackControls,
  type PlaybackUpdate,
} from '../controls/controls.ts'
import type { ShortcutKey } from '../controls/keys.ts'
import { describeViolation } from '../format.ts'
import { EventList } from '../panels/events.ts'
import { ExplanationPanel } from '../panels/explain.ts'
import type { TaskQueue } from '../queue.ts'

export interface RunViewerOptions {
  readonly playback: Playback
  readonly queue: TaskQueue
  readonly sourceHref: (file: string, line: number) => string
  readonly onChange: (change: PlaybackUpdate) => void
}

/** A read-only view of a run: the user can play and rewind it, but not intervene. */
export class RunViewer {
  readonly element = h('section', { class: 'pane', 'aria-label': 'The failing run' })
  private readonly options: RunViewerOptions
  private readonly violationAlert = h('p', {
    class: 'alarm',
    role: 'alert',
    hidden: true,
  })
  private readonly stage: Stage
  private readonly controls: PlaybackControls
  private readonly logs = new LogTable()
  private readonly explanation: ExplanationPanel
  private readonly eventList: EventList
  private selectedServer = 0
  private selectedEvent: PlayEvent | null = null
  private frameId = 0
  private lastFrameAt = 0

  constructor(options: RunViewerOptions) {
    this.options = options
    this.stage = new Stage({
      select: (id) => {
        this.selectedServer = id
        void options.queue.add(() => this.render())
      },
    })
    this.controls = new PlaybackControls({
      change: (update) => this.change(update),
      slide: (time) => {
        options.queue.slide(time, async (time) => {
          this.selectedEvent = null
          options.playback.pause()
          await options.playback.goTo(time)
          this.render()
        })
      },
    })
    this.explanation = new ExplanationPanel(options.sourceHref)
    this.eventList = new EventList((event) => {
      this.selectedEvent = event
      void options.queue.add(() => this.render())
    })
    this.element.append(
      this.violationAlert,
      this.stage.element as unknown as HTMLElement,
      this.controls.element,
      this.logs.element,
      this.explanation.element,
      this.eventList.element,
    )
  }

  dispose(): void {
    cancelAnimationFrame(this.frameId)
  }

  /** @returns whether the key has a meaning here. */
  press(key: ShortcutKey): boolean {
    if (isPlaybackKey(key)) this.change(PLAYBACK_KEYS[key])
    return isPlaybackKey(key)
  }

  /** Shows a new run, at its violation. A rewind keeps the banner, so nothing moves. */
  open(): void {
    const { violation, now } = this.options.playback.simulation
    this.violationAlert.hidden = violation === null
    if (violation) setText(this.violationAlert, describeViolation(violation, now))
    this.selectedEvent = null
    this.render()
  }

  render(): void {
    const { playback } = this.options
    const { simulation } = playback
    const { part } = simulation
    this.stage.render(
      simulation,
      Math.min(this.selectedServer, simulation.ids.length - 1),
    )
    this.controls.render(playback)
    this.logs.element.hidden = !part.hasLog
    if (part.hasLog) this.logs.render(simulation)
    this.explanation.render(simulation, playback.isPlaying, this.selectedEvent)
    this.eventList.render(simulation)
    if (playback.isPlaying) this.scheduleFrame()
  }

  private change(update: PlaybackUpdate): void {
    this.selectedEvent = null
    this.options.onChange(update)
  }

  private scheduleFrame(): void {
    const { playback, queue } = this.options
    cancelAnimationFrame(this.frameId)
    if (this.lastFrameAt === 0) this.lastFrameAt = performance.now()
    this.frameId = requestAnimationFrame((now) => {
      void queue.add(async () => {
        await playback.tick(now - this.lastFrameAt)
        this.lastFrameAt = playback.isPlaying ? now : 0
        this.render()
      })
    })
  }
}
