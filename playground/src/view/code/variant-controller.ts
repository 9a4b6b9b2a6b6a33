/** Lets the user try a gallery bug or edited code, beside the original. */
import type { Recording } from '../../sim/action.ts'
import type { PlaybackUpdate } from '../controls/controls.ts'
import { type CurrentRun, loadGallery } from '../current-run.ts'
import { describeSwitch } from '../format.ts'
import type { Notices } from '../panels/notices.ts'
import type { TaskQueue } from '../queue.ts'
import type { BugChooser } from './chooser.ts'
import type { CodeEditing } from './code-editing.ts'
import type { Variant } from './variant.ts'
import { VariantCard } from './variant-card.ts'

interface Page {
  /** The dialogs are added to this element. */
  readonly element: HTMLElement
  readonly modifiedStage: Element
  readonly notices: Notices
  readonly switchRun: (transition: () => Promise<void>) => void
  readonly updatePlayback: (update: PlaybackUpdate) => void
  readonly render: () => void
}

export class VariantController {
  readonly card = new VariantCard({
    leave: () => this.leave(),
    edit: () => this.openEditor(),
    runToViolation: () => this.runToViolation(),
    onCounterexample: () => this.pointToCounterexample(),
    play: (recording) => this.playCounterexample(recording),
  })
  private readonly run: CurrentRun
  private readonly queue: TaskQueue
  private readonly page: Page
  private chooser: Promise<BugChooser> | null = null
  private editing: Promise<CodeEditing> | null = null

  constructor(run: CurrentRun, queue: TaskQueue, page: Page) {
    this.run = run
    this.queue = queue
    this.page = page
  }

  chooseBug(): void {
    this.loadChooser()
      .then(async (chooser) => chooser.open(await loadGallery()))
      .catch(this.page.notices.showLoadError)
  }

  openEditor(): void {
    const { run } = this
    this.loadEditor()
      .then((editing) => editing.edit(run.playback.recording.part, run.variant))
      .catch(this.page.notices.showLoadError)
  }

  /** Opens a link with a code change, which runs only if the user allows it. */
  async openChange(change: string, recording: Recording, time: number): Promise<void> {
    const variant = await (await this.loadEditor()).confirmChange(change, recording.part)
    this.page.switchRun(async () => {
      this.showStatus('Loading the code …')
      await this.run.open(recording, variant, time).finally(() => this.showStatus(''))
      if (variant) return
      this.page.notices.status =
        'Running the original code. The link’s change was not applied.'
    })
  }

  /** The chooser is loaded on demand, like the gallery. */
  private loadChooser(): Promise<BugChooser> {
    this.chooser ??= import('./chooser.ts').then(({ BugChooser: Chooser }) => {
      const chooser = new Chooser((bug) =>
        this.page.switchRun(() => this.run.openBug(bug)),
      )
      this.page.element.append(chooser.element)
      return chooser
    })
    return this.chooser
  }

  /** The editor is large, so it is loaded on demand. */
  private loadEditor(): Promise<CodeEditing> {
    this.editing ??= import('./code-editing.ts').then(({ CodeEditing: Editor }) => {
      const editing = new Editor({
        show: (variant) => this.showEditedCode(variant),
        leave: () => {
          this.leave()
          return this.queue.add(() => {})
        },
      })
      this.page.element.append(editing.element)
      return editing
    })
    return this.editing
  }

  private showEditedCode(variant: Variant): void {
    const { run, page } = this
    page.switchRun(async () => {
      await run.open(run.playback.recording, variant)
      // The search can take seconds.
      page.render()
      const before = run.playback.recording
      const search = await run.findViolation()
      if (search.foundIn === null) {
        page.notices.status =
          `No violation in 30 seconds of this run, or in ${search.tried} other runs ` +
          'that expose gallery bugs. Try injecting some faults.'
      } else if (search.foundIn === 'another run') {
        page.notices.status = describeSwitch(before, run.playback.recording)
      }
    })
  }

  private runToViolation(): void {
    const { notices } = this.page
    this.page.updatePlayback(async (playback) => {
      await playback.runToViolation()
      if (playback.modifiedRun?.violation) return
      if (this.card.hasCounterexample) this.pointToCounterexample()
      else
        notices.showError('No violation after 30 seconds. Inject a fault and try again.')
    })
  }

  /** Replaces "No violation". The queue puts this after any run that may yet say that. */
  private pointToCounterexample(): void {
    void this.queue.add(() => {
      if (!this.card.hasCounterexample || this.run.playback.subject.violation) return
      this.page.notices.hideError()
      this.showStatus(
        'The model checker found another run that breaks your code. You can play it below.',
      )
    })
  }

  private playCounterexample(recording: Recording): void {
    this.page.switchRun(async () => {
      await this.run.open(recording, this.run.variant)
      this.run.playback.play()
      this.page.modifiedStage.scrollIntoView({ block: 'nearest' })
    })
  }

  private leave(): void {
    this.page.switchRun(() => this.run.leaveVariant())
  }

  private showStatus(text: string): void {
    this.page.notices.status = text
    this.page.render()
  }
}
