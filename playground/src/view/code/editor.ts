/** The code editor. It is loaded on demand, along with its dependencies. */
import {
  defaultKeymap,
  history,
  historyKeymap,
  indentWithTab,
} from '@codemirror/commands'
import { javascript } from '@codemirror/lang-javascript'
import { HighlightStyle, syntaxHighlighting } from '@codemirror/language'
import { EditorState } from '@codemirror/state'
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  keymap,
  lineNumbers,
} from '@codemirror/view'
import { button, h, listen } from 'tools/web/dom'
import { type Draft, Drafts } from '../../own/drafts.ts'
import type { LoadProblem } from '../../own/protocol.ts'
import { describeLoadError } from '../format.ts'
import { HIGHLIGHT_STYLES } from './highlight.ts'

export interface EditorActions {
  /** Runs the edited source. @returns the load error, if any. */
  readonly run: (part: number, text: string) => Promise<LoadProblem | null>
  /** Returns to the original code. */
  readonly leave: () => Promise<void>
}

const NOT_RUNNING =
  'This is your draft, which isn’t running. Reset restores the original code.'

export class Editor {
  readonly element = h('dialog', { class: 'editor', 'aria-label': 'Edit the code' })
  private readonly actions: EditorActions
  private readonly title = h('h3')
  readonly status = h('p', { class: 'said', role: 'status' })
  private readonly runButton = button('Run', () => void this.run(), {
    class: 'primary',
    title: 'Ctrl+Enter',
  })
  private readonly view: EditorView
  private readonly drafts = new Drafts()
  private readonly draftSelect = h('select', { 'aria-label': 'Other drafts' })
  private otherDrafts: readonly Draft[] = []
  /** The saved draft that the next edit replaces; null if that edit starts a new one. */
  private draftText: string | null = null
  private part = 0
  private file = ''
  private original = ''
  private runningText: string | null = null
  private isRunning = false
  /** After a reset, the edited code stops only once its search for a violation ends. */
  private isLeaving = false

  constructor(actions: EditorActions) {
    this.actions = actions
    const container = h('div', { class: 'code' })
    this.view = new EditorView({ parent: container })
    // Escape moves focus out of the editor; a second Escape closes the dialog.
    listen(container, {
      onkeydown: (event) => {
        if (event.key !== 'Escape') return
        event.preventDefault()
        this.runButton.focus()
      },
    })
    listen(this.draftSelect, { onchange: () => this.openOtherDraft() })
    const hint =
      'Tab indents; Escape leaves the editor. Your code stays in this browser ' +
      'unless you share a link to it.'
    this.element.append(
      h('div', { class: 'head' }, this.title, this.draftSelect),
      container,
      this.status,
      h(
        'div',
        { class: 'row' },
        this.runButton,
        button('Reset', () => void this.reset()),
        button('Write it yourself', () => void this.beginExercise(), {
          title: 'Stub out the methods that this part’s exercise asks you to write',
        }),
        button('Close', () => this.element.close()),
        h('span', { class: 'note' }, hint),
      ),
    )
  }

  /** @param editedText the edited code that is running; null for the original. */
  open(part: number, file: string, original: string, editedText: string | null): void {
    const runningText = this.isLeaving ? null : editedText
    const draft = this.drafts.read(part)
    const running = runningText ?? original
    const text = draft?.text ?? running
    // Keeping the state keeps the cursor and the undo history.
    if (part !== this.part || text !== this.text)
      this.view.setState(this.createState(text, file))
    Object.assign(this, { part, file, original, runningText })
    this.draftText = draft?.text ?? null
    this.title.textContent = file
    if (text === running) this.status.textContent = ''
    else if (runningText === null || runningText === draft?.running)
      this.status.textContent = NOT_RUNNING
    else {
      // A link brought this code, so editing it must not replace the draft.
      this.draftText = null
      this.replaceText(running)
      this.status.prepend('This is the code that is running. ')
    }
    this.renderOtherDrafts()
    this.element.showModal()
    this.view.focus()
  }

  private get text(): string {
    return this.view.state.doc.toString()
  }

  private saveDraft(): void {
    const { text, runningText: running } = this
    const draft = text === this.original ? null : { text, running }
    if (this.drafts.save(this.part, draft, this.draftText))
      this.draftText = draft?.text ?? null
    else
      this.status.textContent =
        'This browser won’t store your draft. Copy it before you leave or reload the page.'
    this.renderOtherDrafts()
  }

