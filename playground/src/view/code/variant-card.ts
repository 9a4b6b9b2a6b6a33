import { button, h } from 'tools/web/dom'
import { describeLoadError } from '../format.ts'
import type {
  BackgroundSearch,
  ExplorerCase,
  ModelCheckActions,
  Variant,
} from './variant.ts'

/** The card that shows a change to the code. */
export class VariantCard {
  readonly element = h('section', { class: 'variant-card', 'aria-label': 'Code change' })
  private shownVariant: Variant | null = null
  private backgroundSearch: BackgroundSearch | undefined
  private readonly modelCheckActions: ModelCheckActions
  private readonly exitButton: HTMLButtonElement
  private readonly editButton: HTMLButtonElement
  private readonly runButton: HTMLButtonElement
  /** The results of the explorer's run. */
  private readonly outcomePanel = h('div', { class: 'ends', role: 'status' })

  constructor(
    actions: ModelCheckActions & {
      readonly leave: () => void
      readonly edit: () => void
      readonly runToViolation: () => void
    },
  ) {
    this.modelCheckActions = actions
    this.exitButton = button('Exit', actions.leave)
    this.editButton = button('Edit code', actions.edit)
    const runToViolation = () =>
      this.shownVariant?.explorerCase
        ? void this.explore(this.shownVariant.explorerCase)
        : actions.runToViolation()
    this.runButton = button('Run until it breaks', runToViolation, { class: 'primary' })
  }

  get hasCounterexample(): boolean {
    return this.backgroundSearch?.hasCounterexample ?? false
  }

  /** @param variant null when only the original code is running. */
  render(variant: Variant | null): void {
    if (variant === this.shownVariant) return
    this.shownVariant = variant
    this.backgroundSearch?.stop()
    this.backgroundSearch = variant?.startModelCheck?.(this.modelCheckActions)
    if (!variant) return
    const { title, description, note, warning, explorerCase, difference, text } = variant
    this.editButton.hidden = text === null
    this.outcomePanel.replaceChildren()
    this.element.replaceChildren(
      h('h3', {}, title),
      ...(description === '' ? [] : [h('p', {}, description)]),
      ...(warning ? [h('p', { class: 'problem', role: 'alert' }, warning)] : []),
      h('p', { class: 'note' }, note),
      ...(explorerCase ? [renderSteps(explorerCase), this.outcomePanel] : []),
      h('div', { class: 'row' }, this.runButton, this.editButton, this.exitButton),
      renderDiff(difference, 'Code change'),
      ...(this.backgroundSearch ? [this.backgroundSearch.element] : []),
    )
  }

  private async explore(explorerCase: ExplorerCase): Promise<void> {
    const outcomes = await explorerCase.run().catch(describeLoadError)
    if (this.shownVariant?.explorerCase !== explorerCase) return
    if (typeof outcomes === 'string') return this.outcomePanel.replaceChildren(outcomes)
    const { changed, original } = outcomes
    this.outcomePanel.replaceChildren(
      h('p', { class: 'broken' }, `With the bug: ${summarizeViolation(changed)}.`),
      h('p', {}, `Original: ${summarizeViolation(original)}.`),
    )
    this.outcomePanel.scrollIntoView({ block: 'nearest' })
  }
}

/** Keeps only the first line, dropping the client history. */
function summarizeViolation(message: string | null): string {
  return message?.split('\n')[0] ?? 'no violation'
}

function renderSteps({ steps }: ExplorerCase): HTMLElement {
  const lines = steps.map((line) => h('li', {}, line))
  return h('ol', { class: 'steps', 'aria-label': 'Steps to reproduce' }, ...lines)
}

/** Renders a diff without its file and hunk headers. */
export function renderDiff(diff: string, label: string): HTMLElement {
  const lines = diff.split('\n').filter((line) => !/^(---|\+\+\+|@@|\\)/.test(line))
  const rows = lines.map((line) => {
    const kind = line.startsWith('+') ? 'added' : line.startsWith('-') ? 'removed' : ''
    return h('span', { class: `line ${kind}` }, `${line}\n`)
  })
  const code = h('pre', { tabindex: 0, class: 'difference' }, h('code', {}, ...rows))
  code.setAttribute('role', 'group')
  code.setAttribute('aria-label', label)
  return code
}
