/** Advances a playback on every animation frame, until it pauses. */
import type { Playback } from '../sim/playback.ts'
import type { TaskQueue } from './queue.ts'

interface AnimationListener {
  /** @param isMotionOnly whether the run is still playing, with no new events. */
  readonly onFrame: (isMotionOnly: boolean) => void
  readonly onPause: () => void
  readonly onError: (error: unknown) => void
}

export class AnimationLoop {
  private readonly playback: Playback
  private readonly queue: TaskQueue
  private readonly listener: AnimationListener
  private lastFrameAt = 0
  private frameId = 0

  constructor(playback: Playback, queue: TaskQueue, listener: AnimationListener) {
    this.playback = playback
    this.queue = queue
    this.listener = listener
  }

  startIfPlaying(): void {
    if (!this.playback.isPlaying) return
    this.stop()
    this.lastFrameAt = performance.now()
    const onFrame = (now: number) => {
      this.frameId = requestAnimationFrame(onFrame)
      // Skip this frame if the previous tick is still running.
      if (!this.queue.isBusy) void this.queue.add(() => this.tick(now))
    }
    this.frameId = requestAnimationFrame(onFrame)
  }

  stop(): void {
    cancelAnimationFrame(this.frameId)
  }

  private async tick(now: number): Promise<void> {
    const { playback, listener, eventCount: countBefore } = this
    await playback.tick(now - this.lastFrameAt).catch(listener.onError)
    this.lastFrameAt = now
    listener.onFrame(playback.isPlaying && this.eventCount === countBefore)
    if (playback.isPlaying) return
    this.stop()
    listener.onPause()
  }

  private get eventCount(): number {
    const { simulation, modifiedRun } = this.playback
    return simulation.events.length + (modifiedRun?.events.length ?? 0)
  }
}
