import type { Playback } from '../playback.ts'
import type { Scene } from './scene.ts'

/** The longest that one step's animation takes, in real time. */
const MAX_STEP_MS = 2_500

/** Steps through a scene, caption by caption. The playback must have its recording. */
export class Lecture {
  readonly scene: Scene
  /** The current caption's index. The cluster may still be on its way there. */
  step: number
  private readonly playback: Playback

  constructor(scene: Scene, playback: Playback, step = 0) {
    this.scene = scene
    this.playback = playback
    this.step = step
  }

  get isAtEnd(): boolean {
    return this.step === this.scene.captions.length - 1
  }

  /** How much of the current step has played, from 0 to 1. */
  get progress(): number {
    const [from, to] = [this.timeOf(this.step - 1), this.timeOf(this.step)]
    return this.playback.isPlaying ? (this.playback.time - from) / (to - from) : 1
  }

  /** Skips whatever is left of the current step's animation. */
  async arrive(): Promise<void> {
    this.playback.pause()
    await this.playback.goTo(this.timeOf(this.step))
  }

  async next(isAnimated: boolean): Promise<void> {
    await this.arrive()
    if (this.isAtEnd) return
    this.step += 1
    if (isAnimated) this.playback.playUntil(this.timeOf(this.step), MAX_STEP_MS)
    else await this.arrive()
  }

  async back(): Promise<void> {
    this.step = Math.max(0, this.step - 1)
    await this.arrive()
  }

  private timeOf(step: number): number {
    return this.scene.captions[step]?.at ?? 0
  }
}
