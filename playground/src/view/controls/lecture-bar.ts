import { button, h, setText } from 'tools/web/dom'
import type { Lecture } from '../../sim/scenes/lecture.ts'
import { SCENES } from '../../sim/scenes/scenes.ts'

export interface LectureActions {
  readonly back: () => void
  readonly next: () => void
  readonly loadScene: (id: string) => void
  readonly takeOver: () => void
}

/** A scene's caption, and the only controls that a scene has. */
export class LectureBar {
  readonly element = h('section', {
    class: 'lecture',
    'aria-label': 'Scene',
    hidden: true,
  })
  readonly actions: LectureActions
  readonly takeOverButton: HTMLButtonElement
  private readonly caption = h('p', { class: 'words', 'aria-live': 'polite' })
  private readonly counter = h('span', { class: 'count' })
  private readonly backButton: HTMLButtonElement
  readonly nextButton: HTMLButtonElement
  /** The scene that Next opens, at the end of this one. */
  private nextScene: string | undefined

  constructor(actions: LectureActions) {
    const { back, next, loadScene, takeOver } = actions
    this.actions = actions
    this.backButton = button('Back', back, { title: 'Previous caption (←)' })
    const onNext = () => (this.nextScene ? loadScene(this.nextScene) : next())
    this.nextButton = button('Next', onNext, { class: 'primary' })
    this.takeOverButton = button('Take over', takeOver, {
      title: 'Control this cluster yourself, from this moment on',
    })
    const invitation = h('span', { class: 'note' }, 'Want to try it yourself?')
    const steps = h(
      'div',
      { class: 'row' },
      this.backButton,
      this.counter,
      this.nextButton,
    )
    this.element.append(
      this.caption,
      h(
        'div',
        { class: 'steer' },
        steps,
        h('div', { class: 'row' }, invitation, this.takeOverButton),
      ),
    )
  }

  render(lecture: Lecture | null): void {
    this.element.hidden = lecture === null
    if (!lecture) return
    const { scene, step, isAtEnd, progress } = lecture
    const following = isAtEnd ? SCENES[SCENES.indexOf(scene) + 1] : undefined
    this.nextScene = following?.id
    setText(this.caption, scene.captions[step]?.text ?? '')
    setText(this.counter, `${step + 1} of ${scene.captions.length}`)
    setText(this.nextButton, following ? 'Next scene' : isAtEnd ? 'The end' : 'Next')
    this.nextButton.title = following?.title ?? 'Next caption (→)'
    // Unlike `disabled`, this lets a button keep the focus, and so the arrow keys work.
    this.backButton.ariaDisabled = String(step === 0)
    this.nextButton.ariaDisabled = String(isAtEnd && !following)
    this.element.style.setProperty('--progress', progress.toFixed(3))
  }
}