  private renderOtherDrafts(): void {
    const { text } = this
    this.otherDrafts = this.drafts.list(this.part).filter((draft) => draft.text !== text)
    this.draftSelect.hidden = this.otherDrafts.length === 0
    this.draftSelect.replaceChildren(
      h('option', { disabled: true }, `Other drafts (${this.otherDrafts.length})`),
      ...this.otherDrafts.map(({ savedAt }) =>
        h(
          'option',
          {},
          `Saved ${savedAt ? new Date(savedAt).toLocaleString() : 'earlier'}`,
        ),
      ),
    )
    this.draftSelect.selectedIndex = 0
  }

  private openOtherDraft(): void {
    const draft = this.otherDrafts[this.draftSelect.selectedIndex - 1]
    if (!draft) return
    this.drafts.select(this.part, { ...draft, running: this.runningText })
    this.draftText = draft.text
    this.view.setState(this.createState(draft.text, this.file))
    this.status.textContent = draft.text === this.runningText ? '' : NOT_RUNNING
    this.renderOtherDrafts()
    this.view.focus()
  }

  /** Edited code stops running too, or it would come back when the editor reopens. */
  private async reset(): Promise<void> {
    const wasRunning = this.runningText !== null
    this.runningText = null
    this.replaceText(this.original)
    if (!wasRunning) return
    this.isLeaving = true
    await this.actions.leave()
    this.isLeaving = false
  }

  private createState(doc: string, file: string): EditorState {
    return EditorState.create({
      doc,
      extensions: [
        lineNumbers(),
        history(),
        drawSelection(),
        highlightActiveLine(),
        javascript({ typescript: true }),
        syntaxHighlighting(HighlightStyle.define(HIGHLIGHT_STYLES)),
        EditorState.tabSize.of(2),
        EditorView.contentAttributes.of({ 'aria-label': file, tabindex: '0' }),
        EditorView.updateListener.of(({ docChanged }) => {
          if (docChanged && this.element.open) this.saveDraft()
        }),
        keymap.of([
          { key: 'Mod-Enter', run: () => this.runFromKeymap() },
          ...defaultKeymap,
          ...historyKeymap,
          indentWithTab,
        ]),
      ],
    })
  }

  private replaceText(insert: string): void {
    const hasDraft = this.text !== this.original
    this.status.textContent = hasDraft
      ? 'Undo (Ctrl+Z or ⌘Z) brings back your draft.'
      : ''
    this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert } })
    this.view.focus()
  }

  private async beginExercise(): Promise<void> {
    const { part } = this
    // Loaded on demand, because it is as large as the parts themselves.
    const { SKELETONS } = await import('../../own/skeletons.ts')
    const skeleton = SKELETONS[part]
    const commands = `npm run exercise -- part${part}, then npm run grade -- exercises/part${part}`
    if (skeleton === undefined) {
      this.status.textContent = `This part's exercise is in other files. Use ${commands}.`
      return
    }
    // The stubs start a new draft, and the current one stays saved.
    this.draftText = null
    this.replaceText(skeleton)
    const lines = skeleton.split('\n')
    this.goToLine(lines.findIndex((line) => line.includes("'not yet: ")) + 1)
    this.status.prepend(
      'Fill in the methods marked “not yet”, then click Run to check the paper’s invariants. ' +
        `For a score, use ${commands}. `,
    )
  }

  private runFromKeymap(): boolean {
    void this.run()
    return true
  }

  private async run(): Promise<void> {
    if (this.isRunning) return
    this.isRunning = true
    this.status.textContent = 'Running …'
    const problem = await this.actions.run(this.part, this.text).catch(describeLoadError)
    this.isRunning = false
    if (typeof problem === 'string') {
      this.status.textContent = problem
      return
    }
    if (!problem) {
      this.element.close()
      return
    }
    const { text, line } = problem
    const linePrefix = line === null ? '' : `Line ${line}: `
    this.status.textContent = `Cannot run this code. ${linePrefix}${text}`
    if (line !== null) this.goToLine(line)
  }

  private goToLine(line: number): void {
    const { doc } = this.view.state
    const { from } = doc.line(Math.min(Math.max(line, 1), doc.lines))
    const effects = EditorView.scrollIntoView(from, { y: 'center' })
    this.view.dispatch({ selection: { anchor: from }, effects })
    this.view.focus()
  }
}
