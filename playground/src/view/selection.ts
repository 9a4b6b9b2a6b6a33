/** The cluster, server and event that the user has selected, with no DOM. */
import type { Playback } from '../sim/playback.ts'
import type { PlayEvent } from '../sim/simulation/event-recorder.ts'
import type { Run } from '../sim/simulation/simulation.ts'

export class Selection {
  /** Which of two clusters the user clicked last. */
  isOriginal = false
  server = 0
  /** The event that the user clicked to have explained. */
  event: PlayEvent | null = null
  private readonly playback: Playback

  constructor(playback: Playback) {
    this.playback = playback
  }

  /** The cluster that the panels describe. */
  get shownRun(): Run {
    return this.isOriginal ? this.playback.simulation : this.playback.subject
  }

  /** The cluster whose leader the buttons and keys mean. It must still be running. */
  get liveRun(): Run {
    return this.shownRun.isOver ? this.playback.simulation : this.shownRun
  }

  /** Commands go to the leader, or to the selected server if there is none. */
  get targetServer(): number {
    return this.liveRun.leader ?? this.server
  }

  selectCluster(isOriginal: boolean): void {
    const before = this.shownRun
    this.isOriginal = isOriginal
    if (this.shownRun !== before) this.event = null
  }

  reset(): void {
    this.isOriginal = false
    this.server = 0
    this.event = null
  }
}
