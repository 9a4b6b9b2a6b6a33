import type { ClusterSetup, Recording } from '../sim/action.ts'
import type { GalleryBug } from '../sim/gallery.ts'
import { fromHash, LinkError, sceneHash, toHash } from '../sim/link.ts'
import { fetchPart, type Part, withMistake } from '../sim/part.ts'
import { Playback } from '../sim/playback.ts'
import { closePart, type RemotePart } from '../sim/remote-part.ts'
import { Lecture } from '../sim/scenes/lecture.ts'
import { findScene, OPENING } from '../sim/scenes/scenes.ts'
import { type Variant, variantForBug } from './code/variant.ts'

type Mode =
  | { readonly kind: 'scene'; readonly lecture: Lecture }
  | {
      readonly kind: 'free play'
      /** The code that runs beside the original. */
      readonly modified?: { readonly variant: Variant; readonly part: Part | RemotePart }
      readonly takenOverFrom?: Lecture
    }

type ViolationSearch =
  | { readonly foundIn: 'this run' | 'another run' }
  /** `tried` counts the other runs. */
  | { readonly foundIn: null; readonly tried: number }

/**
 * What the playground is running, with no DOM. Each transition loads its code before it
 * changes anything, so a failed download leaves the run as it was. Call one at a time.
 */
export class CurrentRun {
  readonly playback = new Playback(OPENING.recording)
  private mode: Mode = { kind: 'free play' }
  private readonly fetchPart: typeof fetchPart

  constructor(fetch: typeof fetchPart = fetchPart) {
    this.fetchPart = fetch
  }

  get lecture(): Lecture | null {
    return this.mode.kind === 'scene' ? this.mode.lecture : null
  }

  get variant(): Variant | null {
    return this.mode.kind === 'scene' ? null : (this.mode.modified?.variant ?? null)
  }

  get takenOverFrom(): Lecture | null {
    return this.mode.kind === 'scene' ? null : (this.mode.takenOverFrom ?? null)
  }

  /** The URL fragment that reopens the run at this moment. */
  get hash(): string {
    const { lecture, playback } = this
    if (lecture) return sceneHash(lecture.scene.id, lecture.step)
    return toHash(playback.recording, playback.time)
  }

  /** @throws LinkError if there is no such scene. */
  async openScene(id: string, step = 0): Promise<void> {
    const scene = findScene(id)
    if (!scene) throw new LinkError(`there is no scene "${id}"`)
    const { recording, captions } = scene
    const bug = await findBug(recording)
    const part = await (bug ? withMistake(bug) : this.fetchPart(recording.part))
    await this.playback.loadAlone(recording, part)
    const lecture = new Lecture(
      scene,
      this.playback,
      Math.min(step, captions.length - 1),
    )
    this.enter({ kind: 'scene', lecture })
    await lecture.arrive()
  }

  /** Starts free play. `variant` replaces any bug or change that the recording names. */
  async open(recording: Recording, variant: Variant | null, time = 0): Promise<void> {
    const { mistake: _, change: __, ...original } = recording
    await this.fetchPart(recording.part)
    const modified = variant && { variant, part: await variant.load() }
    await this.playback.load({ ...original, ...variant?.linkParams }, modified?.part)
    this.enter({ kind: 'free play', ...(modified && { modified }) })
    await this.playback.goTo(time)
  }

  /** Opens a recording with its gallery bug, if it names one. @throws LinkError */
  async replay(recording: Recording, time = 0): Promise<void> {
    const bug = await findBug(recording)
    const lease = recording.lease === 'yes'
    await this.open(recording, bug && variantForBug({ ...bug, lease }), time)
  }

  /** The same part keeps its variant and lease reads. A new one starts with a leader. */
  async openSetup(setup: ClusterSetup): Promise<void> {
    const { part, lease } = this.playback.recording
    const isNewPart = setup.part !== part
    const variant = isNewPart ? null : this.variant
    const kept = !isNewPart && lease && { lease }
    await this.open({ ...setup, ...kept, actions: [] }, variant)
    if (isNewPart) await this.playback.runToLeader()
  }

  /** Starts with a run that is known to fail, if there is one. */
  async openBug(bug: GalleryBug): Promise<void> {
    const target = bug.run === null ? null : fromHash(bug.run)
    const lease = bug.lease ? { lease: 'yes' as const } : {}
    const fallback = { part: bug.part, servers: 5, seed: 1, actions: [], ...lease }
    const recording = target && 'recording' in target ? target.recording : fallback
    await this.open(recording, variantForBug(bug))
  }

  async leaveVariant(): Promise<void> {
    await this.open(this.playback.recording, null, this.playback.time)
  }

  /** Continues a scene from this moment, as free play. */
  async takeOver(): Promise<void> {
    const { lecture, playback } = this
    if (!lecture) return
    await this.replay(playback.recording, playback.time)
    this.mode = { ...this.mode, kind: 'free play', takenOverFrom: lecture }
  }

  async returnToScene(): Promise<void> {
    const lecture = this.takenOverFrom
    if (lecture) await this.openScene(lecture.scene.id, lecture.step)
  }

  /**
   * Looks for a violation by the variant, first in this run and then in the gallery's.
   *
   * @returns where it found one. That run is now the current one.
   */
  async findViolation(): Promise<ViolationSearch> {
    const { playback, variant } = this
    await playback.runToViolation()
    if (playback.modifiedRun?.violation) return { foundIn: 'this run' }
    const { found, tried = 0 } = (await variant?.search?.()) ?? {}
    await playback.goTo(0)
    if (!found) return { foundIn: null, tried }
    await this.open(found, variant)
    await playback.runToViolation()
    return { foundIn: 'another run' }
  }

  /** Releases the worker that runs the user's code, if there is one. */
  close(): void {
    if (this.mode.kind === 'free play') closePart(this.mode.modified?.part ?? null)
  }

  private enter(mode: Mode): void {
    this.close()
    this.mode = mode
  }
}

/** The gallery is loaded on demand, to keep the page small. */
export async function loadGallery(): Promise<readonly GalleryBug[]> {
  const { GALLERY } = await import('../sim/gallery.ts')
  return GALLERY
}

/** Null if the setup names no bug. @throws LinkError if its part has no such bug. */
async function findBug({
  mistake: name,
  part,
}: ClusterSetup): Promise<GalleryBug | null> {
  if (name === undefined) return null
  const found = (await loadGallery()).find((bug) => bug.name === name)
  if (found?.part === part) return found
  throw new LinkError(`part ${part} has no bug named "${name}"`)
}
