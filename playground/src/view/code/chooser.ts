import { button, h, listen } from 'tools/web/dom'
import type { GalleryBug } from '../../sim/gallery.ts'

/** The dialog for picking a gallery bug. */
export class BugChooser {
  readonly element = h('dialog', {
    class: 'chooser',
    'aria-label': 'Choose a bug',
  })
  private readonly onChoose: (bug: GalleryBug) => void
  private readonly list = h('div', { class: 'list', tabindex: 0 })
  private readonly filterInput = h('input', { type: 'search', placeholder: 'Filter' })
  private bugs: readonly GalleryBug[] = []

  constructor(onChoose: (bug: GalleryBug) => void) {
    this.onChoose = onChoose
    this.filterInput.setAttribute('aria-label', 'Filter bugs')
    this.list.setAttribute('role', 'group')
    this.list.setAttribute('aria-label', 'Bugs')
    listen(this.filterInput, { oninput: () => this.renderList() })
    listen(this.element, {
      onclick: ({ target }) => {
        if (target === this.element) this.element.close()
      },
    })
    const closeButton = button('Close', () => this.element.close())
    this.element.append(
      h(
        'div',
        { class: 'head' },
        h('h3', {}, 'Break it'),
        this.filterInput,
        closeButton,
      ),
      h(
        'p',
        { class: 'note' },
        'Each bug is a small change that someone really made. It runs beside the ' +
          'original code until it violates an invariant.',
      ),
      this.list,
    )
  }

  open(bugs: readonly GalleryBug[]): void {
    this.element.showModal()
    this.bugs = bugs
    this.renderList()
  }

  private renderList(): void {
    const query = this.filterInput.value.toLowerCase()
    const matchingBugs = this.bugs.filter(({ name, title, description, breaks }) =>
      `${name} ${title} ${description} ${breaks}`.toLowerCase().includes(query),
    )
    const groups = [...new Set(matchingBugs.map(({ group }) => group))]
    this.list.replaceChildren(
      ...groups.map((group) => {
        const items = matchingBugs.filter((bug) => bug.group === group)
        return h(
          'section',
          {},
          h('h4', {}, group),
          h('ul', {}, ...items.map((bug) => this.renderItem(bug))),
        )
      }),
      ...(matchingBugs.length === 0
        ? [h('p', { class: 'note' }, 'No matching bugs.')]
        : []),
    )
  }

  private renderItem(bug: GalleryBug): HTMLElement {
    const { title, part, run } = bug
    const partLabel = h('span', { class: 'where' }, `part ${part}`)
    const note = run === null ? h('span', { class: 'where' }, 'try it yourself') : null
    const chooseButton = button('', () => {
      this.element.close()
      this.onChoose(bug)
    })
    chooseButton.append(h('span', {}, title), partLabel, ...(note ? [note] : []))
    return h('li', {}, chooseButton)
  }
}
